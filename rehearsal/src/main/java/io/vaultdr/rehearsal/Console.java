package io.vaultdr.rehearsal;

import java.io.PrintStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints what happens in a rehearsal, one line for each event, from many threads. */
public final class Console {
    /** The colour of a line. */
    public enum Tone {
        PLAIN("0"), SOFT("2"), GOOD("32"), BAD("31"), ACT("36");

        private final String code;

        Tone(String code) {
            this.code = code;
        }
    }

    private final PrintStream out;
    private final boolean colour;
    private final Clock clock;
    private final Instant start;
    private final List<String> lines = new ArrayList<>();
    private boolean ended;

    public Console(PrintStream out, boolean colour, Clock clock) {
        this.out = out;
        this.colour = colour;
        this.clock = clock;
        this.start = clock.instant();
    }

    /** Prints a line with the time since the start. */
    public void say(Tone tone, String text) {
        double seconds = Duration.between(start, clock.instant()).toMillis() / 1000.0;
        print(tone, String.format(Locale.ROOT, "%6.1f s  %s", seconds, text));
    }

    /** Prints a line without a time, for headings and the summary. */
    public void print(Tone tone, String line) {
        synchronized (lines) {
            if (ended) {
                return;
            }
            lines.add(line);
            out.println(colour && tone != Tone.PLAIN ? "\u001b[" + tone.code + "m" + line + "\u001b[0m" : line);
            out.flush();
        }
    }

    /** Prints the last line. What comes later is only noise of the processes that end. */
    public void end(String line) {
        synchronized (lines) {
            print(Tone.PLAIN, line);
            ended = true;
        }
    }

    public List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }
}
