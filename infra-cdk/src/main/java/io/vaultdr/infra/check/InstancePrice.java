package io.vaultdr.infra.check;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prices of instances: on demand, Linux, us-east-1, list prices of 19 January 2026. Within a family, twice the size
 * costs twice as much.
 *
 * @see <a href="https://aws.amazon.com/ec2/pricing/on-demand/">On-demand pricing</a>
 */
final class InstancePrice {
    /** Family → the price of its {@code large}. */
    private static final Map<String, Double> LARGE = Map.of("t4g", 0.0672, "m6g", 0.0770, "m7g", 0.0816, "m8g", 0.08976,
            "c6g", 0.0680, "c7g", 0.0725, "c8g", 0.07976, "r6g", 0.1008, "r7g", 0.1071, "r8g", 0.11782);

    private static final Map<String, Double> SIZES = Map.of("micro", 0.125, "small", 0.25, "medium", 0.5, "large", 1.0,
            "xlarge", 2.0);

    private static final Pattern TYPE = Pattern.compile("([a-z0-9]+)\\.(?:(\\d+)x|)([a-z]+)");

    private InstancePrice() {}

    /** The price of an hour in USD; empty for a type that isn't known here. */
    static Optional<Double> ofHour(String instanceType) {
        Matcher type = TYPE.matcher(instanceType);
        return type.matches() && SIZES.containsKey(type.group(3))
                ? Optional.ofNullable(LARGE.get(type.group(1))).map(large -> large * size(type))
                : Optional.empty();
    }

    /** How many processors it has; two for a type that isn't known here. */
    static int processors(String instanceType) {
        Matcher type = TYPE.matcher(instanceType);
        return type.matches() ? (int) Math.ceil(2 * size(type)) : 2;
    }

    /** The size as a multiple of {@code large}. */
    private static double size(Matcher type) {
        return SIZES.getOrDefault(type.group(3), 1.0) * (type.group(2) == null ? 1 : Double.parseDouble(type.group(2)));
    }
}
