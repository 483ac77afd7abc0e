package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.tools.grammar.DurationConverter;
import dev.balsa.tools.mirror.ExpiringKeys;
import dev.balsa.tools.mirror.Mirror;
import dev.balsa.tools.mirror.MirrorConfig;
import dev.balsa.tools.mirror.MirrorException;
import dev.balsa.tools.mirror.MirrorWatcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code balsactl make-mirror}, like etcdctl's, but it resumes after an interruption.
 */
@Command(
    name = "make-mirror",
    description =
        "Copies the keys of the cluster at --endpoints to another cluster, then replicates"
            + " every change in order, exactly once. If it is stopped or killed, it resumes where"
            + " it left off: its position is stored in the destination key"
            + " balsa.mirror/PREFIX>DEST-PREFIX.",
    footer = {
      "",
      "Not mirrored: revisions, versions and history (the destination has its own), leases,"
          + " users and roles. Use a snapshot to keep these.",
      "",
      "To migrate: start the mirror, stop the writers, run it again with --until-equal, and"
          + " point the clients at the destination."
    })
final class MakeMirrorCommand extends CtlCommand {

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(paramLabel = "DESTINATION", description = "Endpoints of the destination cluster.")
  private List<String> arguments;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Only mirror keys with this prefix.")
  private String prefix = "";

  @Option(
      names = "--dest-prefix",
      paramLabel = "TEXT",
      description = "Replaces --prefix at the destination (default: unchanged).")
  private String destPrefix;

  @Option(names = "--no-dest-prefix", description = "Strip the prefix at the destination.")
  private boolean noDestPrefix;

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "Skip the initial copy and replicate changes from this revision on.")
  private long revision;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      description =
          "The destination's limit on operations per transaction (default: ${DEFAULT-VALUE}).")
  private int maxTxnOps = 128;

  @Option(
      names = "--one-by-one",
      description = "Never batch several revisions into one transaction.")
  private boolean oneByOne;

  @Option(
      names = "--overwrite",
      description = "Replace or delete existing keys at the destination.")
  private boolean overwrite;

  @Option(names = "--until-equal", description = "Exit once the destination has caught up.")
  private boolean untilEqual;

  @Option(
      names = "--expiring-keys",
      paramLabel = "refuse|skip|permanent",
      description =
          "For keys with a lease, such as locks and sessions: stop (the default), leave them out,"
              + " or make copies that never expire and are deleted only while the mirror runs.")
  private ExpiringKeys expiringKeys = ExpiringKeys.refuse;

  @Option(
      names = "--report-interval",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "Interval between progress reports (default: ${DEFAULT-VALUE}).")
  private Duration reportInterval;

  @Option(
      names = "--dest-user",
      paramLabel = "NAME[:PASSWORD]",
      description = "Like --user, for the destination.")
  private String destUser;

  @Option(
      names = "--dest-password",
      paramLabel = "TEXT",
      description = "Like --password, for the destination.")
  private String destPassword;

  @Option(
      names = "--dest-secret-file",
      paramLabel = "FILE",
      description = "Like --secret-file, for the destination.")
  private Path destSecretFile;

  @Option(
      names = "--dest-cacert",
      paramLabel = "FILE",
      description = "Like --cacert, for the destination.")
  private Path destAuthorities;

  @Option(
      names = "--dest-cert",
      paramLabel = "FILE",
      description = "Like --cert, for the destination.")
  private Path destCertificate;

  @Option(
      names = "--dest-key",
      paramLabel = "FILE",
      description = "Like --key, for the destination.")
  private Path destKey;

  @Option(
      names = "--dest-insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description = "Use no TLS for a destination without a scheme (default: ${DEFAULT-VALUE}).")
  private boolean destInsecure;

  @Override
  public Integer call() {
    exactly(1, arguments, "make-mirror takes one destination argument");
    if (noDestPrefix && destPrefix != null) {
      throw new UserError(
          UserError.BAD_ARGS,
          "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
    }
    String target = noDestPrefix ? "" : destPrefix == null ? prefix : destPrefix;
    MirrorConfig config =
        new MirrorConfig(
            Bytes.of(prefix),
            Bytes.of(target),
            maxTxnOps,
            !oneByOne,
            overwrite,
            untilEqual,
            revision,
            expiringKeys);
    try (BalsaClient destination = destination()) {
      Reporter reporter = new Reporter();
      Mirror mirror = new Mirror(client(), destination, config, reporter);
      new SecondServer(destination, arguments.get(0), "check --dest-user and its password")
          .run(
              ctl().flags(),
              () -> {
                mirror.run();
                return 0;
              });
      reporter.atEnd();
      return 0;
    } catch (MirrorException | IllegalArgumentException e) {
      throw new UserError(UserError.FAILED, e.getMessage());
    }
  }

  private BalsaClient destination() {
    return ctl()
        .flags()
        .as(
            destUser,
            destPassword,
            ConnectionFlags.of(
                destSecretFile, destAuthorities, destCertificate, destKey, destInsecure))
        .connect(List.of(arguments.get(0).split(",", -1)), terminal(), REQUEST_TIMEOUT);
  }

  /** Prints the mirror's progress and handles Ctrl-C. Not thread-safe. */
  private final class Reporter implements MirrorWatcher {

    private long nextNanos = System.nanoTime() + reportInterval.toNanos();
    private Progress last = new Progress("copying", 0, 0, 0);

    @Override
    public boolean isStopped() {
      return terminal().interrupted().isDone();
    }

    @Override
    public void onMessage(String text) {
      terminal().printError(text);
    }

    @Override
    public void progress(Progress progress) {
      last = progress;
      if (System.nanoTime() - nextNanos >= 0) {
        nextNanos = System.nanoTime() + reportInterval.toNanos();
        report();
      }
    }

    private void report() {
      long now = client().kv().get(Get.key("\0").countOnly()).await().header().revision();
      terminal()
          .println(
              String.format(
                  Locale.ROOT,
                  "%s: %d changes made%s, at revision %d of %d, %d behind",
                  last.phase(),
                  last.changes(),
                  last.left() > 0 ? ", " + last.left() + " keys left" : "",
                  last.revision(),
                  now,
                  Math.max(0, now - last.revision())));
    }

    private void atEnd() {
      if (untilEqual && !isStopped()) {
        terminal()
            .println(
                String.format(
                    Locale.ROOT,
                    "equal: %d changes made, up to revision %d",
                    last.changes(),
                    last.revision()));
      }
    }
  }
}
