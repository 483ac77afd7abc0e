package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.OperationOutcome;
import dev.balsa.jepsen.history.RecordedEvent;
import dev.balsa.jepsen.history.RecordedMessage;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RequestGenerator;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import dev.balsa.jepsen.history.WatchStart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * A correct run of concurrent clients against the {@link Model}, from one seed: each operation is
 * invoked, takes effect at some moment and returns later; some never return and take effect late or
 * not at all. Leases expire by a virtual clock.
 */
final class RandomRun implements RequestGenerator.Knowledge {

  private static final long MILLI = 1_000_000;

  record Shape(
      int clients,
      int operations,
      int keys,
      double unknownRate,
      boolean leasesAndCompaction,
      boolean watched) {

    static Shape random(Random random) {
      return new Shape(
          1 + random.nextInt(12),
          150,
          1 + random.nextInt(12),
          random.nextInt(3) * 0.05,
          random.nextBoolean(),
          random.nextBoolean());
    }
  }

  private record Event(long time, int order, Runnable action) {}

  private final Model etcd = new Model(null, true);
  private final Execution execution = new Execution(etcd);

  private final Map<Long, Long> ttls = new HashMap<>();
  private final Map<Long, Long> deadlines = new HashMap<>();
  private final Random random;
  private final Shape shape;
  private final RequestGenerator requests;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingInt(Event::order));
  private final List<Operation> operations = new ArrayList<>();

  /** What a watcher of all keys receives. */
  private final List<RecordedMessage> messages = new ArrayList<>();

  private long now;
  private int order;
  private int started;
  private long nextLease = 1_000;

  private RandomRun(long seed, Shape shape) {
    this.random = new Random(seed);
    this.shape = shape;
    RequestGenerator.Load load =
        shape.leasesAndCompaction()
            ? new RequestGenerator.Load(38, 24, 6, 24, 6, 2)
            : new RequestGenerator.Load(38, 20, 6, 36, 0, 0);
    this.requests = new RequestGenerator(random, this, load, "v", shape.keys(), 0);
    deliver(RecordedMessage.Kind.CREATED, List.of());
  }

  static RunHistory history(long seed, Shape shape) {
    RandomRun run = new RandomRun(seed, shape);
    run.go();
    return run.history();
  }

  private void in(long millis, Runnable action) {
    events.add(new Event(now + millis * MILLI + random.nextInt(1000), order++, action));
  }

  private void go() {
    for (int client = 0; client < shape.clients(); client++) {
      int number = client;
      in(random.nextInt(1000), () -> invoke(number));
    }
    while (!events.isEmpty()) {
      Event event = events.poll();
      now = event.time();
      event.action().run();
    }
  }

  private void invoke(int client) {
    if (started++ >= shape.operations()) {
      return;
    }
    long invoked = now;
    String member = "m" + (1 + random.nextInt(3));
    Request request = requests.next();
    if (random.nextDouble() < shape.unknownRate()) {
      if (random.nextInt(3) > 0) {
        in(random.nextInt(random.nextInt(10) == 0 ? 100_000 : 1000), () -> execute(request));
      }
      operations.add(
          new Operation(
              client,
              member,
              invoked,
              Operation.NEVER,
              request,
              new OperationOutcome.Unknown("timed out")));
      in(2000, () -> invoke(client));
    } else if (random.nextInt(200) == 0) {
      end(
          client,
          member,
          invoked,
          request,
          new OperationOutcome.Refused("etcdserver: too many requests"));
    } else {
      in(random.nextInt(1000), () -> end(client, member, invoked, request, respond(request)));
    }
  }

  private OperationOutcome respond(Request request) {
    if (request instanceof Request.Range range && range.serializable() && range.revision() == 0) {
      long revision = Math.max(1, etcd.revision() - random.nextInt(3));
      revision = Math.max(revision, etcd.compactRevision());
      List<KeyVersion> all = etcd.range(range.key(), range.end(), revision);
      return new OperationOutcome.Answered(ReplyFacts.cut(range, revision, all));
    }
    return execute(request);
  }

  private OperationOutcome execute(Request request) {
    if (request instanceof Request.KeepAlive keepAlive) {
      long ttl = ttl(keepAlive.id());
      if (ttl > 0) {
        live(keepAlive.id(), ttl);
      }
      return new OperationOutcome.Answered(new RecordedReply.KeepAlive(etcd.revision(), ttl));
    }
    if (request instanceof Request.TimeToLive requested) {
      long ttl = ttl(requested.id());
      long left = ttl == 0 ? -1 : (deadlines.get(requested.id()) - now) / 1000 / MILLI;
      return new OperationOutcome.Answered(
          new RecordedReply.TimeToLive(etcd.revision(), left, ttl, List.of()));
    }
    long before = etcd.revision();
    OperationOutcome outcome =
        execution.execute(request, new RecordedReply.Grant(0, nextLease++, 0));
    if (etcd.revision() > before) {
      deliver(
          RecordedMessage.Kind.EVENTS,
          execution.changed.stream().map(key -> change(key, etcd.revision())).toList());
    }
    if (!(outcome instanceof OperationOutcome.Answered answered)) {
      return outcome;
    }
    if (answered.reply() instanceof RecordedReply.Grant grant) {
      live(grant.id(), grant.ttlSeconds());
    }
    return new OperationOutcome.Answered(ReplyFacts.canonical(request, answered.reply()));
  }

  private void deliver(RecordedMessage.Kind kind, List<RecordedEvent> events) {
    messages.add(new RecordedMessage(0, now + 1, kind, etcd.revision(), 0, "", false, events));
  }

  private RecordedEvent change(String key, long revision) {
    KeyVersion kv = etcd.at(key, revision);
    KeyVersion prev = etcd.at(key, revision - 1);
    return kv == null ? RecordedEvent.delete(key, revision, prev) : RecordedEvent.put(kv, prev);
  }

  /** 0 if the lease does not exist. */
  private long ttl(long lease) {
    return etcd.hasLease(lease) ? ttls.get(lease) : 0;
  }

  private void live(long lease, long ttlSeconds) {
    ttls.put(lease, ttlSeconds);
    deadlines.put(lease, now + ttlSeconds * 1000 * MILLI);
    in(ttlSeconds * 1000 + 1 + random.nextInt(500), () -> expire(lease));
  }

  private void expire(long lease) {
    if (etcd.hasLease(lease) && deadlines.get(lease) < now) {
      execute(new Request.Revoke(lease));
    }
  }

  private void end(
      int client, String member, long invoked, Request request, OperationOutcome outcome) {
    long executed = now;
    in(
        random.nextInt(500),
        () -> {
          operations.add(
              new Operation(client, member, invoked, Math.max(now, executed), request, outcome));
          in(1 + random.nextInt(300), () -> invoke(client));
        });
  }

  @Override
  public long revision() {
    return etcd.revision();
  }

  @Override
  public List<Long> leases() {
    return List.copyOf(etcd.leases());
  }

  @Override
  public KeyVersion newest(String key) {
    return etcd.at(key, etcd.revision());
  }

  private RunHistory history() {
    operations.sort(Comparator.comparingLong(Operation::invoked));
    List<StateReading> finals = new ArrayList<>();
    List<KeyVersion> kvs = etcd.range("", "\0", etcd.revision());
    for (int member = 1; member <= 3; member++) {
      finals.add(
          new StateReading(
              "m" + member,
              now + 1,
              etcd.revision(),
              etcd.compactRevision(),
              kvs.hashCode() | 1L << 40,
              kvs,
              leases()));
    }
    WatchStart watch =
        new WatchStart(0, 1000, "m1", 0, "\0", "\0", 2, true, false, false, false, -1);
    return new RunHistory(
        null,
        operations,
        shape.watched() ? List.of(watch) : List.of(),
        shape.watched() ? messages : List.of(),
        List.copyOf(finals),
        List.of());
  }
}
