package dev.balsa.server.member.heap;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.View;
import dev.balsa.server.state.apply.CommandKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Recognizes the writes of leases, locks, elections, barriers, jobs, partitions and the workers of
 * queues, which a full member still admits: the work that frees room may depend on them. They are
 * known by the reserved forms of their keys. A key of the application that has such a form only
 * gets to share their reserve.
 */
public final class CoordinationWrites {

  /** More than the state of a job with its last error takes. */
  private static final int MAX_VALUE_BYTES = 8 << 10;

  /** A lease in hex, a hyphen and another number. */
  private static final int MAX_LOCK_SUFFIX = 33;

  /** The keys of a job, the state of a queue and the marks of a barrier have no lease. */
  private static final List<String> RESERVED_INFIXES =
      List.of("/#job/", "/#queue/state/", "/#unfinished/");

  private static final String RUNNING_TASK = "/#queue/state/running/";

  private CoordinationWrites() {}

  /** Whether a request grants a lease, or all its puts coordinate and have small values. */
  public static boolean isSmall(CommandKind kind, byte[] body, View view) {
    return kind == CommandKind.LEASE_GRANT
        || putsOnly(decode(kind, body), put -> includes(put, view));
  }

  /** Whether a request removes a running task, and stores only small results. */
  public static boolean finishesTask(CommandKind kind, byte[] body) {
    return kind == CommandKind.TXN && finishesTask(decode(kind, body));
  }

  private static Op decode(CommandKind kind, byte[] body) {
    try {
      return HeapCost.decode(kind, body);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a request of this kind: " + kind, e);
    }
  }

  static boolean finishesTask(Op op) {
    return deletesRunningTask(op) && putsOnly(op, _ -> true);
  }

  private static boolean deletesRunningTask(Op op) {
    return switch (op) {
      case Op.Delete(var range, _) ->
          range.isSingle()
              && new String(range.key(), StandardCharsets.ISO_8859_1).contains(RUNNING_TASK);
      case Op.Txn txn -> txn.success().stream().anyMatch(CoordinationWrites::deletesRunningTask);
      case Op.Range _, Op.Put _ -> false;
    };
  }

  /** Whether all puts are small, and of a kind. */
  private static boolean putsOnly(Op op, Predicate<Op.Put> kind) {
    return switch (op) {
      case Op.Put put -> put.valueLength() <= MAX_VALUE_BYTES && kind.test(put);
      case Op.Txn(_, var success, var failure) ->
          success.stream().allMatch(each -> putsOnly(each, kind))
              && failure.stream().allMatch(each -> putsOnly(each, kind));
      case Op.Range _, Op.Delete _ -> true;
    };
  }

  /** Whether a put coordinates, whatever the size of its value. */
  static boolean includes(Op.Put put, View view) {
    return isOfLock(put, view) || hasReservedInfix(put.key());
  }

  /** Every put of the application comes here, so the usual key costs no allocation. */
  static boolean hasReservedInfix(byte[] key) {
    for (byte each : key) {
      if (each == '#') {
        String text = new String(key, StandardCharsets.ISO_8859_1);
        return RESERVED_INFIXES.stream().anyMatch(text::contains);
      }
    }
    return false;
  }

  /**
   * Whether a put is that of a lock, an election or a partition. etcd's recipes name the key {@code
   * name/lease} with the lease in hex; Balsa's client may append a hyphen and a number. A
   * proclamation keeps the lease of its key; if this member does not have the key yet, any number
   * counts.
   */
  private static boolean isOfLock(Op.Put put, View view) {
    if (put.lease() == 0 && !put.ignoreLease()) {
      return false;
    }
    byte[] key = put.key();
    int start = key.length;
    while (start > 0 && key[start - 1] != '/' && key.length - start <= MAX_LOCK_SUFFIX) {
      start--;
    }
    if (start == 0 || key[start - 1] != '/') {
      return false;
    }
    String last = new String(key, start, key.length - start, StandardCharsets.ISO_8859_1);
    OptionalLong leaseId = put.ignoreLease() ? view.leaseOf(key) : OptionalLong.of(put.lease());
    if (leaseId.isEmpty()) {
      return !last.isEmpty() && last.chars().allMatch(c -> Character.digit(c, 16) >= 0);
    }
    String lease = Long.toHexString(leaseId.getAsLong());
    return leaseId.getAsLong() != 0 && (last.equals(lease) || last.startsWith(lease + "-"));
  }
}
