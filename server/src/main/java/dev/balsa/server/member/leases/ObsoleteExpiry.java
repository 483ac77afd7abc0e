package dev.balsa.server.member.leases;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps the revocation of an expired lease out of the log if it could hit a later lease with the
 * same ID: an entry names only the ID, which a client may grant again as soon as it is free. If the
 * lease is still there after all, the leader proposes its revocation again.
 *
 * @param expiredNanos when the leader found the lease expired
 */
record ObsoleteExpiry(long id, LeaseExpiryTracker tracker, long expiredNanos)
    implements Predicate<List<Entry>> {

  @Override
  public boolean test(List<Entry> unapplied) {
    try {
      return !tracker.isOver(id, expiredNanos) || isRevokedAndGranted(unapplied);
    } catch (IOException e) {
      throw new UncheckedIOException("an entry of the log is not a command", e);
    }
  }

  /** A grant alone fails, and a client that keeps trying one must not keep the lease alive. */
  private boolean isRevokedAndGranted(List<Entry> unapplied) throws IOException {
    boolean revoked = false;
    for (Entry entry : unapplied) {
      if (entry.type() != EntryType.NORMAL) {
        continue;
      }
      if (!revoked) {
        byte[] body = CommandCodec.bodyOf(entry.data(), CommandKind.LEASE_REVOKE);
        revoked = body != null && LeaseRevokeRequest.parseFrom(body).getID() == id;
      } else {
        byte[] body = CommandCodec.bodyOf(entry.data(), CommandKind.LEASE_GRANT);
        if (body != null && LeaseGrantRequest.parseFrom(body).getID() == id) {
          return true;
        }
      }
    }
    return false;
  }
}
