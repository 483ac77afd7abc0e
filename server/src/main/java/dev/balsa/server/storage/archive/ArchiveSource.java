package dev.balsa.server.storage.archive;

/** The member whose log is archived, as seen by the archive. Any thread. */
public interface ArchiveSource {

  long memberId();

  /** The minimum TTL of a lease in seconds. */
  long minLeaseSeconds();

  /** The applied index. */
  long index();

  /** Whether this member is the leader of other members, and should archive only if they do not. */
  boolean leadsOthers();

  /**
   * The position of this member in the order in which members may start a lineage, from 0; the
   * leader is last.
   */
  int place();

  /** Whether the member with that ID was removed from this member's cluster. */
  boolean wasRemoved(long memberId);

  /** Called if a file was unreadable or damaged, and may be one of the member's own. */
  default void verifyFiles() {}
}
