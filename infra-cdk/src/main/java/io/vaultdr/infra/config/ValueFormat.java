package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.Destination;
import io.vaultdr.model.Cidr;
import io.vaultdr.model.VaultId;

import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.RegionMetadata;

import java.net.URI;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A format of values in a configuration file.
 *
 * @param form wrong text → what is expected instead, as part of a sentence
 * @param example a valid value
 * @param parse text → value; empty if the text is wrong
 * @param repair wrong text → what it was probably meant to be; if that is valid, it is the example in the message
 */
public record ValueFormat<T>(UnaryOperator<String> form, String example, Function<String, Optional<T>> parse,
        UnaryOperator<String> repair) {
    private static final Pattern DURATION = Pattern.compile("(0(?=s)|[1-9][0-9]{0,5}) ?(s|m|h|d)");
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,5}) ?(MiB|GiB)");

    /** The regions of the partition {@code aws}, which all ARNs of the stacks name. */
    private static final List<String> REGIONS = Region.regions()
            .stream()
            .filter(region -> !region.isGlobalRegion() && RegionMetadata.of(region).partition().id().equals("aws"))
            .map(Region::id)
            .sorted()
            .toList();
    private static final Pattern HOST_IN_URL = Pattern
            .compile("(?:[A-Za-z]+:/*)?([A-Za-z0-9.-]*[A-Za-z0-9])\\.?(?::([0-9]+))?(/.*)?");
    private static final String SECRET_FORM = "[A-Za-z0-9/_+=.@-]{0,399}[A-Za-z0-9_+=.@-]";
    private static final String KMS_FORM = "arn:aws:kms:REGION:ACCOUNT:key/ID";
    private static final String ID = "-([0-9a-f]{8}|[0-9a-f]{17})";

    static final ValueFormat<String> TEXT = matching("a text", "text", ".+", UnaryOperator.identity());
    static final ValueFormat<String> PEM = matching("the path of a PEM file, from this file's folder", "ca/home.pem",
            ".+", UnaryOperator.identity());
    static final ValueFormat<String> REGION = new ValueFormat<>(ValueFormat::regionForm, "eu-west-1",
            text -> Optional.of(text).filter(REGIONS::contains), ValueFormat::repairedRegion);
    static final ValueFormat<String> ACCOUNT = matching("an account id of 12 digits", "111122223333", "[0-9]{12}",
            text -> text.replaceAll("[^0-9]", ""));

    /**
     * What all names begin with. AWS reserves some beginnings: aws, amazon and amzn for SSM documents, aws and ssm for
     * SSM parameters, sg- for security groups, xn-- and sthree- for buckets.
     */
    static final ValueFormat<String> PREFIX = matching(
            "1 to 8 of a-z, 0-9 and inner hyphens, starting with a letter; not aws…,"
                    + " amazon…, amzn…, ssm…, xn--…, sg, sg-…, sthree or sthree-…, which AWS keeps for itself",
            "vault-dr", "(?!aws|amazon|amzn|ssm|xn--|(sg|sthree)(-|$))[a-z]([a-z0-9-]{0,6}[a-z0-9])?");

    static final ValueFormat<String> VPC = matching("a VPC's id", "vpc-0a1b2c3d4e5f60718", "vpc" + ID);
    static final ValueFormat<String> SUBNET = matching("a subnet's id", "subnet-0a1b2c3d4e5f60718", "subnet" + ID);
    static final ValueFormat<String> ZONE = matching("a hosted zone's id", "Z0123456789ABC", "[0-9A-Z]{4,32}",
            text -> text.replace("/hostedzone/", ""));
    static final ValueFormat<String> HOST = matching("a host's name without scheme, port and path", "vault.example.com",
            "(?=.{1,253}$)[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)+",
            text -> HOST_IN_URL.matcher(text).replaceFirst("$1"));
    static final ValueFormat<String> SECRET = matching(
            "what its secrets' names begin with: letters, digits and /_+=.@-, but no / at the end", "payments-vault-dr",
            SECRET_FORM, text -> text.replaceAll("/+$", ""));
    static final ValueFormat<String> SECRET_NAME = matching("a secret's name, not its ARN: letters, digits and /_+=.@-",
            "payments/vault-tls", SECRET_FORM);
    static final ValueFormat<String> KMS_KEY = matching(KMS_FORM + ", not an alias",
            "arn:aws:kms:eu-west-1:111122223333:key/mrk-1234abcd12ab34cd56ef1234567890ab",
            "arn:aws:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+");
    static final ValueFormat<String> BUCKET = matching("a bucket's name", "example-vault-snapshots",
            "(?!.*\\.\\.)(?![0-9.]+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]",
            text -> text.replaceFirst("^(s3://|arn:aws:s3:::)", "").replaceFirst("/.*", ""));
    static final ValueFormat<String> OBJECT_KEY = matching("an object's key", "servers/openbao-2.7.2-linux-arm64",
            "[A-Za-z0-9!_.'()/-]{1,1024}");
    static final ValueFormat<String> PLUGIN = matching(
            "a plugin's file name as the cluster's plugin catalog has it (command), other than seal",
            "openbao-plugin-auth-ldap", "(?!seal$)[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    static final ValueFormat<String> SHA256 = matching("the 64 lower-case hex digits that sha256sum prints",
            "0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c4b5a69788796a5b4c3d2e1f0", "[0-9a-f]{64}");
    static final ValueFormat<String> KV_PATH = matching("a KV path, its mount first, with /* at its end for all below",
            "secret/payments/*", "(?U)[\\w.:@=,~-]+(/[\\w.:@=,~ -]+)*(/\\*)?", text -> text.replaceAll("^/+|/+$", ""));
    static final ValueFormat<String> COLD_CLASS = matching("GLACIER_IR or GLACIER or DEEP_ARCHIVE", "GLACIER_IR",
            "GLACIER_IR|GLACIER|DEEP_ARCHIVE");
    static final ValueFormat<String> POLICY = matching("the ARN of a managed policy",
            "arn:aws:iam::111122223333:policy/workloads", "arn:aws:iam::([0-9]{12}|aws):policy/[\\w+=,.@/-]+");
    static final ValueFormat<String> UNIT = matching("a systemd unit's name", "openbao", "[A-Za-z0-9:_.@-]{1,128}");
    static final ValueFormat<String> DIRECTORY = matching(
            "an absolute path of at least two names, since a wipe empties it", "/opt/openbao/data",
            "(/[A-Za-z0-9._-]+){2,}", text -> text.replaceAll("/+$", ""));
    static final ValueFormat<String> PAGE = matching("a mail address or an https URL", "oncall@example.com",
            "[^@\\s:/]+@[^@\\s]+\\.[^@\\s]+|https://\\S+");
    static final ValueFormat<VaultId> VAULT = new ValueFormat<>(
            _ -> "a vault's name: 1 to 16 of a-z, 0-9 and inner hyphens, starting with a letter", "payments",
            text -> VaultId.FORM.matcher(text).matches() ? Optional.of(new VaultId(text)) : Optional.empty(),
            text -> tidy(text).replace('_', '-'));
    static final ValueFormat<URI> ADDRESS = new ValueFormat<>(
            text -> "https://HOST:PORT without a path"
                    + (text.startsWith("http:") ? " (http would send tokens in clear text)" : ""),
            "https://vault.example.com:8200", ValueFormat::address, ValueFormat::repairedAddress);

    static final ValueFormat<String> ROUTE_TABLE = matching("a route table's id", "rtb-0a1b2c3d4e5f60718", "rtb" + ID);
    static final ValueFormat<String> INSTANCE_TYPE = matching(
            "an instance type with an arm64 processor, which is what the servers' binaries are for", "m7g.large",
            "[a-z]+[0-9]+g[a-z]*\\.[a-z0-9]+");
    static final ValueFormat<String> ROLE = matching("the ARN of a role", "arn:aws:iam::111122223333:role/break-glass",
            "arn:aws:iam::[0-9]{12}:role/[\\w+=,.@/-]+");
    static final ValueFormat<String> AUTH_MOUNT = matching("an auth method's path", "aws", "[\\w-]+(/[\\w-]+)*",
            text -> text.replaceAll("^(auth)?/+|/+$", ""));
    static final ValueFormat<Boolean> YES_OR_NO = new ValueFormat<>(_ -> "true or false", "true",
            text -> text.matches("true|false") ? Optional.of(Boolean.valueOf(text)) : Optional.empty(),
            ValueFormat::tidy);
    static final ValueFormat<Version> VERSION = new ValueFormat<>(_ -> "a version of three numbers", "2.7.2",
            Version::parse, text -> text.replaceFirst("^v", ""));
    static final ValueFormat<Cidr> CIDR = new ValueFormat<>(_ -> "an address range, written with its first address",
            "10.0.10.0/26", Cidr::parse, ValueFormat::tidy);
    static final ValueFormat<Destination> DESTINATION = new ValueFormat<>(_ -> "an address range and a TCP port",
            "10.20.0.0/16:5432", ValueFormat::destination, ValueFormat::tidy);

    /** The expectation for a message about the text {@code read}. */
    String expected(String read) {
        String words = form.apply(read);
        String repaired = repair.apply(read);
        String shown = parse.apply(repaired).isPresent() ? repaired : example;
        // No example of a key's ARN: which region is right depends on the place.
        return words.contains(shown) || words.startsWith(KMS_FORM) ? words : words + ", for example " + shown;
    }

    /**
     * A value in place of one that is missing or wrong, so that reading goes on and finds the other mistakes. Nothing
     * uses it, since a file with mistakes gives no configuration.
     */
    T placeholder() {
        return parse.apply(example).orElseThrow();
    }

    /** A whole number from {@code low} to {@code high}. */
    static ValueFormat<Integer> number(int low, int high) {
        return new ValueFormat<>(_ -> "a whole number from " + low + " to " + high, String.valueOf(low),
                text -> text.matches("[0-9]{1,9}")
                        ? Optional.of(Integer.parseInt(text)).filter(number -> number >= low && number <= high)
                        : Optional.empty(),
                ValueFormat::tidy);
    }

    /** A duration from {@code low} to {@code high}. */
    static ValueFormat<Duration> duration(Duration low, Duration high, Duration example) {
        return new ValueFormat<>(_ -> "a number and s, m, h or d, from " + written(low) + " to " + written(high),
                written(example),
                text -> duration(text).filter(it -> it.compareTo(low) >= 0 && it.compareTo(high) <= 0),
                // Not "1 month", since m is a minute.
                text -> tidy(text).replaceFirst("^([0-9]+)(s|m(?!o)|h|d)[a-z]*$", "$1$2"));
    }

    /** A number of bytes from {@code low} to {@code high}. */
    static ValueFormat<Long> size(long low, long high, long example) {
        return new ValueFormat<>(_ -> "a number and MiB or GiB, from " + written(low) + " to " + written(high),
                written(example), text -> {
                    Matcher matcher = SIZE.matcher(text);
                    return matcher.matches()
                            ? Optional
                                    .of(Long.parseLong(matcher.group(1)) << (matcher.group(2).equals("GiB") ? 30 : 20))
                                    .filter(size -> size >= low && size <= high)
                            : Optional.empty();
                },
                text -> text.replaceFirst("(?i)^([0-9]+) *([mg])i?b?$", "$1$2iB")
                        .replace("miB", "MiB")
                        .replace("giB", "GiB"));
    }

    /** A number of bytes as a configuration file has it. */
    public static String written(long bytes) {
        return bytes % (1L << 30) == 0 ? (bytes >> 30) + "GiB" : (bytes >> 20) + "MiB";
    }

    /** One of the names of an enum, in lower case, with hyphens. */
    static <E extends Enum<E>> ValueFormat<E> oneOf(Class<E> type) {
        List<E> all = Arrays.asList(type.getEnumConstants());
        return new ValueFormat<>(_ -> all.stream().map(ValueFormat::written).collect(Collectors.joining(" or ")),
                written(all.getFirst()), text -> all.stream().filter(one -> written(one).equals(text)).findFirst(),
                ValueFormat::tidy);
    }

    /** A duration as a configuration file has it. */
    public static String written(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds != 0 && seconds % 86_400 == 0) {
            return seconds / 86_400 + "d";
        }
        if (seconds != 0 && seconds % 3_600 == 0) {
            return seconds / 3_600 + "h";
        }
        return seconds != 0 && seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }

    /** The name of an enum as a configuration file has it. */
    public static String written(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static ValueFormat<String> matching(String form, String example, String pattern) {
        return matching(form, example, pattern, ValueFormat::tidy);
    }

    private static ValueFormat<String> matching(String form, String example, String pattern,
            UnaryOperator<String> repair) {
        Pattern whole = Pattern.compile(pattern);
        return new ValueFormat<>(_ -> form, example, text -> Optional.of(text).filter(whole.asMatchPredicate()),
                repair);
    }

    /** Removes spaces and quotes, which copied texts often have, and capital letters. */
    private static String tidy(String text) {
        return text.replaceAll("[\\s\"'“”„‘’]", "").toLowerCase(Locale.ROOT);
    }

    private static String regionForm(String read) {
        if (elsewhere(read)) {
            return "an AWS region whose ARNs begin with arn:aws:, not of China, GovCloud or a sovereign cloud";
        }
        return "an AWS region" + (read.matches("[a-z]{2}(-[a-z]+)+-[0-9]")
                ? " that this version knows (for a newer one raise aws.sdk.version in pom.xml)"
                : "");
    }

    private static String repairedRegion(String read) {
        return elsewhere(read) ? read : Spelling.nearest(read, REGIONS).orElse(read);
    }

    /** Whether the region is in another partition. */
    private static boolean elsewhere(String region) {
        return !REGIONS.contains(region) && Region.regions().stream().map(Region::id).anyMatch(region::equals);
    }

    private static String repairedAddress(String read) {
        Matcher url = HOST_IN_URL.matcher(read.strip());
        return url.matches()
                ? "https://" + url.group(1) + ":" + Objects.requireNonNullElse(url.group(2), "8200")
                : read;
    }

    /** Reads {@code 15m}, or {@code PT15M} as in ISO 8601. */
    private static Optional<Duration> duration(String text) {
        Matcher usual = DURATION.matcher(text);
        try {
            return Optional.of(Duration
                    .parse(usual.matches() ? usual.replaceFirst(text.endsWith("d") ? "P$1$2" : "PT$1$2") : text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static Optional<Destination> destination(String text) {
        int colon = text.lastIndexOf(':');
        return colon < 0 || !text.substring(colon + 1).matches("[1-9][0-9]{0,4}")
                ? Optional.empty()
                : Cidr.parse(text.substring(0, colon))
                        .map(range -> new Destination(range, Integer.parseInt(text.substring(colon + 1))))
                        .filter(it -> it.port() < 65_536);
    }

    private static Optional<URI> address(String text) {
        try {
            URI uri = URI.create(text);
            boolean good = "https".equals(uri.getScheme()) && uri.getHost() != null && uri.getPort() > 0
                    && uri.getPort() < 65_536 && (uri.getPath() == null || uri.getPath().isEmpty())
                    && uri.getUserInfo() == null && uri.getQuery() == null && uri.getFragment() == null;
            return good ? Optional.of(uri) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
