package dev.balsa.server.storage.directory;

import static dev.balsa.server.storage.directory.StartProblem.CONTRADICTING_FLAGS;
import static dev.balsa.server.storage.directory.StartProblem.DUPLICATE;
import static dev.balsa.server.storage.directory.StartProblem.ETCD_WITHOUT_LOG;
import static dev.balsa.server.storage.directory.StartProblem.FOREIGN_LOG;
import static dev.balsa.server.storage.directory.StartProblem.IS_A_FILE;
import static dev.balsa.server.storage.directory.StartProblem.LOG_LOST;
import static dev.balsa.server.storage.directory.StartProblem.LOG_NOT_FOUND;
import static dev.balsa.server.storage.directory.StartProblem.NOTHING_TO_FORCE;
import static dev.balsa.server.storage.directory.StartProblem.PART_LOST;
import static dev.balsa.server.storage.directory.StartProblem.RECORDED_DAMAGE;
import static dev.balsa.server.storage.directory.StartProblem.REMOVED;
import static dev.balsa.server.storage.directory.StartProblem.STORE_NOT_FOUND;
import static dev.balsa.server.storage.directory.StartProblem.TOO_NEW;
import static dev.balsa.server.storage.directory.StartProblem.UNFINISHED;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.storage.directory.StartFacts.Contents;
import dev.balsa.server.storage.directory.StartFacts.Etcd;
import dev.balsa.server.storage.directory.StartFacts.LogPlace;
import dev.balsa.server.storage.directory.StartFacts.LogState;
import java.util.Optional;

/**
 * Decides what a start does with a member's directories. A pure function: the first rule of {@link
 * #decide} that applies is the answer. Files that {@link DirectoryEntry} does not list play no
 * part.
 *
 * <p>A start asks first with the names of the files, and again when it has opened log and store,
 * before it writes an entry. A file that it then finds damaged has the effect of {@code
 * member/damaged}, until the file is put back; a missing encryption key ends the start. The other
 * members have their say only afterwards, and may still turn away a member that founds or resumes.
 * A store to which no client has written is not data, and may be set aside then, too.
 *
 * <p>[INVARIANT] No start serves a store with another cluster's log, or begins a new log beside
 * existing data. None gives up data: only the cluster can allow a rebuild, and the data are set
 * aside then. With {@code --wal-dir}, a directory that may merely be unmounted or misnamed never
 * counts as damaged.
 */
public final class StartPolicy {

  private StartPolicy() {}

  /** What a start does. */
  public enum Action {
    /** Begins a new log: founds a cluster, or joins the one that the flags lead to. */
    FOUND,
    /** Runs as the member that the log names, and applies what the store lacks. */
    RESUME,
    /**
     * Does what {@link DataMoves} has ordered, and decides again. For {@code .removing-ID}, it sets
     * the remaining data aside, on their own file system. It moves {@code .restored} in. It deletes
     * {@code .restoring}, which is incomplete, and touches nothing else for that.
     */
    FINISH_MOVE,
    /**
     * Converts etcd's files, and resumes. If etcd was started on Balsa's data by mistake, its empty
     * store is dropped instead.
     */
    TAKE_OVER,
    /** Serves nothing, and keeps the data until the cluster lets the member join anew. */
    AWAIT_REBUILD,
    /** Exits, and names the remedy. */
    REFUSE
  }

  /**
   * The flags that matter.
   *
   * @param join {@code --balsa-join}
   * @param force {@code --force-new-cluster}
   * @param initialCluster whether {@code --initial-cluster} is set
   */
  public record Flags(boolean join, boolean force, boolean initialCluster, boolean ephemeral) {
    /** For tools, which do not know the member's flags. */
    public static final Flags NONE = new Flags(false, false, false);

    /** For a member whose storage lasts. */
    public Flags(boolean join, boolean force, boolean initialCluster) {
      this(join, force, initialCluster, false);
    }

    public static Flags of(BalsaConfig config) {
      return new Flags(
          JoinSettings.isOn(config),
          config.get(UnsafeSettings.FORCE_NEW_CLUSTER),
          config.isGiven(ClusterSettings.INITIAL_CLUSTER)
              && !config.get(ClusterSettings.INITIAL_CLUSTER).isEmpty(),
          config.get(JoinSettings.EPHEMERAL));
    }
  }

  /** An action, with the problem if it is to await a rebuild or to refuse. */
  public record Decision(Action action, Optional<StartProblem> problem) {}

