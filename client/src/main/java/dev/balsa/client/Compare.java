package dev.balsa.client;

import dev.balsa.api.Compare.CompareResult;
import dev.balsa.api.Compare.CompareTarget;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A condition of a transaction on one key, or on all keys of a range. Call a method of this class
 * to choose what to compare, and then one of the result's for the comparison.
 *
 * <pre>{@code
 * Compare.value("state").equalTo("ready")
 * Compare.absent("lock")
 * }</pre>
 */
public final class Compare {

  private final dev.balsa.api.Compare request;

  /** Null unless this is the condition that a lock is held. */
  private final @Nullable Holder holder;

  /** The owner of a lock. */
  interface Holder {

    /**
     * Called before a transaction is sent that may delete the lock's key while the lock is held.
     */
    void deleting(CompletableFuture<Boolean> deleted);
  }

  private Compare(dev.balsa.api.Compare request) {
    this(request, null);
  }

  private Compare(dev.balsa.api.Compare request, @Nullable Holder holder) {
    this.request = request;
    this.holder = holder;
  }

  /** Returns this condition on the key of a lock as that of its owner. */
  Compare of(Holder owner) {
    return new Compare(request, owner);
  }

  @Nullable Holder holder() {
    return holder;
  }

  /** Compares the value of a key. The condition is false if the key does not exist. */
  public static OfValue value(String key) {
    return value(KeyRange.key(key));
  }

  /** Compares the value of a key. The condition is false if the key does not exist. */
  public static OfValue value(Bytes key) {
    return value(KeyRange.key(key));
  }

  /** Compares the values of all keys of a range. The condition is false if there are none. */
  public static OfValue value(KeyRange range) {
    return new OfValue(on(range, CompareTarget.VALUE));
  }

  /**
   * Compares the version of a key: how often it was put since it was created; 0 if it does not
   * exist.
   */
  public static OfNumber version(String key) {
    return version(KeyRange.key(key));
  }

  /** Compares the versions of all keys of a range: how often each was put since it was created. */
  public static OfNumber version(KeyRange range) {
    return new OfNumber(on(range, CompareTarget.VERSION));
  }

  /** Compares the revision of a key's last change; 0 if the key does not exist. */
  public static OfNumber modRevision(String key) {
    return modRevision(KeyRange.key(key));
  }

  /** Compares the revisions of the last changes of all keys of a range. */
  public static OfNumber modRevision(KeyRange range) {
    return new OfNumber(on(range, CompareTarget.MOD));
  }

  /** Compares the revision at which a key was created; 0 if the key does not exist. */
  public static OfNumber createRevision(String key) {
    return createRevision(KeyRange.key(key));
  }

  /** Compares the revisions at which all keys of a range were created. */
  public static OfNumber createRevision(KeyRange range) {
    return new OfNumber(on(range, CompareTarget.CREATE));
  }

  /** Compares the lease ids of all keys of a range; 0 for keys without a lease. */
  public static OfNumber lease(KeyRange range) {
    return new OfNumber(on(range, CompareTarget.LEASE));
  }

  /** Returns the condition that a key exists. */
  public static Compare exists(String key) {
    return createRevision(key).greaterThan(0);
  }

  /** Returns the condition that a key does not exist. */
  public static Compare absent(String key) {
    return createRevision(key).equalTo(0);
  }

  private static dev.balsa.api.Compare on(KeyRange range, CompareTarget target) {
    return dev.balsa.api.Compare.newBuilder()
        .setKey(range.wireKey())
        .setRangeEnd(range.wireEnd())
        .setTarget(target)
        .build();
  }

  /** Whether this is a condition on one key that is false if the key is absent. */
  boolean requiresKey() {
    long number =
        request.getModRevision()
            + request.getCreateRevision()
            + request.getVersion()
            + request.getLease(); // only one is set
    return request.getRangeEnd().isEmpty()
        && switch (request.getTarget()) {
          case VALUE -> true;
          case MOD, CREATE, VERSION, LEASE ->
              (request.getResult() == CompareResult.GREATER && number >= 0)
                  || (request.getResult() == CompareResult.EQUAL && number != 0)
                  || (request.getResult() == CompareResult.NOT_EQUAL && number == 0);
          case UNRECOGNIZED -> false;
        };
  }

  /** Returns the only revision of the key's last change for which this is true; otherwise 0. */
  long requiredModRevision() {
    return request.getResult() == CompareResult.EQUAL ? request.getModRevision() : 0;
  }

  dev.balsa.api.Compare request() {
    return request;
  }

  /** A comparison of values, to be completed with an operator and a value. */
  public static final class OfValue {

    private final dev.balsa.api.Compare request;

    private OfValue(dev.balsa.api.Compare request) {
      this.request = request;
    }

    /** Returns the condition that it is equal. */
    public Compare equalTo(String value) {
      return equalTo(Bytes.of(value));
    }

    /** Returns the condition that it is equal. */
    public Compare equalTo(Bytes value) {
      return with(CompareResult.EQUAL, value);
    }

    /** Returns the condition that it is not equal. */
    public Compare notEqualTo(Bytes value) {
      return with(CompareResult.NOT_EQUAL, value);
    }

    /** Returns the condition that it is greater, in the order of {@link Bytes}. */
    public Compare greaterThan(Bytes value) {
      return with(CompareResult.GREATER, value);
    }

    /** Returns the condition that it is less, in the order of {@link Bytes}. */
    public Compare lessThan(Bytes value) {
      return with(CompareResult.LESS, value);
    }

    private Compare with(CompareResult result, Bytes value) {
      return new Compare(
          request.toBuilder().setResult(result).setValue(value.toByteString()).build());
    }
  }

  /** A comparison of numbers, to be completed with an operator and a number. */
  public static final class OfNumber {

    private final dev.balsa.api.Compare request;

    private OfNumber(dev.balsa.api.Compare request) {
      this.request = request;
    }

    /** Returns the condition that it is equal. */
    public Compare equalTo(long number) {
      return with(CompareResult.EQUAL, number);
    }

    /** Returns the condition that it is not equal. */
    public Compare notEqualTo(long number) {
      return with(CompareResult.NOT_EQUAL, number);
    }

    /** Returns the condition that it is greater. */
    public Compare greaterThan(long number) {
      return with(CompareResult.GREATER, number);
    }

    /** Returns the condition that it is less. */
    public Compare lessThan(long number) {
      return with(CompareResult.LESS, number);
    }

    private Compare with(CompareResult result, long number) {
      dev.balsa.api.Compare.Builder builder = request.toBuilder().setResult(result);
      switch (request.getTarget()) {
        case VERSION -> builder.setVersion(number);
        case CREATE -> builder.setCreateRevision(number);
        case MOD -> builder.setModRevision(number);
        case LEASE -> builder.setLease(number);
        default -> throw new IllegalStateException("not a numeric target: " + request.getTarget());
      }
      return new Compare(builder.build());
    }
  }
}
