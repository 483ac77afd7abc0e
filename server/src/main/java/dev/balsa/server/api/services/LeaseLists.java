package dev.balsa.server.api.services;

import com.google.protobuf.CodedOutputStream;
import dev.balsa.api.LeaseLeasesResponse;
import dev.balsa.api.LeaseStatus;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.leases.LeaseListReply;
import dev.balsa.server.platform.errors.EtcdError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Answers calls for the list of all leases. Making one takes about half as much heap as the leases
 * do, so there is one at a time, and the calls that arrive meanwhile share the next. Thread-safe.
 */
final class LeaseLists {
  private final ApiContext context;

  // Guarded by this.
  private final List<UnaryCall> waiting = new ArrayList<>();
  private boolean listing;

  LeaseLists(ApiContext context) {
    this.context = context;
  }

  void answer(UnaryCall call) {
    synchronized (this) {
      waiting.add(call);
      if (listing) {
        return;
      }
      listing = true;
    }
    list();
  }

  private synchronized List<UnaryCall> takeWaiting() {
    List<UnaryCall> calls = List.copyOf(waiting);
    waiting.clear();
    listing = !calls.isEmpty();
    return calls;
  }

  private void list() {
    List<UnaryCall> calls = takeWaiting();
    if (calls.isEmpty()) {
      return;
    }
    context
        .leases()
        .leases(
            new LeaseListReply() {
              @Override
              public void leases(long revision, List<Long> ids) {
                WireMessage response =
                    new WireMessage.Encoded(context.headers().at(revision), encode(ids));
                finish(calls, call -> call.answer(response));
              }

              @Override
              public void failed(EtcdError error) {
                finish(calls, call -> call.fail(error));
              }
            });
  }

  private void finish(List<UnaryCall> calls, Consumer<UnaryCall> ending) {
    try {
      calls.forEach(ending);
    } finally {
      list();
    }
  }

  private static byte[] encode(List<Long> ids) {
    int field = LeaseLeasesResponse.LEASES_FIELD_NUMBER;
    int size = 0;
    for (long id : ids) {
      size += CodedOutputStream.computeMessageSize(field, status(id));
    }
    byte[] bytes = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (long id : ids) {
        out.writeMessage(field, status(id));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  private static LeaseStatus status(long id) {
    return LeaseStatus.newBuilder().setID(id).build();
  }
}
