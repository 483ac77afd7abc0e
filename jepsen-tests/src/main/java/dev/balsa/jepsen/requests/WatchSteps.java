package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.WatchCancelRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchProgressRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Watches of the past and of new writes, with every option; and streams that stay idle. */
record WatchSteps(Dice dice, Keys keys, StoreModel model, KvSteps kv) {
  /** What an idle stream takes of a member's heap, according to the manual. */
  private static final int STREAM_BYTES = 2_000;

  private static final int QUIET_POLLS = 20;

  Step any() {
    List<Call> writes = Stream.generate(kv::write).limit(dice.below(5)).toList();
    return watch(create(keys.wideSpan()), writes);
  }

  /** A watcher sees one revision that is larger than the heap. */
  Step ofLargeRevision() {
    Keys.Group group = keys.largeGroup();
    WatchCreateRequest.Builder create = create(group.all()).setPrevKv(!dice.oneIn(4));
    Call purge = Call.of(KVGrpc.getDeleteRangeMethod(), group.all().delete());
    return watch(create.clearStartRevision(), List.of(purge));
  }

  private WatchCreateRequest.Builder create(Span span) {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(span.key().isEmpty() ? Span.ZERO : span.key())
            .setRangeEnd(Span.compare(span.key(), span.end()) < 0 ? span.end() : endOf(span))
            .setStartRevision(dice.oneIn(3) ? 0 : keys.revision())
            .setPrevKv(dice.oneIn(2))
            .setFragment(dice.oneIn(2))
            .setProgressNotify(dice.oneIn(4))
            .setWatchId(dice.oneIn(3) ? dice.positive() : 0);
    return dice.oneIn(5) ? create.addFiltersValue(dice.below(2)) : create;
  }

  /** A server refuses to watch an empty range. */
  private static ByteString endOf(Span span) {
    return span.end().equals(Span.ZERO) ? Span.ZERO : ByteString.EMPTY;
  }

  private static Call call(WatchRequest.Builder request) {
    return Call.of(WatchGrpc.getWatchMethod(), request);
  }

  private Step watch(WatchCreateRequest.Builder builder, List<Call> writes) {
    WatchCreateRequest create = builder.build();
    Call open = call(WatchRequest.newBuilder().setCreateRequest(create));
    Call progress =
        call(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.newBuilder()));
    Call cancel =
        call(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(create.getWatchId())));
    List<Call> all = new ArrayList<>(List.of(open));
    all.addAll(writes);
    all.addAll(List.of(progress, cancel));
    return new Step(
        all,
        session -> {
          long from =
              create.getStartRevision() == 0 ? model.revision() + 1 : create.getStartRevision();
          Route route = session.route();
          try (Connection own = session.members.another(route.member());
              Exchange stream = route.at(own).open(open)) {
            WatchResponse created = stream.next(WatchResponse.class);
            Violation.require(
                created.getCreated() && !created.getCanceled(), "%s", Messages.brief(created));
            for (Call write : writes) {
              session.check(write);
            }
            if (from < model.compactRevision()) {
              long reported = stream.next(WatchResponse.class).getCompactRevision();
              Messages.requireEqual("compact_revision", model.compactRevision(), reported);
              return;
            }
            receive(stream, create, expected(create, from));
            if (stream instanceof GrpcExchange grpc) {
              grpc.send(progress.request());
              grpc.send(cancel.request());
              requireSilenceUntilCanceled(stream);
            }
          }
        });
  }

  private List<Event> expected(WatchCreateRequest create, long from) {
    return model.events(new Span(create.getKey(), create.getRangeEnd()), from).stream()
        .filter(event -> !create.getFiltersValueList().contains(event.getTypeValue()))
        .map(event -> create.getPrevKv() ? event : event.toBuilder().clearPrevKv().build())
        .toList();
  }

  private void receive(Exchange stream, WatchCreateRequest create, List<Event> expected)
      throws InterruptedException {
    int seen = 0;
    while (seen < expected.size()) {
      WatchResponse response = stream.next(WatchResponse.class);
      Violation.require(!response.getCanceled(), "canceled: %s", Messages.brief(response));
      Messages.requireEqual("watch_id", create.getWatchId(), response.getWatchId());
      for (Event event : response.getEventsList()) {
        Violation.require(seen < expected.size(), "surplus %s", Messages.brief(event));
        Messages.requireEqual("event " + seen, certain(expected.get(seen++)), certain(event));
      }
      boolean splitsRevision =
          response.getEventsCount() > 0
              && seen < expected.size()
              && revision(expected.get(seen)) == revision(expected.get(seen - 1));
      Violation.require(
          response.getFragment() ? create.getFragment() : !splitsRevision,
          "a revision is split, or a fragment was not asked for, after event %d",
          seen);
    }
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  /** A member may or may not still have what an event at the compacted revision has replaced. */
  private Event certain(Event event) {
    return revision(event) > model.compactRevision()
        ? event
        : event.toBuilder().clearPrevKv().build();
  }

  private void requireSilenceUntilCanceled(Exchange stream) throws InterruptedException {
    WatchResponse response;
    do {
      response = stream.next(WatchResponse.class);
      Violation.require(
          response.getEventsCount() == 0 && response.getHeader().getRevision() <= model.revision(),
          "surplus %s",
          Messages.brief(response));
    } while (!response.getCanceled());
  }

  /** One connection without a token opens streams for a third of the heap; writes must go on. */
  Step idleStreams() {
    MethodDescriptor<?, ?> method =
        dice.oneIn(3) ? LeaseGrpc.getLeaseKeepAliveMethod() : WatchGrpc.getWatchMethod();
    Call put = Call.of(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(keys.key()));
    return new Step(
        List.of(Call.empty(method), put),
        session -> {
          Route route = session.rootRoute();
          ManagedChannel channel = route.member().newChannel();
          try {
            openIdle(channel, method, session.members.setup().heapBytes() / 3 / STREAM_BYTES);
            session.check(route, put);
          } finally {
            channel.shutdownNow();
          }
        });
  }

  private static <Q, A> void openIdle(Channel channel, MethodDescriptor<Q, A> method, long count)
      throws InterruptedException {
    AtomicLong answered = new AtomicLong();
    for (long i = 0; i < count; i++) {
      channel
          .newCall(method, CallOptions.DEFAULT)
          .start(
              new ClientCall.Listener<>() {
                @Override
                public void onHeaders(Metadata headers) {
                  answered.incrementAndGet();
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                  answered.incrementAndGet();
                }
              },
              new Metadata());
    }
    // Streams beyond the server's limit wait in the client, without an answer.
    long last = 0;
    for (int quiet = 0; quiet < QUIET_POLLS; quiet = answered.get() == last ? quiet + 1 : 0) {
      last = answered.get();
      Session.pause();
    }
  }
}
