package dev.balsa.jepsen.sim;

import dev.balsa.api.WriteId;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RequestGenerator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client that sends one request after the other, to the same member as long as that answers. It
 * runs on a separate machine, so requests and answers have a latency. When the member's process
 * ends, the client notices a little later, and the outcome of its request is unknown.
 */
final class Client implements RequestGenerator.Knowledge {

  private static final long MILLI = 1_000_000L;

  /**
   * The client's timeout; afterwards it switches to another member, while the server may still
   * execute the request.
   */
  private static final long TIMEOUT_NANOS = 12_000 * MILLI;

  /** Counts requests that took a voter as long as an election. */
  static final String SLOW_AT_VOTERS = "requests slow at voters";

  private final class Call implements SimAnswer {
    final Request request;
    final HistoryRecorder.Call record;
    final long knownBefore = world.ledger.newestKnown();
    final int place;
    final long sentNanos = world.schedule.nowNanos();
    final boolean hadLeader = world.counts.containsKey(Invariants.LED_TERMS);

    /** Also noted now, because an observer that has just restarted does not know its role yet. */
    final boolean sentToVoter;

    boolean done;

    Call(Request request, int place) {
      this.sentToVoter = world.managed == null && !world.machine(place).observes();
      this.request = request;
      this.place = place;
      this.record = world.recorder.invoke(number, "m" + (place + 1), request);
    }

    @Override
    public void reply(RecordedReply reply) {
      if (request instanceof Request.KeepAlive renewal) {
        world.invariants.mayRenew(renewal.id()); // its time counts from the answer
      } else if (reply instanceof RecordedReply.Grant grant) {
        world.invariants.mayRenew(grant.id()); // an earlier lease with this ID may just have ended
      }
      back(() -> answered(this, reply));
    }

    @Override
    public void failed(String error) {
      back(() -> refused(this, error));
    }

    /** Delivers the answer, which arrives even if the server's process ends in the meantime. */
    private void back(Runnable arrival) {
      world.schedule.forClient(wayNanos(), () -> ended(this, arrival));
    }
  }

  private final SimWorld world;
  private final int number;
  private final SimRandom choices;
  private final SimRandom times;
  private final SimRandom repetitions;
  private final RequestGenerator generator;

  /** The leases that the client believes it holds. */
  private final List<Long> leases = new ArrayList<>();

  /** The last versions that it saw. Only accessed by key, so the hash order does not matter. */
  private final Map<String, KeyVersion> seen = new HashMap<>();

  private int place;
  private Call call;
  private WriteId lastId;
  private boolean stopped;

  Client(SimWorld world, int number, long seed) {
    this.world = world;
    this.number = number;
    this.choices = SimRandom.of(seed, "client " + number + " choices");
    this.times = SimRandom.of(seed, "client " + number + " times");
    this.repetitions = SimRandom.of(seed, "client " + number + " repetitions");
    this.generator =
        new RequestGenerator(
            SimRandom.of(seed, "client " + number + " wishes"),
            this,
            world.settings.load,
            number + "-",
            world.settings.keys,
            world.settings.valueBytes);
    moveOn();
  }

  private void moveOn() {
    place = choices.nextInt(world.machines.size());
  }

  void start() {
    think();
  }

  void stop() {
    stopped = true;
  }

  boolean isIdle() {
    return call == null;
  }

  private void think() {
    long mean = world.settings.thinkMillis * MILLI;
    world.schedule.forClient(times.between(0, 2 * mean), this::sendNext);
  }

  private void sendNext() {
    if (stopped || call != null) {
      return;
    }
    world.trace.event(Kind.CLIENT, place);
    Machine machine = world.machine(place);
    if (!machine.serves()) {
      moveOn();
      think();
      return;
    }
    Call asked = new Call(generator.next(), place);
    call = asked;
    note(asked, "asks");
    world.schedule.forClient(
        world.settings.timeoutNanos(TIMEOUT_NANOS), () -> giveUp(asked, "gave up"));
    machine.after(wayNanos(), Kind.CLIENT, () -> serve(machine, asked));
  }

