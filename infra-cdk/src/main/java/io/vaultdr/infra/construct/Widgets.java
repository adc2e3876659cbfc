package io.vaultdr.infra.construct;

import io.vaultdr.model.Runbook;

import software.amazon.awscdk.services.cloudwatch.GraphWidget;
import software.amazon.awscdk.services.cloudwatch.HorizontalAnnotation;
import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.amazon.awscdk.services.cloudwatch.IWidget;
import software.amazon.awscdk.services.cloudwatch.Metric;
import software.amazon.awscdk.services.cloudwatch.MetricOptions;
import software.amazon.awscdk.services.cloudwatch.TextWidget;
import software.amazon.awscdk.services.cloudwatch.YAxisProps;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The widgets of the dashboard: texts in full width, and three graphs in a row. */
public final class Widgets {
    private static final Pattern RUNBOOK = Pattern.compile("\\[([a-z-]+)]");

    private Widgets() {}

    /** A row with a heading and what to look for. It lists the runbooks that {@code what} names in square brackets. */
    public static List<IWidget> text(String heading, String what) {
        return List.of(TextWidget.Builder.create()
                .markdown("## " + heading + "\n" + what + "\n\nRunbooks: "
                        + RUNBOOK.matcher(what)
                                .results()
                                .map(name -> Runbook.of(name.group(1)))
                                .distinct()
                                .collect(Collectors.joining(", ")))
                .width(24)
                .height(3)
                .build());
    }

    /** A graph whose axis begins with 0. */
    public static IWidget graph(String title, String region, List<? extends IMetric> metrics,
            HorizontalAnnotation... limits) {
        return builder(title, region, metrics, limits).leftYAxis(YAxisProps.builder().min(0).showUnits(false).build())
                .build();
    }

    /** A graph whose axis fits the values. */
    public static IWidget scaled(String title, String region, List<? extends IMetric> metrics,
            HorizontalAnnotation... limits) {
        return builder(title, region, metrics, limits).build();
    }

    private static GraphWidget.Builder builder(String title, String region, List<? extends IMetric> metrics,
            HorizontalAnnotation... limits) {
        return GraphWidget.Builder.create()
                .title(title)
                .region(region)
                .left(metrics)
                .leftAnnotations(List.of(limits))
                .height(6)
                .width(8);
    }

    public static HorizontalAnnotation limit(String label, double value) {
        return HorizontalAnnotation.builder().label(label).value(value).build();
    }

    public static IMetric labelled(Metric metric, String label) {
        return metric.with(MetricOptions.builder().label(label).build());
    }
}
