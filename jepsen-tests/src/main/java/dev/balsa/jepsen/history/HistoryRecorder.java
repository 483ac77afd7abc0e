package dev.balsa.jepsen.history;

import dev.balsa.api.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Records the operations and watches of clients. Thread-safe; an operation costs two timestamps and
 * one append.
 *
 * <p>A timestamp is the clock's time, or the last timestamp plus one if the clock has not advanced.
 * So all timestamps are different and reflect the real order of events, and intervals are exact
 * even in a simulator whose clock stands still during an event.
 *
 * <pre>
 * HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);
 * HistoryRecorder.Call call = recorder.invoke(client, "m1", Request.Put.of("a", "1"));   // before it is sent
 * call.answered(new RecordedReply.Put(revision, null));       // or refused(text), or unknown(reason)
 * RunHistory history = recorder.history();                    // calls in progress have an unknown outcome
 * </pre>
 */
public final class HistoryRecorder {

  public static final int DEFAULT_MAX_RECORDS = 5_000_000;

  private final LongSupplier nanoClock;
  private final int maxRecords;
  private final AtomicLong lastStamp = new AtomicLong(Long.MIN_VALUE);
  private final AtomicInteger records = new AtomicInteger();
  private final AtomicInteger nextWatch = new AtomicInteger();
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private final Queue<WatchLog> watches = new ConcurrentLinkedQueue<>();
  private final Queue<StateReading> finals = new ConcurrentLinkedQueue<>();
  private final Queue<Note> notes = new ConcurrentLinkedQueue<>();
  private volatile StateReading initial;

  /** Creates a recorder with this clock and the {@link #DEFAULT_MAX_RECORDS default limit}. */
  public HistoryRecorder(LongSupplier nanoClock) {
    this(nanoClock, DEFAULT_MAX_RECORDS);
  }

  public HistoryRecorder(LongSupplier nanoClock, int maxRecords) {
    this.nanoClock = nanoClock;
    this.maxRecords = maxRecords;
  }

  /** The current time on the clock of the history; every call returns a later one. */
  public long stamp() {
    long now = nanoClock.getAsLong();
    return lastStamp.updateAndGet(last -> Math.max(now, last + 1));
  }

  void count() {
    if (records.incrementAndGet() > maxRecords) {
      throw new IllegalStateException("the history is full: " + maxRecords + " records");
    }
  }

  /**
   * Records that a client is about to send a request. Throws IllegalStateException if the recorder
   * is full.
   */
  public Call invoke(int client, String member, Request request) {
    count();
    Call call = new Call(client, member, stamp(), request);
    calls.add(call);
    return call;
  }

  /**
   * Records that a client is about to create a watch.
   *
   * @param resumes number of the watch that this one resumes; -1 for none
   */
  public WatchLog watch(int client, String member, WatchCreateRequest wanted, int resumes) {
    count();
    WatchStart start =
        new WatchStart(
            nextWatch.getAndIncrement(),
            client,
            member,
            stamp(),
            ApiResponseConverter.octets(wanted.getKey()),
            ApiResponseConverter.octets(wanted.getRangeEnd()),
            wanted.getStartRevision(),
            wanted.getPrevKv(),
            wanted.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
            wanted.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
            wanted.getFragment(),
            resumes);
    WatchLog log = new WatchLog(this, start);
    watches.add(log);
    return log;
  }

  /** Records the state before the first operation. */
  public void initialState(StateReading reading) {
    initial = reading;
  }

  /** Records a member's state after the cluster came to rest. */
  public void finalState(StateReading reading) {
    count();
    finals.add(reading);
  }

  /** Adds a note for readers, such as the start or end of a fault. */
  public void note(String text) {
    count();
    notes.add(new Note(stamp(), text));
  }

  public RunHistory history() {
    List<Operation> operations = new ArrayList<>();
    calls.forEach(call -> operations.add(call.operation()));
    operations.sort(Comparator.comparingLong(Operation::invoked));
    List<WatchStart> starts = new ArrayList<>();
    List<RecordedMessage> messages = new ArrayList<>();
    for (WatchLog log : watches) {
      starts.add(log.start());
      messages.addAll(log.messages());
    }
    starts.sort(Comparator.comparingLong(WatchStart::requested));
    messages.sort(Comparator.comparingLong(RecordedMessage::time));
    List<Note> remarks = new ArrayList<>(notes);
    remarks.sort(Comparator.comparingLong(Note::time));
    return new RunHistory(initial, operations, starts, messages, List.copyOf(finals), remarks);
  }

  /**
   * An operation in progress. One thread invokes it, and one thread, possibly another, completes
   * it.
   */
  public final class Call {
    private final int client;
    private final String member;
    private final long invoked;
    private final Request request;
    private volatile Operation ended;

    private Call(int client, String member, long invoked, Request request) {
      this.client = client;
      this.member = member;
      this.invoked = invoked;
      this.request = request;
    }

    public void answered(RecordedReply reply) {
      end(stamp(), new OperationOutcome.Answered(reply));
    }

    /** Records a refusal; only if it is certain, see {@link Refusals#isCertain}. */
    public void refused(String error) {
      end(stamp(), new OperationOutcome.Refused(error));
    }

    /** Records that it is unknown whether the operation takes effect. */
    public void unknown(String reason) {
      end(Operation.NEVER, new OperationOutcome.Unknown(reason));
    }

    /**
     * Records an error, whose text determines whether the operation was refused or has an unknown
     * outcome.
     */
    public void failed(String error) {
      if (Refusals.isCertain(error)) {
        refused(error);
      } else {
        unknown(error);
      }
    }

    private void end(long returned, OperationOutcome outcome) {
      ended = new Operation(client, member, invoked, returned, request, outcome);
    }

    Operation operation() {
      Operation result = ended;
      return result != null
          ? result
          : new Operation(
              client,
              member,
              invoked,
              Operation.NEVER,
              request,
              new OperationOutcome.Unknown("did not return"));
    }
  }
}
