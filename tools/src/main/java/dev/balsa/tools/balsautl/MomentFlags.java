package dev.balsa.tools.balsautl;

import dev.balsa.server.state.history.Moment;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import picocli.CommandLine.Option;

/** The flags that select a point in time in a directory of backups. */
final class MomentFlags {

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR|URL",
      description = {
        "Instead of FILE: a member's --balsa-backup-dir. Selects a backup and replays the"
            + " archived log on it, up to the latest change or the point set by the options below."
      })
  private String backupDir;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = {
        "The cluster to restore, if several share the directory: a cluster ID, member ID or"
            + " backup name, as shown by balsautl snapshot list."
      })
  private String cluster;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = {
        "Restore to this point in time: "
            + Moment.EXAMPLES
            + ". Writes made during that second are excluded."
      })
  private String at;

  @Option(names = "--revision", paramLabel = "N", description = "Restore to this revision.")
  private long revision;

  @Option(
      names = "--before",
      paramLabel = "CHANGE",
      description = {
        "Restore to just before the last matching change: 'delete KEY' or 'put KEY', where"
            + " * in KEY matches any text. If repeated, the last change that matches any of them;"
            + " with --at or --revision, the last one before that point."
      })
  private String[] before;

  String backupDir() {
    return backupDir;
  }

  /** The cluster whose backups to use; null if not given. */
  String cluster() {
    return cluster;
  }

  /**
   * The selected point in time.
   *
   * @throws IllegalArgumentException if it is invalid; the message is for the user
   */
  Moment moment() {
    if (revision != 0) {
      return new Moment.Revision(revision);
    }
    try {
      return at == null
          ? new Moment.Now()
          : Moment.parse(at, ZonedDateTime.now(ZoneId.systemDefault()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--at " + e.getMessage(), e);
    }
  }

  /**
   * The change before which to stop; null for none.
   *
   * @throws IllegalArgumentException if it is invalid; the message is for the user
   */
  LastChange before() {
    return before == null ? null : LastChange.parse(before);
  }

  /** The contradiction between flags; null if there is none. */
  String conflict() {
    if (backupDir == null && (at != null || revision != 0 || before != null || cluster != null)) {
      return "--cluster, --at, --revision and --before require --backup-dir";
    } else if (at != null && revision != 0) {
      return "--at and --revision cannot be used together";
    }
    return revision < 0 ? "--revision must be at least 1" : null;
  }
}
