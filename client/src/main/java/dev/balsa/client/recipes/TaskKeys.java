package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The keys of a work queue, and the changes that move a task between them. Below {@code
 * NAME/#queue/}:
 *
 * <pre>
 * values/UID                     the value, as its codec has written it
 * state/due/ready/TIME/UID       a task that may start
 * state/due/later/TIME/UID       a task that may start at that time
 * state/running/UID              a task that a worker holds
 * state/dead/UID                 a dead letter
 * state/ids/ID                   the task that has an ID, as it was last scheduled
 * state/groups/GROUP/STAMP/UID   a task of a group
 * state/turns/GROUP              the UID of its one task that is below due or running
 * state/workers/LEASE            the name of a worker's instance, under its lease
 * </pre>
 *
 * <p>The other values are a {@link TaskState}. A task has exactly one key below {@code due}, {@code
 * running} or {@code dead}, unless it waits for its turn in a group. So workers read only tasks
 * that they can start. A value is written once, and a full member admits the small puts below
 * {@code state}: it refuses additions, but nothing else.
 *
 * <p>An addition writes no key that another one would, because a transaction may have several. So
 * it cannot tell whether its task is the first of a group. It leaves a <i>marker</i> below {@code
 * due} if the group was empty, and so does every task that leaves a group. A worker then replaces
 * the marker by the group's first task. A marker too many does no harm.
 */
record TaskKeys(String name) {

  static final String INFIX = "/#queue/";

  /** The latest time that fits into a key: over 30,000 years from now. */
  static final long LAST_MILLIS = 999_999_999_999_999L;

  private static final int TIME_DIGITS = 15;

  static String hex(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  /** Keeps a name from looking like a longer one, or like the keys of another recipe. */
  private static String escape(String name) {
    return name.replace("%", "%25").replace("/", "%2F").replace("#", "%23");
  }

  String prefix() {
    return name + INFIX;
  }

  String values() {
    return name + INFIX + "values/";
  }

  String value(String uid) {
    return name + INFIX + "values/" + uid;
  }

  /** The prefix of {@link #ready} and {@link #later}. */
  String due() {
    return name + INFIX + "state/due/";
  }

  String ready() {
    return name + INFIX + "state/due/ready/";
  }

  String later() {
    return name + INFIX + "state/due/later/";
  }

  /** The delayed tasks that are due at a time. */
  KeyRange laterUpTo(long millis) {
    return KeyRange.between(Bytes.of(later()), Bytes.of(later() + time(millis)).afterPrefix());
  }

  /** The key of a task or marker below {@link #due}. */
  String entry(TaskState task) {
    return (task.isDelayed() ? later() : ready()) + time(task.dueMillis()) + "/" + task.uid();
  }

  private static String time(long millis) {
    String digits = Long.toString(Math.clamp(millis, 0, LAST_MILLIS));
    return "0".repeat(TIME_DIGITS - digits.length()) + digits;
  }

  String running(String uid) {
    return name + INFIX + "state/running/" + uid;
  }

  String dead(String uid) {
    return name + INFIX + "state/dead/" + uid;
  }

  String id(String id) {
    return name + INFIX + "state/ids/" + escape(id);
  }

  String group(String group) {
    return name + INFIX + "state/groups/" + escape(group) + "/";
  }

  String member(TaskState task) {
    return group(task.group().orElseThrow()) + hex(task.stamp()) + "/" + task.uid();
  }

  String turn(String group) {
    return name + INFIX + "state/turns/" + escape(group);
  }

  String worker(String worker) {
    return name + INFIX + "state/workers/" + worker;
  }

  /** The condition that a task is still held by the claim of this revision. */
  Compare held(String uid, long fence) {
    return Compare.modRevision(running(uid)).equalTo(fence);
  }

  /** Lets a new task, or a dead letter, wait. It also needs {@link #markerIfFirst}. */
  KeyChanges enqueue(TaskState task) {
    KeyChanges changes = new KeyChanges();
    Bytes json = task.json();
    task.id().ifPresent(id -> changes.put(id(id), json));
    return changes.put(task.group().isPresent() ? member(task) : entry(task), json);
  }

  /** Empty unless the task has a group. The condition sees none of its transaction's writes. */
  Optional<Txn> markerIfFirst(TaskState task) {
    return task.group()
        .map(
            group ->
                Txn.when(Compare.createRevision(KeyRange.prefix(group(group))).equalTo(0))
                    .then(Put.of(Bytes.of(entry(task)), task.asMarker().json())));
  }

  /** Lets a task that has run wait again. It stays the first of its group. */
  KeyChanges reschedule(TaskState task) {
    Bytes json = task.json();
    KeyChanges changes = new KeyChanges().delete(running(task.uid())).put(entry(task), json);
    task.id().ifPresent(id -> changes.put(id(id), json));
    return changes;
  }

  KeyChanges finish(TaskState task, long nowMillis) {
    return endTurn(task, nowMillis).delete(value(task.uid()));
  }

  KeyChanges bury(TaskState task, long nowMillis) {
    return endTurn(task, nowMillis).put(dead(task.uid()), task.json());
  }

  private KeyChanges endTurn(TaskState task, long nowMillis) {
    KeyChanges changes = release(task, nowMillis).delete(running(task.uid()));
    task.group().ifPresent(group -> changes.delete(turn(group)));
    return changes;
  }

  /** Empty unless the task has a group. */
  Optional<Txn> endTurnIfItHasIt(TaskState task) {
    return task.group()
        .map(this::turn)
        .map(key -> Txn.when(Compare.value(key).equalTo(task.uid())).then(Delete.key(key)));
  }

  /** Removes a task that is not running. It also needs {@link #endTurnIfItHasIt}. */
  KeyChanges cancel(TaskState task, long nowMillis) {
    return release(task, nowMillis).delete(entry(task)).delete(value(task.uid()));
  }

  /** Frees the ID of a task, and lets its group go on. The group keeps its place among the due. */
  private KeyChanges release(TaskState task, long nowMillis) {
    KeyChanges changes = new KeyChanges();
    task.id().ifPresent(id -> changes.delete(id(id)));
    if (task.group().isPresent()) {
      TaskState marker = task.asMarker().dueAt(Math.min(task.dueMillis(), nowMillis), nowMillis);
      changes.delete(member(task)).put(entry(marker) + "-next", marker.json());
    }
    return changes;
  }
}
