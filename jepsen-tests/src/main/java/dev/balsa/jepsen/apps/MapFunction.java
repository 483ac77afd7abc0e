package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.MapCall.ABSENT;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The function of one {@code compute}, which remembers its runs. It appends the call's name, so a
 * value shows the updates that have made it, also those that have shared a write.
 */
final class MapFunction implements BiFunction<String, String, String> {

  enum Kind {
    APPEND,
    KEEP,
    REMOVE,
    /** Throws for about half of the old values, and appends to the others. */
    REJECT_SOME
  }

  /** What an application's function throws if it does not like the old value. */
  static final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private RejectedException(String name) {
      super(name + " rejects the value");
    }
  }

  private final Kind kind;
  private final String name;
  private final Application application;

  /** The new value for each old one that a run has accepted. Only accessed by key. */
  private final Map<String, String> results = new HashMap<>();

  /** The old value of the last run; null before the first. */
  private String lastOld;

  /** What the last run has thrown; null if nothing. */
  private Throwable lastThrown;

  MapFunction(Kind kind, String name, Application application) {
    this.kind = kind;
    this.name = name;
    this.application = application;
  }

  @Override
  public String apply(String id, String old) {
    lastOld = old == null ? ABSENT : old;
    lastThrown = null;
    try {
      application.mayThrow("the function of " + name);
      String next = next(old);
      results.put(lastOld, next == null ? ABSENT : next);
      return next;
    } catch (RejectedException | InjectedError e) {
      lastThrown = e;
      throw e;
    }
  }

  private String next(String old) {
    if (kind == Kind.REJECT_SOME && (lastOld + name).hashCode() % 2 == 0) {
      throw new RejectedException(name);
    }
    return switch (kind) {
      case KEEP -> old;
      case REMOVE -> null;
      case APPEND, REJECT_SOME -> old == null ? name : old + " " + name;
    };
  }

  /** Returns what the update may have made of a value; null if no run has accepted that value. */
  String possibleResult(String old) {
    return results.get(old);
  }

  /** Notes what the outcome of the call says, for which only the last run counts. */
  void report(MapCall call, Actor.Outcome<String> outcome) {
    Throwable failure = outcome.failure();
    if (failure == null) {
      String value = outcome.value() == null ? ABSENT : outcome.value();
      if (lastThrown != null || !value.equals(results.get(lastOld))) {
        application.run.violated(
            "write-result", call.what + " returns '" + value + "', unlike its function's last run");
      } else if (value.equals(lastOld)) {
        call.read(value);
      } else {
        call.changed(lastOld, value);
      }
    } else if (isFromLastRun(failure)) {
      call.read(lastOld);
      call.result += " and throws";
    } else if (failure instanceof RejectedException) {
      application.run.violated(
          "write-result", call.what + " fails with " + failure + ", unlike its last run");
    }
  }

  @SuppressWarnings("ReferenceEquality") // each run throws an exception of its own
  private boolean isFromLastRun(Throwable failure) {
    return failure != null && (failure == lastThrown || isFromLastRun(failure.getCause()));
  }
}
