package dev.balsa.client.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * What a job's leader notes beside the {@link JobRecord}, in the same transaction. It is stored as
 * a JSON object of strings, which the console reads, too. Unknown fields are kept. Immutable.
 */
final class JobState {

  static final JobState EMPTY = new JobState(new JsonObject());

  /** The fields, of which each may be absent. */
  enum Field {
    /** The ID of the cluster, which a restore may change. */
    CLUSTER("cluster"),
    /** Times up to this one may have run in a history that a restore has discarded. */
    RESTORED_AT("restoredAt"),
    /** A hash of the due times that follow the record's {@code after}. */
    SCHEDULE("schedule"),
    /**
     * That hash, a space, and the time zone of the schedule. Release 0.1.0 changes the hash and
     * keeps this field, which then does not count.
     */
    ZONE("zone"),
    /** The leader's key during the last attempt. */
    CANDIDATE("candidate"),
    /** The instance of the last attempt. */
    INSTANCE("instance"),
    /** The due time after that of the current attempt, or {@code never}. */
    THEN("then"),
    /** When the next attempt may begin; absent until the current one has failed. */
    RETRY_AT("retryAt"),
    /** Present if the last attempt was cut short instead of throwing. */
    CUT_SHORT("cutShort"),
    /** The first due time that has failed since the last success. */
    FAILING_SINCE("failingSince"),
    SUCCESS_AT("successAt"),
    ERROR("error"),
    ERROR_AT("errorAt"),
    ERROR_DUE("errorDue"),
    ERROR_INSTANCE("errorInstance"),
    ERROR_CANDIDATE("errorCandidate");

    private final String json;

    Field(String json) {
      this.json = json;
    }
  }

  private final JsonObject fields;

  private JobState(JsonObject fields) {
    this.fields = fields;
  }

  /** A damaged state counts as empty, because the job can go on without it. */
  static JobState parse(String text) {
    try {
      return JsonParser.parseString(text) instanceof JsonObject object
          ? new JobState(object)
          : EMPTY;
    } catch (JsonParseException damaged) {
      return EMPTY;
    }
  }

  Optional<String> text(Field field) {
    return Optional.ofNullable(fields.get(field.json))
        .filter(JsonElement::isJsonPrimitive)
        .map(JsonElement::getAsString);
  }

  Optional<Instant> time(Field field) {
    try {
      return text(field).map(Instant::parse);
    } catch (DateTimeParseException never) {
      return Optional.empty();
    }
  }

  boolean is(Field field, String value) {
    return text(field).equals(Optional.of(value));
  }

  JobState with(Field field, Object value) {
    JsonObject changed = fields.deepCopy();
    changed.addProperty(field.json, value.toString());
    return new JobState(changed);
  }

  JobState without(Field... removed) {
    JsonObject changed = fields.deepCopy();
    for (Field each : removed) {
      changed.remove(each.json);
    }
    return new JobState(changed);
  }

  JobState withoutAttempt() {
    return without(Field.CANDIDATE, Field.INSTANCE, Field.THEN, Field.RETRY_AT, Field.CUT_SHORT);
  }

  /** What remains true after an older release has changed the record. */
  JobState history() {
    return withoutAttempt().without(Field.SCHEDULE, Field.FAILING_SINCE);
  }

  String json() {
    // The text of an error may have half of a surrogate pair, which a put would refuse.
    return new String(fields.toString().getBytes(UTF_8), UTF_8);
  }
}
