package io.vaultdr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which package may use which. A dependency that isn't in the table fails here: add it, or do without it.
 */
class LayoutTest {
    private static final String ROOT = "io.vaultdr.";

    private static final Set<String> ALL = Set.of("model", "runtime", "snapshot", "backup", "proof", "retention",
            "recovery", "failover", "promotion", "traffic", "workflow", "drill", "setup", "cluster", "healing", "vault",
            "aws");

    /** Who may use whom. */
    private static final Map<String, Set<String>> ARROWS = Map.ofEntries(Map.entry("model", Set.of()),
            Map.entry("runtime", Set.of("model")), Map.entry("vault", Set.of("model", "runtime")),
            Map.entry("snapshot", Set.of("model", "runtime", "vault")),
            Map.entry("backup", Set.of("model", "runtime", "vault", "snapshot")),
            Map.entry("retention", Set.of("model", "runtime", "snapshot")),
            Map.entry("recovery", Set.of("model", "runtime", "vault", "snapshot")),
            Map.entry("proof", Set.of("model", "runtime", "vault", "snapshot", "recovery")),
            Map.entry("setup", Set.of("model", "runtime", "vault", "snapshot")),
            Map.entry("failover", Set.of("model", "runtime", "vault", "snapshot", "recovery")),
            Map.entry("traffic", Set.of("model", "runtime")),
            Map.entry("promotion", Set.of("model", "runtime", "vault", "snapshot", "recovery", "failover", "traffic")),
            Map.entry("workflow",
                    Set.of("model", "runtime", "vault", "snapshot", "recovery", "failover", "traffic", "promotion")),
            Map.entry("drill", Set.of("model", "runtime", "vault", "snapshot", "recovery", "failover", "promotion")),
            Map.entry("cluster", Set.of("model", "runtime", "vault", "snapshot", "failover", "promotion", "setup")),
            Map.entry("healing",
                    Set.of("model", "runtime", "vault", "failover", "promotion", "workflow", "setup", "cluster")),
            Map.entry("aws", without("aws")), Map.entry("handler", ALL));

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.vaultdr");

    @Test
    void everyArrowBetweenPackagesIsDrawn() {
        Map<String, Set<String>> undrawn = new TreeMap<>();
        for (JavaClass origin : CLASSES) {
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                String from = part(origin);
                String to = part(dependency.getTargetClass());
                if (from.isEmpty() || to.isEmpty() || from.equals(to)) {
                    continue;
                }
                if (!ARROWS.getOrDefault(from, Set.of()).contains(to)) {
                    undrawn.computeIfAbsent(from + " → " + to, arrow -> new TreeSet<>())
                            .add(origin.getSimpleName() + " uses " + dependency.getTargetClass().getSimpleName());
                }
            }
        }
        assertEquals(Map.of(), undrawn, "arrows that docs/architecture.md doesn't draw");
    }

    @Test
    void theDrawnArrowsMakeNoCircle() {
        ARROWS.keySet().forEach(start -> assertTrue(!reaches(start).contains(start), start));
    }

    /** The SDK stays behind adapters, so that capabilities speak their own words. */
    @Test
    void onlyAdaptersKnowTheAwsSdk() {
        ArchRuleDefinition.noClasses()
                .that()
                .resideInAnyPackage(ROOT + "model..", ROOT + "snapshot..", ROOT + "backup..", ROOT + "proof..",
                        ROOT + "retention..", ROOT + "recovery..", ROOT + "failover..", ROOT + "promotion..",
                        ROOT + "traffic..", ROOT + "workflow..", ROOT + "drill..", ROOT + "setup..", ROOT + "cluster..",
                        ROOT + "healing..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("software.amazon.awssdk..", "com.amazonaws..")
                .check(CLASSES);
    }

    /** A handler chooses and hands over; what it decides is somebody else's. */
    @Test
    void nothingUsesAHandler() {
        ArchRuleDefinition.noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "handler..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + "handler..")
                .check(CLASSES);
    }

    private static Set<String> reaches(String start) {
        Set<String> reached = new HashSet<>();
        List<String> next = List.copyOf(ARROWS.getOrDefault(start, Set.of()));
        for (String part : next) {
            if (reached.add(part)) {
                reached.addAll(reaches(part));
            }
        }
        return reached;
    }

    private static String part(JavaClass type) {
        String name = type.getPackageName();
        if (!name.startsWith(ROOT)) {
            return "";
        }
        return name.substring(ROOT.length()).replaceAll("\\..*", "");
    }

    private static Set<String> without(String... packages) {
        Set<String> some = new HashSet<>(ALL);
        some.removeAll(Set.of(packages));
        return some;
    }
}
