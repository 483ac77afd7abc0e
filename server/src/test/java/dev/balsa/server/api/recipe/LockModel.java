package dev.balsa.server.api.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.server.api.recipe.QueueAcquisition.Place;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One state of three calls for one lock: A and B with lease 1, and C with lease 2. The calls run
 * the server's code. A client may cancel each, A and B may lose their members, a holder may unlock,
 * and another request may write the key of lease 1 once. Lease 1 may also withdraw once, at any
 * time.
 */
final class LockModel implements AutoCloseable {

  static final String WRITE = "a request writes the key";
  static final String UNLOCK = "lease 1 withdraws by Unlock";
  static final String RESIGN = "lease 1 withdraws by Resign";
  static final String DELETE = "lease 1 withdraws by a delete";

  /** Deletes the key of lease 1 as a part of a range. */
  static final TxnRequest RANGE_DELETE =
      TxnRequest.newBuilder()
          .addSuccess(
              RequestOp.newBuilder()
                  .setRequestDeleteRange(
                      DeleteRangeRequest.newBuilder().setKey(nameOf(0)).setRangeEnd(nameOf(2))))
          .build();

  /** What clients see: the phase of each call by its name, and the leases in the queue. */
  record Visible(Map<String, Phase> calls, List<Long> queue) {}

  enum Phase {
    NEW,
    OPEN,
    CANCELLED,
    FAILED,
    HOLDS,
    UNLOCKED
  }

  /** A key in the queue; it is shared once a second request has written it. */
  private record Key(long lease, long created, long modified) {
    boolean isShared() {
      return modified != created;
    }
  }

  private final SteppedReplica replica = new SteppedReplica();
  private final List<Call> calls;
  private final List<String> faults = new ArrayList<>();

  /** The create revisions of keys that may stay without a call or a grant. */
  private final Set<Long> excused = new HashSet<>();

  /** The create revisions of keys that a call has created after its withdrawal. */
  private final Set<Long> revived = new HashSet<>();

  private boolean hasWithdrawn;
  private boolean written;
  private List<Key> lastQueue;
  private long queueRevision = -1;

  /**
   * @param campaigns whether the calls are those of an election, which always write their value
   * @param oneMember whether A and B share a member's memory of its grants
   */
  LockModel(boolean campaigns, boolean oneMember) {
    GrantedKeys ofA = new GrantedKeys();
    calls =
        List.of(
            new Call("A", 1, campaigns, ofA),
            new Call("B", 1, campaigns, oneMember ? ofA : new GrantedKeys()),
            new Call("C", 2, campaigns, new GrantedKeys()));
    for (long lease = 1; lease <= 2; lease++) {
      replica.apply(
          CommandKind.LEASE_GRANT,
          LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build().toByteArray());
    }
  }

  /** What can happen next, by its name. */
  Map<String, Runnable> events() {
    Map<String, Runnable> events = new LinkedHashMap<>();
    calls.forEach(call -> call.addEvents(events));
    if (!written && keyOf(1).isPresent()) {
      events.put(WRITE, this::write);
    }
    if (!hasWithdrawn
        && calls.stream().anyMatch(call -> call.lease == 1 && call.entered && call.waits())) {
      events.put(UNLOCK, () -> withdraw(CommandKind.DELETE_RANGE, deletion(1)));
      events.put(DELETE, () -> withdraw(CommandKind.TXN, RANGE_DELETE.toByteArray()));
      keyOf(1)
          .map(key -> QueueRequests.resignation(nameOf(1), key.created()).toByteArray())
          .ifPresent(request -> events.put(RESIGN, () -> withdraw(CommandKind.TXN, request)));
    }
    return events;
  }

  void run(String event) {
    events().get(event).run();
    do {
      replica.deliverEvents();
    } while (calls.stream().anyMatch(Call::takeEagerStep));
  }

  /** Runs an event, and then all steps of the servers. */
  void runAndSettle(String event) {
    run(event);
    for (Call call : calls) {
      if (!call.lost && !call.member.pending.isEmpty()) {
        runAndSettle(call.name + " " + call.member.pending.get(0).name());
      }
    }
  }

  Visible visible() {
    Map<String, Phase> phases = new LinkedHashMap<>();
    calls.stream()
        .filter(call -> call.phase != Phase.NEW)
        .forEach(call -> phases.put(call.name, call.phase));
    return new Visible(phases, queue().stream().map(Key::lease).toList());
  }

