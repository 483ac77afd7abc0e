package dev.balsa.client.json;

import dev.balsa.api.HostLibrary;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads, writes and updates JSON, and refuses what that would lose. A mapper of the application is
 * opaque, so it gets two checks: a write is compared with what reads back, and a stored text with
 * what its object writes. Thread-safe.
 *
 * @param <V> the type of the values
 */
public final class JsonCodec<V> {

  /** One direction of a mapper. */
  public interface Conversion<A, B> {
    B convert(A value) throws Exception;
  }

  /** How Jackson and Gson end their messages. The key of a map may be a secret, and seldom fits. */
  private static final Pattern FIELD_IN_MESSAGE =
      Pattern.compile(
          "(?s).*(?:(?:chain: |->)(?!java\\.)[\\w.$]+\\[\"| path \\$\\S*\\.)"
              + "([\\p{L}_$-]{1,40}\\d{0,2})(?:\"]|\\[|\\s|$)");

  /** Each pass respells the names of one more level of objects. */
  private static final int MAX_PASSES = 50;

  private final Conversion<V, String> writer;
  private final Function<String, V> reader;

  /** Null for a mapper of the application. */
  private final Schema schema;

  private JsonCodec(Conversion<V, String> writer, Function<String, V> reader, Schema schema) {
    this.writer = writer;
    this.reader = reader;
    this.schema = schema;
  }

  /** Returns a codec that checks a mapper of the application. */
  public static <V> JsonCodec<V> of(Conversion<V, String> writer, Conversion<String, V> reader) {
    return new JsonCodec<>(writer, text -> namingTheField(reader, text), null);
  }

  /**
   * Returns the codec with Balsa's own format.
   *
   * @param bytes a class of the API, which this package cannot name, that is stored as a string
   * @throws IllegalArgumentException if the class would not read back
   */
  public static <V, B> JsonCodec<V> of(
      Class<V> type, Class<B> bytes, Function<B, String> format, Function<String, B> parse) {
    HostLibrary.GSON.require();
    Schema schema = Schemas.of(type, new Scalar(bytes, format.compose(bytes::cast), parse));
    return new JsonCodec<>(
        value -> RecordWriter.write(schema, value),
        text -> RecordReader.read(schema, text, false),
        schema);
  }

  private static <V> V namingTheField(Conversion<String, V> reader, String text) {
    try {
      return reader.convert(text);
    } catch (Exception e) {
      Matcher named = FIELD_IN_MESSAGE.matcher(String.valueOf(e.getMessage()));
      String subject = named.lookingAt() ? "the field " + named.group(1) : "the value";
      throw UnfitException.causedBy(subject + " is not readable", e);
    }
  }

  /** Returns the JSON of a whole value, if that reads back. */
  public String write(V value) throws Exception {
    String text = writer.convert(value);
    String path = schema == null ? ObjectDiff.between(value, reader.apply(text)) : null;
    if (path != null) {
      throw UnfitException.at(
          path,
          "would not read back as it is. Let the mapper write and read it unchanged and with its"
              + " class, or mark it transient if it need not be stored");
    }
    return text;
  }

  /** Returns the stored value. A cache's value is shared, and gets unmodifiable collections. */
  public V read(String text, boolean shared) {
    return schema == null ? readChecked(text, MAX_PASSES) : RecordReader.read(schema, text, shared);
  }

  private V readChecked(String text, int passes) {
    V value = reader.apply(text);
    Json stored;
    Json written;
    try {
      String rewritten = value == null ? text : writer.convert(value);
      if (rewritten.equals(text)) {
        return value;
      }
      stored = Json.parse(text);
      written = Json.parse(rewritten);
    } catch (Exception onlyReadable) { // by its class or its syntax; an update reports that
      return value;
    }
    Map<Json, String> respelled = ReadCheck.run(stored, new Part(null, written, value), reader);
    UnfitException.require(passes > 0, "in a spelling that the mapper reads");
    return respelled.isEmpty() ? value : readChecked(stored.with(respelled), passes - 1);
  }

  /** False for a mapper of the application, which may write a property that it never reads. */
  public boolean readsAllItWrites() {
    return schema != null;
  }

  /** Whether the text is all that the class writes for its value, so that it needs no merge. */
  public boolean isPlain(String text, V value) throws Exception {
    return text.equals(writer.convert(value));
  }

  /** Returns the stored text with the changes that lead to the updated one, if that reads back. */
  public String merge(String stored, String updated) throws Exception {
    V old = read(stored, false);
    String before = writer.convert(old);
    if (before.equals(stored)) {
      return updated;
    }
    V next = reader.apply(updated);
    String after = writer.convert(next); // its sets have the order of this object
    Part from = new Part(null, Json.parse(before), old);
    Part to = new Part(null, Json.parse(after), next);
    Json root = Json.parsePlain(stored);
    Predicate<Json> isRead =
        schema == null ? new ReadCheck(root, reader, Map.of())::reads : _ -> false;
    return JsonMerge.merge(root, from, to, isRead, it -> ObjectDiff.between(next, read(it, false)));
  }
}
