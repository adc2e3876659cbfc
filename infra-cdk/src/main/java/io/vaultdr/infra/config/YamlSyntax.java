package io.vaultdr.infra.config;

import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.reader.ReaderException;

import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains why a text isn't YAML. The parser's own messages only say what it was looking for. */
record YamlSyntax(String text, List<String> lines) {
    private static final Pattern ENTRY = Pattern.compile("\\s*(?:- +)?([\\w.-]+:)(?: .*)?");

    private static final List<ScalarStyle> QUOTED = List.of(ScalarStyle.SINGLE_QUOTED, ScalarStyle.DOUBLE_QUOTED);

    /** The mistake at which the parser stopped. */
    static ConfigMistake mistake(String text, YAMLException stopped) {
        return switch (stopped) {
            case MarkedYAMLException marked when marked.getProblemMark() != null ->
                new YamlSyntax(text, text.lines().toList()).mistake(marked, marked.getProblemMark());
            case ReaderException unreadable ->
                new ConfigMistake(
                        Math.toIntExact(
                                text.codePoints().limit(unreadable.getPosition()).filter(it -> it == '\n').count()) + 1,
                        "file", "a control character", "text only: is this the right file?");
            default -> new ConfigMistake(1, "file", String.valueOf(stopped.getMessage()), "YAML");
        };
    }

    private ConfigMistake mistake(MarkedYAMLException stopped, Mark at) {
        String problem = String.valueOf(stopped.getProblem());
        String context = String.valueOf(stopped.getContext());
        Mark began = stopped.getContextMark() == null ? at : stopped.getContextMark();
        Optional<Mark> quote = context.contains("quoted scalar") && problem.contains("end of stream")
                ? Optional.of(began)
                : quoteThatEndsAt(at.getLine());
        if (quote.isPresent()) {
            return at(quote.get(), "a quote that isn't closed on its line", "the same quote at the end of the text");
        }
        if (problem.contains("unknown escape")) {
            return at(at, "a backslash in double quotes", "single quotes around the text");
        }
        if (problem.contains("cannot start any token")) {
            char first = line(at).charAt(at.getColumn());
            return first == '\t'
                    ? at(at, "a tab", "spaces: YAML indents with nothing else")
                    : at(at, "a value that begins with " + first, "quotes around it");
        }
        if (problem.contains("could not find expected ':'")) {
            return colonMissing(began);
        }
        if (problem.contains("mapping values are not allowed")) {
            return secondColon(at);
        }
        if (context.contains("flow")) {
            return at(began, "a '{' or '[' that isn't closed",
                    "a comma after each value, and the closing bracket after the last");
        }
        if (problem.contains("undefined alias") || context.contains("alias")) {
            return at(at, "a value that begins with *", "quotes around it, or the same name with & further up");
        }
        if (problem.contains("another document")) {
            return at(at, "a second document after ---", "one, without that line");
        }
        if (problem.contains("found '?'") || problem.contains("found '-'")) {
            return at(at, "a key and a '- ' with the same indentation", "only keys there, or only a list");
        }
        if (problem.contains("block mapping start")) {
            return at(at, "a line with " + at.getColumn() + " spaces before it, which fits no line above",
                    "as many spaces as the keys beside it have");
        }
        return problem.contains("found '<scalar>'")
                ? at(at, "text after a value has ended", "one pair of quotes around the whole value")
                : at(at, problem, "YAML");
    }

    private ConfigMistake colonMissing(Mark key) {
        String written = line(key).strip();
        return at(key, "'" + written + "'",
                written.matches("-\\S.*")
                        ? "'- " + written.substring(1) + "', with a space after the hyphen"
                        : Section.spaced(written).orElse("a key, a colon, a space and a value"));
    }

    /** A colon after a value that has ended: either in the value, or in a line that is indented too deep. */
    private ConfigMistake secondColon(Mark colon) {
        Matcher entry = ENTRY.matcher(line(colon));
        if (entry.matches() && entry.end(1) <= colon.getColumn()) {
            return at(colon, "a second colon with a space after it",
                    "no space there, or quotes around the whole value");
        }
        int above = colon.getLine() - 1;
        while (above > 0 && lines.get(above).matches("\\s*(#.*)?")) {
            above--;
        }
        String before = above < 0 ? "" : lines.get(above).strip();
        if (!ENTRY.matcher(before).matches()) {
            return new ConfigMistake(above + 1, "column " + (lines.get(above).indexOf(before) + 1), "'" + before + "'",
                    Section.spaced(before).orElse("a key, a colon, a space and a value"));
        }
        return at(colon, "a line that is indented deeper than '" + before + "', which has its value already",
                "as many spaces before it as there");
    }

    /**
     * The beginning of a quoted text that ends on this line but began on another: its closing quote is missing, so the
     * next opening quote ended it.
     */
    private Optional<Mark> quoteThatEndsAt(int line) {
        Mark open = null;
        try {
            for (Event event : new Yaml().parse(new StringReader(text))) {
                open = event instanceof ScalarEvent scalar && QUOTED.contains(scalar.getScalarStyle())
                        && overLines(scalar, line) ? scalar.getStartMark() : open;
            }
        } catch (YAMLException again) {
            // The parser stops where it did before. What came until then is enough.
        }
        return Optional.ofNullable(open);
    }

    private static boolean overLines(ScalarEvent scalar, int end) {
        return scalar.getStartMark().getLine() < end && scalar.getEndMark().getLine() == end;
    }

    private String line(Mark mark) {
        return mark.getLine() < lines.size() ? lines.get(mark.getLine()) : "";
    }

    private static ConfigMistake at(Mark mark, String read, String expected) {
        return new ConfigMistake(mark.getLine() + 1, "column " + (mark.getColumn() + 1), read, expected);
    }
}
