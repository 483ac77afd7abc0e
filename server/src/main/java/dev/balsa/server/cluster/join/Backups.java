package dev.balsa.server.cluster.join;

import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The backups of this cluster's name, which keep an empty cluster from taking the place of a lost
 * one. The methods may block; they are called in the background, one at a time.
 */
public interface Backups {

  /** For a member without a place for backups. */
  Backups NONE =
      new Backups() {
        @Override
        public Finding check() {
          return Finding.NONE;
        }

        @Override
        public Origin restore(MemberInfo self, Path dataDir) throws IOException {
          throw new IOException("this member has no backups");
        }
      };

  /**
   * What a member has found.
   *
   * @param reason why no empty cluster may be founded, and what the operator can do; or empty
   * @param restorable whether this member can and may restore a backup
   * @param freshness of all members that can, the one with the highest value restores
   * @param foundings that of the restorable backup, then those that it has replaced; 0 if unknown
   * @param disputed whether there are backups of unrelated clusters, so that no member may restore
   */
  record Finding(
      String reason, boolean restorable, long freshness, List<Long> foundings, boolean disputed) {

    /** There are no backups. */
    public static final Finding NONE = waitFor("");

    /** There are backups that this member may not restore, or it cannot tell. */
    public static Finding waitFor(String reason) {
      return new Finding(reason, false, 0, List.of(), false);
    }

    /** There are backups of several clusters, any of which may have the newest state. */
    public static Finding disputed(String reason) {
      return new Finding(reason, false, 0, List.of(), true);
    }

    /** There is a backup that this member may restore. */
    public static Finding restorable(long freshness, List<Long> foundings) {
      return new Finding("", true, freshness, foundings, false);
    }
  }

  /**
   * What a restored cluster descends from.
   *
   * @param cluster the ID of the lost cluster; 0 if it is not known
   * @param revision that of its restored state
   * @param firstRevision the higher one with which the restored cluster begins
   */
  record Origin(long cluster, long revision, long firstRevision) {}

  /** Looks for backups. Repeated every few seconds while no cluster is found. */
  Finding check();

  /**
   * Creates the data directory of a cluster whose only member is {@code self}, with its log in
   * {@code member/wal}.
   *
   * @param dataDir does not exist yet; the caller moves its content into place
   */
  Origin restore(MemberInfo self, Path dataDir) throws IOException;
}
