package dev.balsa.client.json;

import dev.balsa.api.HostLibrary;
import dev.balsa.api.RedactedException;
import dev.balsa.client.json.JsonTree.Fields;
import dev.balsa.client.json.ReadCheck.Doubt;
import java.io.IOException;
import java.util.Set;

/**
 * Reads, writes and updates JSON with a library, and refuses what that would lose. Thread-safe.
 *
 * <p>The library is opaque, so all knowledge of a class comes from what it writes after a read.
 *
 * @param <V> the type of the values
 */
public final class JsonCodec<V> {

  /** Converts values to JSON and back. */
  public interface Library<V> {
    String write(V value) throws Exception;

    V read(String text) throws Exception;

    /** Whether all that it writes reads back the same. */
    default boolean isExact() {
      return false;
    }

    /** Like {@link #read}, but returns null unless the library knows that it has lost nothing. */
    default V readIfCertain(String text) throws Exception {
      return null;
    }
  }

  /** A value, and what the library writes for it; null if that is not known. */
  private record Reading<V>(V value, String written) {}

  private final Library<V> library;
  private final JavaFields fields = new JavaFields();

  /** Creates a codec that checks a library of the application. */
  public JsonCodec(Library<V> library) {
    this.library = library;
  }

  /**
   * Returns the codec with Balsa's own format.
   *
   * @throws IllegalArgumentException if the class would not read back
   */
  public static <V> JsonCodec<V> of(Class<V> type) {
    HostLibrary.GSON.require();
    return new JsonCodec<>(new RecordFormat<>(type));
  }

  /** Returns the JSON of a whole value, if that reads back. */
  public String write(V value) throws Exception {
    String text = library.write(value);
    if (!library.isExact()) {
      Reading<V> _ = reading(text, true);
    }
    return text;
  }

  /** Whether the text is all that the class writes for its value, so that it needs no merge. */
  public boolean isPlain(String text, V value) throws Exception {
    return text.equals(library.write(value));
  }

  /** Returns the stored value. */
  public V read(String text) throws Exception {
    return reading(text, false).value();
  }

  /** Returns the stored text with the changes that lead to the updated one. */
  public String merge(String stored, String updated) throws Exception {
    String before = rewrite(stored);
    if (before.equals(updated)) {
      return stored;
    }
    return before.equals(stored) ? updated : JsonMerge.merge(stored, before, updated, this);
  }

  /** Returns what the class writes after it has read the text. */
  String rewrite(String text) throws Exception {
    Reading<V> read = reading(text, false);
    return read.written() == null ? library.write(read.value()) : read.written();
  }

  /** Returns the objects in a stored tree that the class reads as maps, if it has any null. */
  Set<Fields> mapsIn(String text, JsonTree stored, JsonTree known) throws Exception {
    return text.contains("null")
        ? new ReadCheck(fields, false).findMaps(stored, known, read(text))
        : Set.of();
  }

  private Reading<V> reading(String text, boolean justWritten) throws Exception {
    V value = library.readIfCertain(text);
    if (value != null) {
      return new Reading<>(value, null);
    }
    value = parse(text);
    String written;
    try {
      written = value == null ? null : library.write(value);
    } catch (Exception onlyReadable) { // an update reports it
      written = null;
    }
    if (written == null || written.equals(text)) {
      return new Reading<>(value, written);
    }
    JsonTree stored;
    JsonTree known;
    try {
      stored = JsonTree.parse(text, true);
      known = JsonTree.parse(written, true);
    } catch (IOException otherSyntax) { // the library has read it, and a merge would refuse it
      return new Reading<>(value, written);
    }
    ReadCheck check = new ReadCheck(fields, justWritten);
    check.compare(stored, known, value, FieldPath.ROOT);
    if (!check.respelled.isEmpty()) {
      return reading(stored.text(check.respelled), false);
    }
    for (Doubt each : check.doubts()) {
      if (readsAs(known, stored.text(each.probe()), text) == each.lostIfAlike()) {
        throw FieldPath.failure(
            each.path(),
            each.lostIfAlike() ? "has a stored constant that its enum lacks" : ReadCheck.LOST);
      }
    }
    for (String reordered : check.inOtherOrders(stored)) {
      requireOneValue(text, written, known, reordered);
    }
    return new Reading<>(value, written);
  }

  private boolean readsAs(JsonTree known, String probe, String source) {
    try {
      return difference(known, library.write(library.read(probe)), source) == null;
    } catch (Exception unreadable) {
      return false;
    }
  }

  private V parse(String text) throws Exception {
    try {
      return library.read(text);
    } catch (Exception e) {
      String path = FieldPath.in(e);
      if (path == null) {
        throw e;
      }
      RedactedException cause = new RedactedException(e);
      throw (Exception)
          FieldPath.failure(path, "is not readable: " + cause.getMessage()).initCause(cause);
    }
  }

  /** A class that reads a field under two names takes the last, which may be the older. */
  private void requireOneValue(String text, String written, JsonTree known, String reordered)
      throws Exception {
    String other;
    try {
      other = library.write(library.read(reordered));
    } catch (Exception needsItsOrder) {
      return;
    }
    String path = other.equals(written) ? null : difference(known, other, text);
    if (path != null) {
      throw FieldPath.failure(
          path,
          "has different values under its present and its former name. Remove one of them, or"
              + " replace the record with put");
    }
  }

  /**
   * Returns a path at which two results of {@link #rewrite} differ; null if there is none.
   *
   * @param source the text from which the expected tree was read
   */
  String difference(JsonTree expected, String actual, String source) throws Exception {
    JsonTree tree = JsonTree.parse(actual, true);
    if (tree.equals(expected) || tree.unordered().equals(expected.unordered())) {
      return null;
    }
    // A class may write something like the time, which differs with each read.
    JsonTree again = JsonTree.parse(library.write(library.read(source)), true);
    Set<String> unstable = Leaf.differingPaths(expected, again);
    return Leaf.differingPaths(expected, tree).stream()
        .filter(path -> !unstable.contains(path))
        .findFirst()
        .orElse(unstable.isEmpty() ? FieldPath.ROOT : null);
  }
}
