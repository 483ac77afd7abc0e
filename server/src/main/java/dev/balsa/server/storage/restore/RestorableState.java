package dev.balsa.server.storage.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** A state from which a member without data can found a cluster. */
public sealed interface RestorableState permits NewestState, SavedSnapshot {

  /**
   * A finished restore.
   *
   * @param fromCluster the ID of the lost cluster; 0 if it is not known
   * @param fromRevision the revision of the state before it was raised
   * @param sourceUrls the peer URLs in the backup
   * @param ancestors the archived clusters that the new one replaces
   */
  record Restored(
      RestoredMemberWriter.Result result,
      long fromCluster,
      long fromRevision,
      List<String> sourceUrls,
      List<RestoreRecord.Ancestor> ancestors) {}

  /** Identifies the snapshot or the archived cluster, also in a copy; never 0. */
  long id();

  /** The founding of this state, then those of the clusters that it has replaced; 0 if unknown. */
  List<Long> foundings();

  /** Orders the states that several members have of one cluster; the highest is the newest. */
  long freshness();

  /** When the state was current, as far as its files tell. */
  Instant time();

  boolean isEncrypted();

  /**
   * Creates a data directory with this state.
   *
   * @param wallMicros the time, from which the new revision follows
   * @param issued the highest revision that is known to have been issued; 0 for none
   */
  Restored restore(RestoreConfig config, long wallMicros, long issued) throws IOException;
}
