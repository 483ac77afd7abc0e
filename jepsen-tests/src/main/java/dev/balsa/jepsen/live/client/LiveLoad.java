package dev.balsa.jepsen.live.client;

import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Runs clients: writers, readers that each use one member, and watchers of all keys. A writer
 * switches to the next member after an error, as etcd's client does.
 */
public final class LiveLoad implements AutoCloseable {
  private static final int PAUSE_AFTER_FAILURE_MILLIS = 20;
  private static final int MAX_PAUSE_MILLIS = 200;

  /** Smaller client numbers belong to watchers. */
  private static final int FIRST_CLIENT = 100;

  private static final int DEADLINE_MILLIS = 2_000;
  private static final int PUTS_PER_TXN = 100;
  private static final String VOLUME = "-".repeat(80);

  private final LiveConnections connections;
  private final Journal journal;
  private final String name;
  private final SplittableRandom seeds;
  private final List<Thread> threads = new ArrayList<>();
  private final List<LiveWatcher> watchers = new ArrayList<>();

  /** Clients hold the read lock during an operation; the write lock makes them pause. */
  private final ReentrantReadWriteLock rest = new ReentrantReadWriteLock(true);

  private volatile boolean stopped;
  private volatile boolean mayCompact = true;

  /** The number of values that {@link #change} has written. */
  private int changes;

  /**
   * Creates a load without clients.
   *
   * @param journal where clients record what they see
   * @param name prefix of all keys and values, so that runs on the same cluster do not interfere
   * @param seeds source of all random choices
   */
  public LiveLoad(
      LiveConnections connections, Journal journal, String name, SplittableRandom seeds) {
    this.connections = connections;
    this.journal = journal;
    this.name = name;
    this.seeds = seeds;
  }

  /** Starts a watcher of all keys from a revision, initially at this member. */
  public void watch(int member, long fromRevision) {
    int client = watchers.size();
    LiveWatcher watcher = new LiveWatcher(client, connections, journal, member, fromRevision);
    watchers.add(watcher);
    watcher.watch();
  }

  /**
   * Starts writers.
   *
   * @param workloads their workloads, assigned in rotation
   * @param pauseMillis pause after each answer
   */
  public void write(int writers, List<LiveWorkload> workloads, int pauseMillis) {
    for (int i = 0; i < writers; i++) {
      start(workloads.get(i % workloads.size())::step, true, pauseMillis);
    }
  }

  /** Starts clients with linearizable reads, each at one member. */
  public void read(int readers, int pauseMillis) {
    for (int i = 0; i < readers; i++) {
      start(
          (session, member, step) -> session.read(member, LiveWorkload.readable(step)),
          false,
          pauseMillis);
    }
  }

  /**
   * Changes permanent keys in order, many at a time, on the caller's thread.
   *
   * @param keys number of keys; after the last one it starts over
   */
  public void change(int member, int first, int count, int keys) {
    Session session = new Session(0, connections, journal, DEADLINE_MILLIS);
    for (int from = first; from < first + count; from += PUTS_PER_TXN) {
      List<Request> puts = new ArrayList<>();
      for (int key = from; key < from + PUTS_PER_TXN; key++) {
        String value = name + "/lasting/" + changes++ + VOLUME;
        puts.add(Request.Put.of("lasting/" + key % keys, value));
      }
      session.ask(member, new Request.Txn(List.of(), puts, List.of()));
    }
  }

  /** A client's repeated operation; null if it failed. */
  private interface Turn {
    RecordedReply take(Session session, int member, LiveWorkload.Step step);
  }

  private void start(Turn turn, boolean moves, int pauseMillis) {
    int client = FIRST_CLIENT + threads.size();
    Session session = new Session(client, connections, journal, DEADLINE_MILLIS);
    SplittableRandom random = seeds.split();
    Thread thread =
        new Thread(() -> work(session, turn, moves, pauseMillis, random), "client-" + client);
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void work(
      Session session, Turn turn, boolean moves, int pauseMillis, SplittableRandom random) {
    int member = session.client();
    int failures = 0;
    for (int i = 0; !stopped; i++) {
      int requested = connections.from(member);
      String unique = name + "/" + session.client() + "/" + i;
      Supplier<RecordedReply> operation =
          () ->
              turn.take(
                  session, requested, new LiveWorkload.Step(name, unique, random, mayCompact));
      boolean answered = atWork(operation) != null;
      failures = answered ? 0 : failures + 1;
      member = answered || !moves ? member : requested + 1;
      pause(answered ? pauseMillis : failures * PAUSE_AFTER_FAILURE_MILLIS);
    }
  }

  private RecordedReply atWork(Supplier<RecordedReply> operation) {
    rest.readLock().lock();
    try {
      return operation.get();
    } finally {
      rest.readLock().unlock();
    }
  }

  /** Makes every client finish its operation and wait until the caller closes the result. */
  public Rest rest() {
    rest.writeLock().lock();
    return rest.writeLock()::unlock;
  }

  /**
   * Sets whether clients may compact old revisions. Returns when no client is compacting that must
   * not.
   */
  public void allowCompactions(boolean allowed) {
    Rest rest = rest();
    mayCompact = allowed;
    rest.end();
  }

  /** A pause of all clients; the thread that started it ends it. */
  public interface Rest {
    void end();
  }

  /** Gives the processor to starting members while requests fail repeatedly. */
  private static void pause(int millis) {
    try {
      Thread.sleep(Math.min(millis, MAX_PAUSE_MILLIS));
    } catch (InterruptedException e) {
      throw new IllegalStateException("clients are never interrupted", e);
    }
  }

  public List<LiveWatcher> watchers() {
    return List.copyOf(watchers);
  }

  /** Stops new operations and waits for the current ones. Watchers continue. */
  public void stop() {
    stopped = true;
    boolean interrupted = false;
    for (Thread thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stop();
    watchers.forEach(LiveWatcher::stop);
  }
}
