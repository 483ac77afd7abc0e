package dev.balsa.server.api.calls;

import dev.balsa.mvcc.View;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Supplier;

/** A call's linearizable read that waits for the leader; see {@link OpenCall#whileOpen}. */
record WaitingRead(Supplier<ReadReply> open) implements ReadReply {

  static WaitingRead of(OpenCall call, ReadReply reply) {
    return new WaitingRead(call.whileOpen(reply));
  }

  @Override
  public void wake(Runnable consensus) {
    ReadReply reply = open.get();
    if (reply == null) {
      consensus.run();
    } else {
      reply.wake(consensus);
    }
  }

  @Override
  public boolean passesViewOn() {
    ReadReply reply = open.get();
    return reply != null && reply.passesViewOn();
  }

  @Override
  public void ready(View view) {
    ReadReply reply = open.get();
    if (reply != null) {
      reply.ready(view);
    }
  }

  @Override
  public void failed(EtcdError error) {
    ReadReply reply = open.get();
    if (reply != null) {
      reply.failed(error);
    }
  }
}