  public static Decision decide(StartFacts found, Flags flags) {
    Optional<StartProblem> unusable = obstacleToAnyUse(found);
    if (unusable.isPresent()) {
      return refuse(unusable.get());
    }
    // .removing-ID, .restoring or .restored is in the data directory.
    if (found.moveOrdered()) {
      return proceed(Action.FINISH_MOVE);
    }
    // member/damaged, or for one start member/damaged-at-start. No flag overrides them.
    if (!found.damage().isEmpty()) {
      return needsRebuild(RECORDED_DAMAGE, flags);
    }
    // member/snap/db is etcd's store, whatever lies beside it.
    if (found.etcd() == Etcd.OWNS) {
      return found.hasLog() ? proceed(Action.TAKE_OVER) : refuse(ETCD_WITHOUT_LOG);
    }
    // The store is converted, but balsa-log has yet to replace etcd's log.
    if (found.etcd() == Etcd.HALF_TAKEN_OVER) {
      return proceed(Action.TAKE_OVER);
    }
    // The directory of the log has neither a segment nor newest-segment-N.
    if (!found.hasLog()) {
      return found.storeUsed() ? storeWithoutLog(found, flags) : withoutData(found, flags);
    }
    // duplicate-1 lies beside the log: another process has run under this member's ID.
    if (found.duplicate() && !flags.force()) {
      return refuse(DUPLICATE);
    }
    return found.contents().map(read -> compare(found, read, flags)).orElse(proceed(Action.RESUME));
  }

  /** Why no server or tool may even lock the directories. */
  public static Optional<StartProblem> obstacleToAnyUse(StartFacts found) {
    if (found.isFile()) {
      return Optional.of(IS_A_FILE);
    }
    // member.unfinished or THIS-DIRECTORY-IS-INCOMPLETE is in the data directory.
    if (found.unfinished()) {
      return Optional.of(UNFINISHED);
    }
    // cluster-format-N lies beside the log, and this release does not know N.
    return found.format() > ClusterFormat.LATEST ? Optional.of(TOO_NEW) : Optional.empty();
  }

  /** Whether the directories hold nothing that a restore would overwrite or be mixed with. */
  public static boolean isVacant(StartFacts found) {
    return !found.hasLog()
        && !found.storeUsed()
        && found.etcd() == Etcd.NONE
        && found.damage().isEmpty();
  }

  /** There is no store, or one that has applied nothing and lacks has-log-1. */
  private static Decision withoutData(StartFacts found, Flags flags) {
    // removed-ID or .rebuilt-MILLIS shows a rebuild, which forgotten flags must not stop.
    boolean firstStartWithJoin = flags.join() && !found.hasSetAside();
    if (firstStartWithJoin && flags.initialCluster()) {
      return refuse(CONTRADICTING_FLAGS);
    }
    return firstStartWithJoin && flags.force() ? refuse(NOTHING_TO_FORCE) : proceed(Action.FOUND);
  }

  /** A member has run with member/store or member/store-INDEX, or a tool has filled it. */
  private static Decision storeWithoutLog(StartFacts found, Flags flags) {
    // --wal-dir shows no trace of a log, such as join or history-ID: it may not be mounted.
    boolean mayBeElsewhere =
        found.logPlace() != LogPlace.IN_MEMBER && found.log() == LogState.NOTHING;
    return mayBeElsewhere ? refuse(LOG_NOT_FOUND) : needsRebuild(LOG_LOST, flags);
  }

  /** Log and store have been read. Of several stores, the first that reaches the log counts. */
  private static Decision compare(StartFacts found, Contents read, Flags flags) {
    // The members that the log begins with have never been members in the store. A restore gives
    // its members new IDs, and forgets the old ones.
    if (read.strangers()) {
      return refuse(FOREIGN_LOG);
    }
    // A restore has written its log to member/wal, and --wal-dir still has a longer one. The IDs do
    // not show that if the same backup was restored before.
    if (read.justRestored()
        && found.logPlace() == LogPlace.SEPARATE_BESIDE_ANOTHER
        && read.logEnd() > read.applied()) {
      return refuse(FOREIGN_LOG);
    }
    // Only --wal-dir has data, so the data directory may not be mounted. A log that still has its
    // first entry needs no store, and passes this rule and the next.
    if (!found.storeUsed() && read.logStart() > 0 && found.logPlace() != LogPlace.IN_MEMBER) {
      return refuse(STORE_NOT_FOUND);
    }
    // Entries are missing between store and log, or the log lacks some that the store has applied.
    if (read.applied() < read.logStart() || read.applied() > read.logEnd()) {
      return needsRebuild(PART_LOST, flags);
    }
    // The cluster has removed this member. If an operator did that, it allows no rebuild.
    return read.removed() ? needsRebuild(REMOVED, flags) : proceed(Action.RESUME);
  }

  /** A member with {@code --balsa-join} asks its cluster; any other needs an operator. */
  private static Decision needsRebuild(StartProblem problem, Flags flags) {
    return new Decision(flags.join() ? Action.AWAIT_REBUILD : Action.REFUSE, Optional.of(problem));
  }

  private static Decision refuse(StartProblem problem) {
    return new Decision(Action.REFUSE, Optional.of(problem));
  }

  private static Decision proceed(Action action) {
    return new Decision(action, Optional.empty());
  }
}