  private void write() {
    written = true;
    replica.apply(
        CommandKind.PUT,
        PutRequest.newBuilder().setKey(nameOf(1)).setLease(1).build().toByteArray());
  }

  private void unlock(long lease) {
    replica.apply(CommandKind.DELETE_RANGE, deletion(lease));
    released(lease);
  }

  private void withdraw(CommandKind kind, byte[] request) {
    hasWithdrawn = true;
    replica.apply(kind, request);
    released(1);
  }

  private static byte[] deletion(long lease) {
    return DeleteRangeRequest.newBuilder().setKey(nameOf(lease)).build().toByteArray();
  }

  private void released(long lease) {
    for (Call call : calls) {
      call.withdrawn |= call.lease == lease && call.entered;
      if (call.lease == lease && call.phase == Phase.HOLDS) {
        call.phase = Phase.UNLOCKED;
      }
    }
  }

  /** The promises that this state breaks. */
  List<String> faults() {
    List<String> all = new ArrayList<>(faults);
    List<Key> queue = queue();
    for (Call call : calls) {
      if (call.phase == Phase.HOLDS
          && (queue.isEmpty()
              || queue.get(0).lease() != call.lease
              || queue.get(0).created() != call.grantedPlace)) {
        all.add(call.name + " holds the lock without the first key");
      }
    }
    if (calls.stream().allMatch(call -> call.lost || call.member.pending.isEmpty())) {
      orphans().stream()
          .filter(key -> !excused.contains(key.created()))
          .forEach(key -> all.add(key + " has neither a call nor a grant"));
      calls.stream()
          .filter(call -> call.waits() && (queue.isEmpty() || queue.get(0).lease() == call.lease))
          .forEach(call -> all.add(call.name + " waits for nothing"));
      queue.stream()
          .filter(key -> revived.contains(key.created()) && !excused.contains(key.created()))
          .forEach(key -> all.add(key + " is back after its withdrawal"));
    }
    if (calls.stream().noneMatch(call -> call.phase == Phase.OPEN)
        && !calls.get(0).member.deleteMonitor().isIdle()) {
      all.add("a subscription has outlived its call");
    }
    return all;
  }

  private List<Key> orphans() {
    return queue().stream()
        .filter(
            key ->
                calls.stream()
                    .noneMatch(
                        call ->
                            call.lease == key.lease()
                                && (call.waits() || call.phase == Phase.HOLDS)))
        .toList();
  }

  boolean hasOrphan() {
    return !orphans().isEmpty();
  }

  /** Everything that a call can find out about the others. */
  String stored() {
    return queue().toString();
  }

  /** States with equal results have the same futures: a call's state follows from what it saw. */
  String fingerprint() {
    StringBuilder all = new StringBuilder(stored());
    all.append(written).append(queue().stream().map(k -> excused.contains(k.created())).toList());
    all.append(hasWithdrawn).append(revived);
    calls.forEach(call -> all.append('|').append(call.fingerprint()));
    return all.toString();
  }

  private List<Key> queue() {
    if (replica.view().revision() != queueRevision) {
      queueRevision = replica.view().revision();
      lastQueue = readQueue();
    }
    return lastQueue;
  }

  private List<Key> readQueue() {
    return replica
        .view()
        .range(Op.Range.of(KeyRange.prefix("l/".getBytes(UTF_8)), 0))
        .kvs()
        .stream()
        .map((KeyValue kv) -> new Key(kv.lease(), kv.createRevision(), kv.modRevision()))
        .sorted(Comparator.comparingLong(Key::created))
        .toList();
  }

  private Optional<Key> keyOf(long lease) {
    return queue().stream().filter(key -> key.lease() == lease).findAny();
  }

  static ByteString nameOf(long lease) {
    return ByteString.copyFromUtf8("l/" + lease);
  }

  @Override
  public void close() {
    replica.close();
  }

  private final class Call {
    final String name;
    final long lease;
    final boolean campaigns;
    final SteppedReplica.Access member = replica.new Access(this::asked);
    final QueueAcquisition acquisition;
    final StringBuilder seen = new StringBuilder();
    Phase phase = Phase.NEW;
    boolean lost;
    boolean entered;
    boolean withdrawn;
    boolean repeated;
    long lastPlace;
    long grantedPlace;

    Call(String name, long lease, boolean campaigns, GrantedKeys granted) {
      this.name = name;
      this.lease = lease;
      this.campaigns = campaigns;
      acquisition =
          new QueueAcquisition(
              member.calls(), new CleanUpRetries(), granted, ByteString.copyFromUtf8("l"));
    }

