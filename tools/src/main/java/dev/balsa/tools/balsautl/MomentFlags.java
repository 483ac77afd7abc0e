package dev.balsa.tools.balsautl;

import dev.balsa.server.state.history.Moment;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import picocli.CommandLine.Option;

/** The flags that select a point in time in a directory of backups. */
final class MomentFlags {

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR",
      description = {
        "In place of FILE: what a member keeps with its --balsa-backup-dir. Takes the right backup"
            + " and applies the log behind it, up to the newest change or as follows."
      })
  private Path backupDir;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = {
        "Whose backups, where several clusters share the directory: the ID of the cluster or of a"
            + " member, or the name of a backup. balsautl snapshot list shows them."
      })
  private String cluster;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = {
        "The state of this moment: "
            + Moment.EXAMPLES
            + ". What was written in that very second is"
            + " not in it."
      })
  private String at;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "The state with this revision as its newest one.")
  private long revision;

  @Option(
      names = "--before",
      paramLabel = "CHANGE",
      description = {
        "The state before the last such change, which is 'delete KEY' or 'put KEY'; a * in KEY"
            + " matches any text. If repeated, the last change that fits any of them; with --at or"
            + " --revision, the last one before that."
      })
  private String[] before;

  Path backupDir() {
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
  String fault() {
    if (backupDir == null && (at != null || revision != 0 || before != null || cluster != null)) {
      return "--cluster, --at, --revision and --before choose from a --backup-dir";
    } else if (at != null && revision != 0) {
      return "--at and --revision both name a moment: one of them will do";
    }
    return revision < 0 ? "--revision: a revision is 1 or more" : null;
  }
}
