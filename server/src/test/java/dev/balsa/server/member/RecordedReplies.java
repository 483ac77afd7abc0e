package dev.balsa.server.member;

import dev.balsa.mvcc.View;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;

/**
 * Records the answers of members: for a read the revision, for a lease the remaining seconds,
 * otherwise the error.
 */
record RecordedReplies(List<Object> answers) implements ReadReply, LeaseReply {

  @Override
  public void ready(View view) {
    answers.add(view.revision());
  }

  @Override
  public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
    answers.add(ttl);
  }

  @Override
  public void failed(EtcdError error) {
    answers.add(error);
  }
}
