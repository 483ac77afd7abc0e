package dev.balsa.server.storage.directory;

import dev.balsa.server.config.ConfigException;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.errors.StartException.Kind;
import dev.balsa.server.state.apply.ClusterFormat;

/** Why {@link StartPolicy} does not let a member run, with the remedy. */
public enum StartProblem {
  IS_A_FILE("the data directory {data} is a file: correct --data-dir"),
  UNFINISHED(
      "the data directory {data} is unfinished: balsautl is still creating it, or was"
          + " interrupted; if so, run that command again"),
  TOO_NEW("{format}"),
  RECORDED_DAMAGE(
      "this member has stopped because {damage}: {rebuild}; to start on these data anyway,"
          + " delete {marker}"),
  ETCD_WITHOUT_LOG(
      "the data directory {data} belongs to etcd, but its log is not in {log}; specify its"
          + " location with --wal-dir"),
  CONTRADICTING_FLAGS(
      "--initial-cluster contradicts --balsa-join, which finds the members by itself: remove"
          + " one of them"),
  NOTHING_TO_FORCE(
      "--force-new-cluster needs a member with data, and {data} has none: check the mount, or"
          + " remove the flag"),
  LOG_NOT_FOUND(
      "the log in {log} is missing, but this member has run with it: check --wal-dir and its"
          + " mount; if the log is lost, {anew}"),
  LOG_LOST(
      "the log in {log} is missing, but this member has run with it: if it is elsewhere, set"
          + " --wal-dir; if it is lost, {anew}"),
  DUPLICATE(
      "another process runs or ran with a copy of this member's data, and has the member's"
          + " ID. To run a member here, move this data directory away and add it as a new one (with"
          + " --balsa-join, just start it). Only if the other process is gone for good and nothing"
          + " was written since the copy, delete {duplicate} instead"),
  FOREIGN_LOG(
      "the log in {log} belongs to another cluster than the store in {data}: correct"
          + " --wal-dir or --data-dir; after a restore, move both away, and restore again with"
          + " --wal-dir"),
  STORE_NOT_FOUND(
      "the store in {data} is missing, but the log in {log} needs it: check --data-dir and"
          + " its mount; if the store is lost, {anew}"),
  PART_LOST(
      "the store has applied the log up to index {applied}, but the log in {log} reaches from"
          + " {start} to {end}: a part of it is lost, or log and store do not belong together;"
          + " remove this member and add it again with an empty directory (balsactl member"
          + " rebuild), or restore a backup"),
  REMOVED(
      "the member has been permanently removed from the cluster: add it again, with an empty"
          + " directory");

  /** The remedy for damage. */
  public static final String REBUILD =
      "rebuild this member from the others (balsactl member rebuild), or restore a backup";

  private static final String ANEW =
      "run balsactl member rebuild, or with --balsa-join move the remaining files away";

  private final String words;

  StartProblem(String words) {
    this.words = words;
  }

  /** The message, without the details that only the facts have. */
  public String text(MemberFiles files) {
    return words
        .replace("{rebuild}", REBUILD)
        .replace("{anew}", ANEW)
        .replace("{marker}", DirectoryEntry.DAMAGED.in(files.memberDir()).toString())
        .replace("{duplicate}", files.walDir().resolve(DirectoryEntry.DUPLICATE.with(1)).toString())
        .replace("{data}", files.dataDir().toString())
        .replace("{log}", files.walDir().toString());
  }

  /** One line for the operator. */
  public String text(MemberFiles files, StartFacts found) {
    String text =
        text(files)
            .replace(
                "{format}",
                ClusterFormat.tooNew("the data in " + files.memberDir(), found.format()))
            .replace("{damage}", found.damage());
    return found
        .contents()
        .map(
            read ->
                text.replace("{applied}", "" + read.applied())
                    .replace("{start}", "" + read.logStart())
                    .replace("{end}", "" + read.logEnd()))
        .orElse(text);
  }

  /**
   * Returns the exception that ends a start; its cause is the damage, if this is some.
   *
   * @throws ConfigException if the flags are wrong
   */
  public StartException refusal(MemberFiles files, StartFacts found) {
    String text = text(files, found);
    return switch (this) {
      case CONTRADICTING_FLAGS, NOTHING_TO_FORCE -> throw new ConfigException(text);
      case RECORDED_DAMAGE ->
          new StartException(text, Kind.NEEDS_REBUILD, new DataDamagedException(found.damage()));
      case LOG_LOST ->
          new StartException(
              text, Kind.NEEDS_REBUILD, new DataDamagedException("its log is missing"));
      case PART_LOST ->
          new StartException(
              text,
              Kind.NEEDS_REBUILD,
              new DataDamagedException("a part of its log or store is lost"));
      default -> new StartException(text);
    };
  }
}
