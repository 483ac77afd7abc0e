package dev.balsa.client.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.api.WellFormedText;
import dev.balsa.client.Bytes;
import dev.balsa.client.KeyValue;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a queue knows of a task, except its value. It is stored as a JSON object of strings,
 * which the console reads, too. Unknown fields are kept. Immutable.
 */
final class TaskState {

  /** Keeps the state of a task small enough for the reserve of a full store. */
  private static final int MAX_NAME_BYTES = 256;

  private static final int MAX_ERROR_LENGTH = 500;

  private static final String UID = "uid";
  private static final String ID = "id";
  private static final String GROUP = "group";

  /** In milliseconds since 1970. */
  private static final String DUE = "due";

  /** Present if a worker has to compare the due time with its clock. */
  private static final String DELAYED = "delayed";

  /** In a group: a revision from before the addition, in 16 hex digits. See {@link GroupHead}. */
  private static final String STAMP = "stamp";

  /** Present if this is no task, but asks a worker to schedule the first one of its group. */
  private static final String MARKER = "marker";

  /** How many have begun. */
  private static final String ATTEMPTS = "attempts";

  /** While it runs: the lease of its worker, in hex. */
  private static final String WORKER = "worker";

  /** The instance of the last attempt. */
  private static final String INSTANCE = "instance";

  /** The workers that cannot read the value, separated by spaces. */
  private static final String UNREADABLE = "unreadable";

  private static final String ERROR = "error";
  private static final String ERROR_AT = "errorAt";

  private final JsonObject fields;
  private final String uid;

  private TaskState(JsonObject fields) {
    this.fields = fields;
    uid = text(UID).orElse("");
  }

  static String checkName(String kind, String name) {
    int bytes = WellFormedText.require(Objects.requireNonNull(name, kind)).getBytes(UTF_8).length;
    if (bytes == 0 || bytes > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "the %s must have 1 to %d bytes in UTF-8, not %d".formatted(kind, MAX_NAME_BYTES, bytes));
    }
    return name;
  }

  static TaskState of(String uid, @Nullable String id, @Nullable String group) {
    return new TaskState(new JsonObject()).with(UID, uid, ID, id, GROUP, group);
  }

  static TaskState parse(KeyValue stored) {
    return parse(stored.key(), stored.value());
  }

  /** Throws {@link IllegalStateException} for a key that no queue has written. */
  static TaskState parse(Bytes key, Bytes value) {
    try {
      TaskState state = new TaskState(JsonParser.parseString(value.utf8()).getAsJsonObject());
      if (state.isWhole()) {
        return state;
      }
    } catch (RuntimeException quotesTheValue) {
      throw damaged(key);
    }
    throw damaged(key);
  }

  private boolean isWhole() {
    for (JsonElement each : fields.asMap().values()) {
      if (!each.isJsonPrimitive()) {
        return false;
      }
    }
    return !uid.isEmpty()
        && (!isMarker() || group().isPresent())
        && (dueMillis() | attempts() | stamp() | errorMillis()) >= 0;
  }

  private static IllegalStateException damaged(Bytes key) {
    return new IllegalStateException(
        "the key "
            + key
            + " is not the state of a task; restore its value, or delete it if no queue has written it");
  }

  private Optional<String> text(String field) {
    return Optional.ofNullable(fields.get(field)).map(JsonElement::getAsString);
  }

  /** Takes names and values in turns. A value of null removes its field. */
  private TaskState with(@Nullable Object... changes) {
    JsonObject changed = fields.deepCopy();
    for (int i = 0; i < changes.length; i += 2) {
      if (changes[i + 1] == null) {
        changed.remove((String) changes[i]);
      } else {
        changed.addProperty((String) changes[i], changes[i + 1].toString());
      }
    }
    return new TaskState(changed);
  }

  Bytes json() {
    // The text of an error may have half of a surrogate pair, which Bytes would refuse.
    return Bytes.wrap(fields.toString().getBytes(UTF_8));
  }

  String uid() {
    return uid;
  }

  Optional<String> id() {
    return text(ID);
  }

  Optional<String> group() {
    return text(GROUP);
  }

  long dueMillis() {
    return Long.parseLong(text(DUE).orElseThrow());
  }

  boolean isDelayed() {
    return fields.has(DELAYED);
  }

  boolean isDue(long nowMillis) {
    return !isDelayed() || dueMillis() <= nowMillis;
  }

  long stamp() {
    return text(STAMP).map(hex -> Long.parseLong(hex, 16)).orElse(0L);
  }

  boolean isMarker() {
    return fields.has(MARKER);
  }

  int attempts() {
    return text(ATTEMPTS).map(Integer::parseInt).orElse(0);
  }

  String worker() {
    return text(WORKER).orElse("");
  }

  String instance() {
    return text(INSTANCE).orElse("");
  }

  List<String> unreadableBy() {
    return text(UNREADABLE).map(all -> List.of(all.split(" ", -1))).orElse(List.of());
  }

  String error() {
    return text(ERROR).orElse("");
  }

  long errorMillis() {
    return text(ERROR_AT).map(Long::parseLong).orElse(0L);
  }

  /** A task that is due already does not depend on the clocks of the workers. */
  TaskState dueAt(long millis, long nowMillis) {
    long due = Math.clamp(millis, 0, TaskKeys.LAST_MILLIS);
    return with(DUE, due, DELAYED, millis > nowMillis ? true : null);
  }

  TaskState stamped(long revision) {
    return group().isEmpty() ? this : with(STAMP, TaskKeys.hex(revision));
  }

  TaskState asMarker() {
    return of(uid(), null, group().orElseThrow())
        .with(DUE, dueMillis(), DELAYED, isDelayed() ? true : null, MARKER, true);
  }

  TaskState claimedBy(String worker, String instance) {
    return with(ATTEMPTS, attempts() + 1, WORKER, worker, INSTANCE, instance);
  }

  /** Takes the attempt back. */
  TaskState handedBack() {
    return with(ATTEMPTS, attempts() - 1, WORKER, null);
  }

  /** Takes the attempt back, and keeps its worker from another. Forgets workers that have left. */
  TaskState unreadable(Collection<String> liveWorkers) {
    Stream<String> others = unreadableBy().stream().filter(liveWorkers::contains);
    String all = Stream.concat(others, Stream.of(worker())).collect(Collectors.joining(" "));
    return handedBack().with(UNREADABLE, all);
  }

  TaskState failed(String error, long nowMillis) {
    String brief = error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH));
    return with(ERROR, brief, ERROR_AT, Math.max(0, nowMillis), WORKER, null);
  }

  /** Names the task in a message. Its ID and group are the application's data. */
  @Override
  public String toString() {
    return "task " + uid();
  }
}