    boolean waits() {
      return phase == Phase.OPEN && !lost;
    }

    String fingerprint() {
      if (phase == Phase.NEW || phase == Phase.HOLDS) {
        return phase.toString();
      }
      boolean isOver = lost || (phase != Phase.OPEN && member.pending.isEmpty());
      return isOver ? "over" : phase + " " + repeated + withdrawn + member.pending.size() + seen;
    }

    /** What the call asks for next shows what it has made of its last result. */
    private void asked(String step) {
      seen.append(step).append(keyOf(lease).map(Key::created).orElse(0L));
    }

    void addEvents(Map<String, Runnable> events) {
      if (phase == Phase.HOLDS) {
        events.put("lease " + lease + " unlocks", () -> unlock(lease));
      } else if (phase == Phase.NEW && !(name.equals("B") && calls.get(0).phase == Phase.NEW)) {
        events.put(name + " calls", this::start);
      }
      if (lost) {
        return;
      }
      if (phase == Phase.OPEN) {
        events.put(name + " is cancelled", this::cancel);
      }
      if (lease == 1 && (phase == Phase.OPEN || !member.pending.isEmpty())) {
        events.put(name + " loses its member", this::lose);
      }
      for (SteppedReplica.Step step : member.pending) {
        String event = name + " " + step.name();
        events.put(events.containsKey(event) ? event + " again" : event, () -> take(step));
      }
    }

    /**
     * Takes a step whose moment makes no difference, which spares many states: one of C, which has
     * its key to itself, or the read of a call that has ended.
     */
    boolean takeEagerStep() {
      Optional<SteppedReplica.Step> next =
          member.pending.stream()
              .filter(step -> lease == 2 || (phase != Phase.OPEN && step.name().equals("reads")))
              .findFirst();
      next.ifPresent(this::take);
      return next.isPresent();
    }

    private void start() {
      phase = Phase.OPEN;
      var unused =
          acquisition
              .enter(lease, () -> ByteString.EMPTY, /* keepsValue= */ !campaigns)
              .thenCompose(acquisition::whenFirst)
              .thenCompose(place -> acquisition.verifyExists(place, EtcdError.SESSION_EXPIRED))
              .whenComplete(this::ended);
    }

    private void ended(Place place, Throwable failure) {
      if (!waits()) {
        return;
      } else if (failure == null) {
        phase = Phase.HOLDS;
        grantedPlace = place.createRevision();
        acquisition.granted();
        if (revived.contains(grantedPlace)) {
          faults.add(name + " is granted the lock after its withdrawal");
        }
        return;
      }
      phase = Phase.FAILED;
      acquisition.leave();
      // As in etcd, the call that has created a key fails if another one gives it up.
      if (!withdrawn && (repeated || keyOf(lease).isPresent())) {
        faults.add(name + " has failed: " + failure);
      }
    }

    private void cancel() {
      phase = Phase.CANCELLED;
      seen.append("cancelled");
      acquisition.leave();
    }

    /** The key stays, because the client may repeat its call. No release does better. */
    private void lose() {
      lost = true;
      excused.add(lastPlace);
    }

    private void take(SteppedReplica.Step step) {
      member.pending.remove(step);
      Optional<Key> before = keyOf(lease);
      seen.append(step.name().charAt(0));
      repeated |= step.name().equals("writes") && before.isPresent();
      step.effect().run();
      Optional<Key> after = keyOf(lease);
      if (step.name().equals("writes")) {
        // A write whose condition has failed may have met the key of another call.
        if (!entered || !after.equals(before)) {
          lastPlace = after.map(Key::created).orElse(0L);
        }
        seen.append(after);
        entered = true;
        if (withdrawn && before.isEmpty() && after.isPresent()) {
          revived.add(lastPlace);
        }
      } else if (step.isDelete()
          && member.pending.stream().noneMatch(SteppedReplica.Step::isDelete)) {
        after.filter(key -> key.created() == lastPlace).ifPresent(this::spared);
      }
    }

    /** Only a key that another call may have been granted outlasts the delete. */
    private void spared(Key key) {
      boolean isHeld = calls.stream().anyMatch(call -> call.grantedPlace == key.created());
      if (isHeld || (key.isShared() && queue().get(0).equals(key))) {
        excused.add(key.created());
      } else {
        faults.add(name + " has left " + key + ", which cannot have been granted");
      }
    }
  }
}
