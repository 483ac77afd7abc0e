package dev.balsa.client;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An atomic transaction: if all conditions are true, it executes the operations of {@code then},
 * otherwise those of {@code orElse}. All of them take effect at one revision, or none does.
 * Immutable: each method returns a new instance.
 *
 * <pre>{@code
 * Txn.when(Compare.value("state").equalTo("ready"))
 *     .then(Put.of("state", "running"), Get.key("owner"))
 *     .orElse(Get.key("state"))
 * }</pre>
 *
 * <p>Transactions are linearizable, also those with conditions alone. Only if all of its operations
 * are {@linkplain Get#serializable serializable} reads, the member that receives a transaction
 * checks the conditions and answers from its local state, which may be stale.
 */
public final class Txn implements Op {

  private final List<Compare> conditions;
  private final List<Op> success;
  private final List<Op> failure;
  private final boolean idempotent;

  private Txn(List<Compare> conditions, List<Op> success, List<Op> failure, boolean idempotent) {
    this.conditions = conditions;
    this.success = success;
    this.failure = failure;
    this.idempotent = idempotent;
  }

  /**
   * Starts a transaction with conditions, all of which must be true. Without conditions, it always
   * succeeds.
   */
  public static Txn when(Compare... conditions) {
    return new Txn(List.of(conditions), List.of(), List.of(), false);
  }

  /** Executes these operations unconditionally. */
  public static Txn of(Op... steps) {
    return when().then(steps);
  }

  /** Adds a condition. */
  public Txn and(Compare condition) {
    return new Txn(joined(conditions, List.of(condition)), success, failure, idempotent);
  }

  /** Adds operations to execute if all conditions are true. */
  public Txn then(Op... steps) {
    return new Txn(conditions, joined(success, Arrays.asList(steps)), failure, idempotent);
  }

  /** Adds operations to execute if any condition is false. */
  public Txn orElse(Op... steps) {
    return new Txn(conditions, success, joined(failure, Arrays.asList(steps)), idempotent);
  }

  /**
   * Marks the transaction as safe to repeat, so that the client may resend it when a response is
   * lost. The result is that of the last execution, which sees what an earlier one has written. So
   * the conditions may fail although the transaction has succeeded.
   *
   * <p>You need this only where writes do not take effect exactly once; see {@link Kv}.
   */
  public Txn idempotent() {
    return new Txn(conditions, success, failure, true);
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    List<T> all = new ArrayList<>(first);
    all.addAll(second);
    return List.copyOf(all);
  }

  /** The puts with a time to live, in both branches and at any depth. */
  List<Put> expiringPuts() {
    List<Put> puts = new ArrayList<>();
    for (List<Op> branch : List.of(success, failure)) {
      for (Op step : branch) {
        switch (step) {
          case Put put when put.ttlSeconds() > 0 -> puts.add(put);
          case Txn inner -> puts.addAll(inner.expiringPuts());
          case Put _, Get _, Delete _ -> {}
        }
      }
    }
    return puts;
  }

  /** Gives these leases to the {@link #expiringPuts}, in that order. */
  Txn expiringWith(Iterator<Long> leases) {
    List<Op> then = expiringWith(success, leases);
    return new Txn(conditions, then, expiringWith(failure, leases), idempotent);
  }

  private static List<Op> expiringWith(List<Op> branch, Iterator<Long> leases) {
    List<Op> steps = new ArrayList<>(branch.size());
    for (Op step : branch) {
      steps.add(
          switch (step) {
            case Put put -> put.ttlSeconds() > 0 ? put.expiringWith(leases.next()) : put;
            case Txn inner -> inner.expiringWith(leases);
            case Get _, Delete _ -> step;
          });
    }
    return steps;
  }

  /** Returns the conditions of locks under which this transaction may delete their keys. */
  List<Compare> deletedLocks() {
    return lockConditions(new ArrayList<>()).stream()
        .filter(held -> deletes(held, false, null))
        .toList();
  }

  private List<Compare> lockConditions(List<Compare> found) {
    conditions.stream().filter(each -> each.holder() != null).forEach(found::add);
    for (List<Op> branch : List.of(success, failure)) {
      for (Op step : branch) {
        if (step instanceof Txn inner) {
          inner.lockConditions(found);
        }
      }
    }
    return found;
  }

  /** Whether it has deleted the key of a lock under that lock's condition. */
  boolean hasDeleted(Compare held, TxnResult result) {
    return deletes(held, false, result);
  }

  /**
   * @param guarded whether a transaction around this one has required the lock
   * @param result null to look at both branches
   */
  private boolean deletes(Compare held, boolean guarded, @Nullable TxnResult result) {
    boolean required = guarded || conditions.contains(held);
    return ((result == null || result.succeeded()) && deletes(success, held, required, result))
        || ((result == null || !result.succeeded()) && deletes(failure, held, guarded, result));
  }

  private static boolean deletes(
      List<Op> branch, Compare held, boolean guarded, @Nullable TxnResult result) {
    return IntStream.range(0, branch.size())
        .anyMatch(
            i ->
                switch (branch.get(i)) {
                  case Delete delete -> guarded && delete.covers(held.request().getKey());
                  case Txn inner ->
                      inner.deletes(held, guarded, result == null ? null : result.txn(i));
                  case Put _, Get _ -> false;
                });
  }

  List<Compare> conditions() {
    return conditions;
  }

  /**
   * Replaces each put, at any depth, that runs only if its key exists.
   *
   * @param replace also gets the strictest condition that ensures that
   */
  Txn withUpdates(BiFunction<Put, Compare, Put> replace) {
    return withUpdates(replace, Map.of());
  }

  private Txn withUpdates(BiFunction<Put, Compare, Put> replace, Map<ByteString, Compare> outer) {
    Map<ByteString, Compare> inner = new HashMap<>(outer);
    for (Compare each : conditions) {
      if (each.requiresKey()) {
        inner.merge(each.request().getKey(), each, (a, b) -> a.requiredModRevision() > 0 ? a : b);
      }
    }
    return new Txn(
        conditions,
        withUpdates(success, replace, inner),
        withUpdates(failure, replace, outer),
        idempotent);
  }

  private static List<Op> withUpdates(
      List<Op> branch, BiFunction<Put, Compare, Put> replace, Map<ByteString, Compare> required) {
    List<Op> steps = new ArrayList<>(branch);
    steps.replaceAll(
        step ->
            switch (step) {
              case Put put when required.containsKey(put.request().getKey()) ->
                  replace.apply(put, required.get(put.request().getKey()));
              case Txn inner -> inner.withUpdates(replace, required);
              case Put _, Get _, Delete _ -> step;
            });
    return steps;
  }

  List<Op> success() {
    return success;
  }

  List<Op> failure() {
    return failure;
  }

  /** Whether the client may resend the transaction: it is marked as idempotent or only reads. */
  boolean isIdempotent() {
    return idempotent || readsOnly();
  }

  boolean readsOnly() {
    return readsOnly(success) && readsOnly(failure);
  }

  private static boolean readsOnly(List<Op> steps) {
    return steps.stream()
        .allMatch(
            step ->
                switch (step) {
                  case Get _ -> true;
                  case Txn inner -> inner.readsOnly();
                  case Put _, Delete _ -> false;
                });
  }
}
