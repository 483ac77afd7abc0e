package dev.balsa.server.state.apply;

import dev.balsa.mvcc.ResultSummary;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.retry.RetryCache;
import dev.balsa.server.state.retry.WriteRecord;
import java.util.List;

/**
 * Converts between the outcome of a write and its record in the {@link RetryCache}.
 *
 * <pre>
 *   kind                             outcome
 *   0                                the index of the error in FINAL_ERRORS
 *   field of put, delete or txn      see ResultSummary
 *   field of a grant                 ID, time to live, revision
 *   field of a revocation            revision
 * </pre>
 */
final class RecordedOutcomes {
  private static final int ERROR = 0;

  /**
   * The errors that only the store gives. The others are also given before a write is proposed, so
   * a client could not take them as final. The order is part of the stored format.
   */
  private static final List<EtcdError> FINAL_ERRORS =
      List.of(
          EtcdError.COMPACTED,
          EtcdError.FUTURE_REV,
          EtcdError.KEY_NOT_FOUND,
          EtcdError.LEASE_NOT_FOUND,
          EtcdError.LEASE_EXIST);

  private static final CommandOutcome OTHER_REQUEST =
      new CommandOutcome.Failed(EtcdError.WRITE_ID_EXPIRED);

  private RecordedOutcomes() {}

  /** Records an outcome, unless it is a refusal that another attempt may overcome. */
  static void record(RetryCache cache, Command write, CommandOutcome outcome) {
    int kind = write.kind().fieldNumber();
    long[] numbers;
    switch (outcome) {
      case CommandOutcome.Executed executed -> numbers = ResultSummary.of(executed.result());
      case CommandOutcome.LeaseGranted(long id, long ttlSeconds, long revision) ->
          numbers = new long[] {id, ttlSeconds, revision};
      case CommandOutcome.Failed(var error) -> {
        if (!FINAL_ERRORS.contains(error)) {
          return;
        }
        kind = ERROR;
        numbers = new long[] {FINAL_ERRORS.indexOf(error)};
      }
      case CommandOutcome.Done(long revision) -> numbers = new long[] {revision};
      case CommandOutcome.Compacted _,
          CommandOutcome.LoggedIn _,
          CommandOutcome.Alarms _,
          CommandOutcome.MembersChanged _ ->
          throw new IllegalArgumentException("not the outcome of a write with an ID: " + outcome);
    }
    cache.record(write.writeId(), write.caller().user(), kind, numbers);
  }

  /** The recorded outcome for another attempt of a write. */
  static CommandOutcome replay(RetryCache cache, Command write) {
    WriteRecord record = cache.lastIn(write.writeId().slot());
    long[] numbers = record.outcome();
    if (record.kind() == ERROR) {
      return new CommandOutcome.Failed(FINAL_ERRORS.get((int) numbers[0]));
    } else if (record.kind() != write.kind().fieldNumber()) {
      return OTHER_REQUEST;
    }
    return switch (write.kind()) {
      case LEASE_GRANT -> new CommandOutcome.LeaseGranted(numbers[0], numbers[1], numbers[2]);
      case LEASE_REVOKE -> new CommandOutcome.Done(numbers[0]);
      default ->
          ResultSummary.expand(numbers, write.op())
              .<CommandOutcome>map(CommandOutcome.Executed::new)
              .orElse(OTHER_REQUEST);
    };
  }
}
