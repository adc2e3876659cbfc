package io.vaultdr.cli;

import io.vaultdr.rehearsal.Rehearse;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

@Command(
    name = "rehearse",
    header = "Plays a disaster on this machine, and measures the recovery.",
    description = {
            "Starts real Vault or OpenBao servers, runs the functions and templates that would be deployed, and then"
                    + " breaks something. At the end it shows how long clients couldn't write, and which writes were"
                    + " lost.",
            "",
            "You need no AWS account. All processes end with the command."},
    exitCodeList = {
            "0:it went as the scenario expects",
            "1:it went differently, or couldn't be played",
            "2:there is no such scenario, the server can't run here, or DIR can't be written; nothing was started",
            "130:stopped by Ctrl-C"})
final class RehearseCommand extends BaseCommand {
    @Parameters(
        paramLabel = "SCENARIO",
        arity = "0..1",
        description = "The disaster; --list explains them. Default: region-loss")
    private @Nullable String scenario;

    @Option(
        names = "--fast",
        description = "Run health checks every 2 s instead of every 10 s, so that a failover begins after 24 s"
                + " instead of two minutes.")
    private boolean fast;

    @Option(
        names = "--report",
        paramLabel = "DIR",
        description = "The folder for report.html and report.json. Default: a new one in .vault-dr")
    private @Nullable Path report;

    @Option(
        names = "--server",
        paramLabel = "FILE",
        description = "The program of the Vault or OpenBao that you run. Default: OpenBao, which is downloaded")
    private @Nullable Path server;

    @Option(
        names = "--delay",
        paramLabel = "MS",
        description = "The delay between any two regions, one way, 0 to 150. Default: for active-active, that between"
                + " Ireland, Frankfurt and Stockholm; otherwise none")
    private @Nullable Long delay;

    @Option(names = "--list", description = "Explain the scenarios, and play none.")
    private boolean list;

    @Override
    public Integer call() {
        if (list) {
            Rehearse.list(System.out);
            return ExitCode.OK;
        }
        if (delay != null && (delay < 0 || delay > 150)) {
            throw new UsageError("--delay " + delay + ": expected milliseconds, 0 to 150");
        }
        if (report != null) {
            checkWritable(report);
        }
        return Rehearse.run(new Rehearse.Options(ROOT, scenario == null ? Rehearse.scenarios().getFirst() : scenario,
                fast, Optional.ofNullable(report), Ansi.AUTO.enabled(), Main.class, Optional.ofNullable(server),
                Optional.ofNullable(delay).map(Duration::ofMillis)), System.out);
    }

    /** Before the rehearsal, which takes minutes. */
    private static void checkWritable(Path folder) {
        try {
            Files.createDirectories(folder);
            Files.delete(Files.createTempFile(folder, "report", ".tmp"));
        } catch (IOException e) {
            throw new UsageError("--report " + folder + ": expected a folder that you can write to, found " + e);
        }
    }
}
