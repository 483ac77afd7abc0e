package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.RegisterSearch.NEVER;

import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.util.function.UnaryOperator;

/**
 * What a call of a map does with one key, as the application sees it. Its times are those of {@link
 * MapHistory}, and its effects those of {@link RegisterSearch.Step}.
 */
final class MapCall {

  /** Stands for the value of a key that does not exist. */
  static final String ABSENT = "";

  /**
   * What a {@code remove} leaves until the store shows its deletion. Nothing else fits this value,
   * so each removal needs a deletion of its own.
   */
  static final String REMOVED = "removed";

  final String id;
  final String what;
  final long called;
  long returned = NEVER;
  String result = "has not returned";

  /** What it may do if its outcome is unknown; null if it only reads. */
  UnaryOperator<String> possible;

  /** What its result says that it has done; null if it has no result. */
  UnaryOperator<String> reported;

  boolean readOnly;

  /** Whether it has failed with an exception that rules out any effect. */
  boolean denied;

  /** The value of a put or {@code putIfAbsent}; null for other calls. */
  String written;

  /** The revision that a put has returned; 0 for other calls. */
  long revision;

  /** The version in the store that this stands for; null for a deletion, and for a real call. */
  Stored stored;

  /** An earlier call of the same thread, which has to take effect first; null if there is none. */
  MapCall predecessor;

  boolean fromCache;

  MapCall(String id, String what, long called) {
    this.id = id;
    this.what = what;
    this.called = called;
  }

  static boolean exists(String value) {
    return !value.equals(ABSENT) && !value.equals(REMOVED);
  }

  /** Notes a result that shows the key's value, and changes nothing. */
  void read(String value) {
    changed(value, value);
    readOnly = true;
    result = "reads '" + value + "'";
  }

  /** Notes a result that shows the values before and after the call. */
  void changed(String from, String to) {
    reported = value -> value.equals(from) ? to : null;
    result = "changes '" + from + "' to '" + to + "'";
  }

  @Override
  public String toString() {
    return "[" + called + ", " + (returned == NEVER ? "" : returned) + "] " + what + " " + result;
  }
}