  private void serve(Machine machine, Call asked) {
    if (asked.request instanceof Request.KeepAlive renewal) {
      world.invariants.mayRenew(renewal.id());
    }
    // The check of the audit log looks for a write at the member that was asked first.
    boolean repeats =
        repetitions.oneIn(4)
            && !world.settings.has(SimFeature.AUDIT)
            && RepeatedWrite.fits(asked.request);
    Optional<WriteId> ticket = repeats ? machine.api().cluster().ticket() : Optional.empty();
    if (ticket.isPresent()) {
      lastId = nextId(ticket.get());
      new RepeatedWrite(world, asked.request, lastId, asked)
          .start(machine, repetitions, () -> stopped);
    } else {
      machine.counter().serve(asked.request, asked);
    }
  }

  /** Uses the last slot again or a new one. */
  private WriteId nextId(WriteId ticket) {
    return lastId == null || lastId.epoch() != ticket.epoch() || repetitions.oneIn(2)
        ? ticket
        : new WriteId(lastId.epoch(), lastId.position(), lastId.slot(), lastId.sequence() + 1);
  }

  private void note(Call asked, String what) {
    if (world.trace.isOn()) {
      world.trace.line(Kind.CLIENT, asked.place, "c" + number + " " + what + ": " + asked.request);
    }
  }

  private long wayNanos() {
    return world.settings.latencyNanos + times.between(0, world.settings.jitterNanos);
  }

  private void ended(Call asked, Runnable arrival) {
    if (asked.done) {
      return;
    }
    world.trace.event(Kind.CLIENT, asked.place);
    asked.done = true;
    long nanos = world.schedule.nowNanos() - asked.sentNanos;
    if (asked.hadLeader
        && asked.sentToVoter
        && nanos > world.settings.electionNanos()
        && !world.machine(asked.place).observes()) {
      world.count(SLOW_AT_VOTERS);
    }
    call = null;
    arrival.run();
    think();
  }

  private void answered(Call asked, RecordedReply reply) {
    asked.record.answered(reply);
    learn(asked.request, reply);
    world.trace.mix(reply.revision());
    if (world.trace.isOn()) {
      note(asked, "is told " + reply + " for");
    }
    world.ledger.check(asked.request, reply, asked.knownBefore);
  }

  private void learn(Request request, RecordedReply reply) {
    switch (reply) {
      case RecordedReply.Grant grant -> leases.add(grant.id());
      case RecordedReply.Range range -> range.kvs().forEach(kv -> seen.put(kv.key(), kv));
      case RecordedReply.KeepAlive(_, long ttlSeconds) when ttlSeconds == 0 ->
          leases.remove(((Request.KeepAlive) request).id());
      case RecordedReply.Revoke _ -> leases.remove(((Request.Revoke) request).id());
      case RecordedReply.KeepAlive _,
          RecordedReply.Put _,
          RecordedReply.Delete _,
          RecordedReply.Txn _,
          RecordedReply.Compact _,
          RecordedReply.TimeToLive _ -> {}
    }
  }

  @Override
  public long revision() {
    return world.ledger.newestKnown();
  }

  @Override
  public List<Long> leases() {
    return leases;
  }

  @Override
  public KeyVersion newest(String key) {
    return seen.get(key);
  }

  private void refused(Call asked, String error) {
    if (error.startsWith("internal error: ") || error.startsWith("mvcc: ")) {
      throw new BrokenPromiseException(
          BrokenPromiseException.Promise.CRASH, "answer", asked.request + ": " + error);
    }
    SlowRun.checkRefusal(world, asked.request, error);
    asked.record.failed(error);
    if (error.equals(Refusals.LEASE_NOT_FOUND)) {
      leases.clear();
    }
    world.trace.mix(error.length());
    note(asked, "is refused with " + error);
    world.count("requests refused or lost");
    moveOn();
  }

  private void giveUp(Call asked, String how) {
    ended(
        asked,
        () -> {
          SlowRun.checkRefusal(world, asked.request, how);
          asked.record.unknown(how);
          note(asked, how);
          world.count("requests refused or lost");
          moveOn();
        });
  }

  /** Handles the end of a process: fails the pending request to it. */
  void connectionLost(Machine machine) {
    Call asked = call;
    if (asked != null && asked.place == machine.place) {
      world.schedule.forClient(
          times.between(1, 100) * MILLI, () -> giveUp(asked, "lost its connection"));
    }
  }
}
