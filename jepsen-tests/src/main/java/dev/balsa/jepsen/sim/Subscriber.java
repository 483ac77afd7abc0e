package dev.balsa.jepsen.sim;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchProgressRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.jepsen.history.RequestGenerator;
import dev.balsa.jepsen.history.WatchLog;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * A client that watches some keys, switches between members, and always resumes after the last
 * revision that it received. Sometimes it reads slowly, so that the server has to wait.
 */
final class Subscriber {

  private static final long MILLI = 1_000_000L;

  private final SimWorld world;
  private final int number;
  private final SimRandom random;

  /** The watch request, each time with another start revision. */
  private final WatchCreateRequest.Builder createRequest =
      WatchCreateRequest.newBuilder().setProgressNotify(true);

  /** Maximum number of messages in flight to the client. */
  private final int window;

  private int place;

  /** The current stream; null if there is none. */
  private Stream stream;

  /** The client has received everything up to this revision; 0 for nothing yet. */
  private long deliveredRevision;

  /** Number of the watch that ended last, if the next one resumes it; else -1. */
  private int resumes = -1;

  Subscriber(SimWorld world, int number, long seed) {
    this.world = world;
    this.number = number;
    this.random = SimRandom.of(seed, "subscriber " + number);
    this.window = (int) random.logBetween(1, 64);
    if (number % 2 == 0) {
      createRequest
          .setKey(ByteString.copyFromUtf8("\0"))
          .setRangeEnd(createRequest.getKey())
          .setPrevKv(true);
      return;
    }
    createRequest.setKey(
        ByteString.copyFromUtf8(RequestGenerator.key(random, world.settings.keys)));
    createRequest.setRangeEnd(ByteString.copyFromUtf8(random.nextBoolean() ? "l" : ""));
    createRequest.setPrevKv(random.nextBoolean());
    if (random.oneIn(4)) {
      createRequest.addFilters(
          random.nextBoolean()
              ? WatchCreateRequest.FilterType.NOPUT
              : WatchCreateRequest.FilterType.NODELETE);
    }
  }

  void start() {
    connectLater();
  }

  /** Whether the client has received everything up to this revision, or does not have to. */
  boolean knows(long revision) {
    return deliveredRevision >= revision;
  }

  /** Requests a progress notification, so that {@link #knows} can become true. */
  void requestProgress() {
    if (stream != null && stream.open) {
      stream.sendRequest(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  private void connectLater() {
    world.schedule.after(random.logBetween(1, 1_000) * MILLI, this::connect);
  }

  private void connect() {
    world.trace.event(Kind.WATCH, place);
    place = random.nextInt(world.machines.size());
    Machine machine = world.machine(place);
    if (!machine.serves()) {
      connectLater();
      return;
    }
    createRequest.setStartRevision(deliveredRevision == 0 ? 0 : deliveredRevision + 1);
    WatchCreateRequest create = createRequest.build();
    WatchLog log = world.recorder.watch(1_000 + number, "m" + (place + 1), create, resumes);
    Stream opened = new Stream(machine, log, create.getStartRevision() == 0);
    stream = opened;
    opened.begin(create);
    if (random.oneIn(3)) {
      long stay = random.logBetween(10, 8_000) * MILLI;
      world.schedule.after(stay, () -> opened.leave("the client goes elsewhere"));
    }
  }

  /** Handles the end of a process and its streams. */
  @SuppressWarnings("ReferenceEquality")
  void connectionLost(Machine machine) {
    Stream broken = stream;
    if (broken != null && broken.machine == machine) {
      world.schedule.after(random.between(1, 100) * MILLI, () -> broken.leave("connection lost"));
    }
  }

  private final class Stream implements MemberServices.Caller<WatchResponse> {
    private final Machine machine;
    private final WatchLog log;

    /** Whether it starts at the store's revision when the watch is created. */
    private final boolean fromNowOn;

    /** Receives the client's messages at the member. */
    private ServerCall.Listener<InputStream> member;

    private long lastArrivalNanos;
    private int inFlight;
    private boolean open = true;

    Stream(Machine machine, WatchLog log, boolean fromNowOn) {
      this.machine = machine;
      this.log = log;
      this.fromNowOn = fromNowOn;
    }

    /** Starts the call at the member, after the network latency. */
    private void begin(WatchCreateRequest create) {
      Runnable start =
          () -> {
            if (open) {
              member = machine.counter().call(WatchGrpc.getWatchMethod(), this);
              member.onMessage(
                  WatchGrpc.getWatchMethod()
                      .streamRequest(WatchRequest.newBuilder().setCreateRequest(create).build()));
            }
          };
      machine.after(
          world.settings.latencyNanos,
          Kind.WATCH,
          () -> machine.counter().loggedIn(start, this::ended));
    }

    /** Sends a message to the member, which arrives later and only if the call itself did. */
    private void sendToMember(Consumer<ServerCall.Listener<InputStream>> what) {
      machine.after(
          world.settings.latencyNanos,
          Kind.WATCH,
          () -> {
            if (member != null) {
              what.accept(member);
            }
          });
    }

    private void sendRequest(WatchRequest request) {
      sendToMember(ear -> ear.onMessage(WatchGrpc.getWatchMethod().streamRequest(request)));
    }

    @Override
    public boolean isReady() {
      return inFlight < window;
    }

    @Override
    public void onResponse(WatchResponse message) {
      inFlight++;
      arrives(() -> arrived(message));
    }

    @Override
    public void ended(Status status) {
      arrives(() -> leave("the member ended it: " + status));
    }

    /** Schedules the arrival of a member's message; messages arrive in order. */
    private void arrives(Runnable arrival) {
      long latencyNanos =
          world.settings.latencyNanos + random.between(0, world.settings.jitterNanos);
      lastArrivalNanos = Math.max(lastArrivalNanos + 1, world.schedule.nowNanos() + latencyNanos);
      world.schedule.at(lastArrivalNanos, arrival);
    }

    private void arrived(WatchResponse message) {
      if (!open) {
        return;
      }
      world.trace.event(Kind.WATCH, place);
      world.trace.mix(message.getHeader().getRevision() * 31 + message.getEventsCount());
      if (world.trace.isOn()) {
        String onResponse = message.toString().replaceAll("\\s+", " ");
        world.trace.line(Kind.WATCH, place, "w" + log.number() + " is told " + onResponse);
      }
      inFlight--;
      if (inFlight == window - 1) {
        sendToMember(ServerCall.Listener::onReady);
      }
      world.injectionPoints.messages(this, message).forEach(this::learn);
    }

    private void learn(WatchResponse message) {
      if (message.getCancelReason().endsWith("invalid auth token")) {
        sendToMember(listener -> machine.counter().forgetToken());
        leave("the member has forgotten the token");
        return;
      }
      log.onResponse(message);
      if (message.getCanceled()) {
        deliveredRevision = Math.max(deliveredRevision, message.getCompactRevision() - 1);
        resumes = -1;
        close();
      } else if (message.getEventsCount() > 0) {
        long last = message.getEvents(message.getEventsCount() - 1).getKv().getModRevision();
        deliveredRevision = Math.max(deliveredRevision, last);
      } else if (!message.getCreated() || fromNowOn) {
        deliveredRevision = Math.max(deliveredRevision, message.getHeader().getRevision());
      }
    }

    private void leave(String reason) {
      if (open) {
        log.ended(reason);
        resumes = deliveredRevision == 0 ? -1 : log.number();
        close();
      }
    }

    private void close() {
      open = false;
      sendToMember(ServerCall.Listener::onCancel);
      connectLater();
    }
  }
}
