package dev.balsa.jepsen.apps;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.api.WatchResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The bugs that are planted around the client, each with the check that must find it. */
@SuppressWarnings("ImmutableEnumChecker") // never changed
enum ClientBug {
  /** The client counts on more time than a renewal has granted. */
  LONG_RENEWALS("lease-overrated", WorkloadKind.LOCK, ClientBug::longRenewals),
  RENEWAL_COUNTED_FROM_ANSWER(
      "lease-overrated", WorkloadKind.LOCK, LeaseBugs::renewalCountedFromAnswer),
  GRANT_COUNTED_FROM_ANSWER(
      "lease-overrated", WorkloadKind.LOCK, LeaseBugs::grantCountedFromAnswer),
  WALL_CLOCK_IGNORED("lease-overrated", WorkloadKind.LOCK, LeaseBugs::wallClockIgnored),
  /** Every holder of a semaphore sees only itself in the queue. */
  UNSEEN_HOLDERS("two-holders", WorkloadKind.SEMAPHORE, ClientBug::unseenHolders),
  /** Writers and readers see only themselves in the queue. */
  UNSEEN_READERS("two-holders", WorkloadKind.READ_WRITE, ClientBug::unseenHolders),
  TRUNCATED_TOKEN("token-order", WorkloadKind.REENTRANT, ClientBug::truncatedToken),
  WRONG_KEY_RELEASED("ownerless-key", WorkloadKind.ELECTION, ClientBug::wrongKeyReleased),
  WAITERS_HEAR_NOTHING("waiter-starved", WorkloadKind.LOCK, ClientBug::lostEvents),
  FREE_LOCK_LOOKS_TAKEN("free-lock", WorkloadKind.REENTRANT, ClientBug::phantomHolder),
  CALLBACK_DROPPED("reply-pending", WorkloadKind.COUNTER, ClientBug::droppedCallback),
  EXECUTED_BUT_REFUSED("no-effect", WorkloadKind.CACHE, ClientBug::refusedPuts),
  VALUE_NOT_SENT("write-lost", WorkloadKind.CACHE, ClientBug::valueNotSent),
  ADDITION_REPEATED("counted-twice", WorkloadKind.COUNTER, ClientBug::repeatedAdditions),
  RETRY_AT_OLDER_SERVER("write-twice", WorkloadKind.WRITES, WriteBugs::retriesAtOlderServer),
  RESTORE_WITHOUT_RECORDS("write-twice", WorkloadKind.WRITES, WriteBugs::restoreWithoutRecords),
  PREVIOUS_FORGOTTEN("write-result", WorkloadKind.WRITES, WriteBugs::previousForgotten),
  WRITES_SWAPPED("write-order", WorkloadKind.WRITES, WriteBugs::writesSwapped),
  UPDATE_LOST("map-linearizable", WorkloadKind.MAP, MapBugs::updateLost),
  UPDATE_DOUBLED("map-linearizable", WorkloadKind.MAP, MapBugs::updateDoubled),
  RESULT_STALE("map-linearizable", WorkloadKind.MAP, MapBugs::resultStale),
  TTL_DROPPED("map-ttl", WorkloadKind.MAP, MapBugs::ttlDropped),
  OWN_WRITE_MISSED("own-write", WorkloadKind.MAP, MapBugs::eventsSkipped),
  RECORD_STORED_BUT_REFUSED("no-effect", WorkloadKind.MAP, MapBugs::executedButRefused),
  SHORT_LEASES("expired-early", WorkloadKind.EXPIRY, ClientBug::shortLeases),
  RESULT_TOO_HIGH("counter-result", WorkloadKind.COUNTER, ClientBug::doubledCells),
  CELL_WITHOUT_LEASE("counter-splits", WorkloadKind.EXPIRY, ClientBug::cellWithoutLease),
  LAST_LEADER_REMEMBERED("observer-behind", WorkloadKind.ELECTION, ClientBug::staleLeader),
  LEASE_LEAKED("ownerless-lease", WorkloadKind.REGISTRATION, ClientBug::leakedLease),
  CACHE_HEARS_NOTHING("cache-differs", WorkloadKind.CACHE, ClientBug::lostEvents),
  ENDPOINT_WITHOUT_LEASE("registration", WorkloadKind.REGISTRATION, ClientBug::leaseNotSent),
  YOUNGEST_CANDIDATE_LEADS("token-order", WorkloadKind.JOB, RecipeBugs::candidatesReversed),
  ATTEMPTS_FORGOTTEN("job-repeat", WorkloadKind.JOB, RecipeBugs::attemptsForgotten),
  RECORD_AHEAD("job-missed", WorkloadKind.JOB, () -> RecipeBugs.recordShifted(12)),
  RECORD_BEHIND("job-order", WorkloadKind.JOB, () -> RecipeBugs.recordShifted(-12)),
  JOB_NEVER_DUE("job-stalled", WorkloadKind.JOB, RecipeBugs::pauseImagined),
  OWNER_OUTSTAYS_LEASE("two-holders", WorkloadKind.PARTITIONS, ClientBug::longRenewals),
  GROUP_HEARS_NOTHING("partition-balance", WorkloadKind.PARTITIONS, ClientBug::lostEvents),
  PHANTOM_INSTANCE("partition-moves", WorkloadKind.PARTITIONS, RecipeBugs::phantomInstance),
  LOSS_TOLD_IN_TURN("partition-loss", WorkloadKind.PARTITIONS, RecipeBugs::lossToldInTurn),
  NUMBER_UNCHECKED("partition-count", WorkloadKind.PARTITIONS, RecipeBugs::numberUnchecked),
  RESTLESS_GROUP("idle-writes", WorkloadKind.PARTITIONS, RecipeBugs::leasesDroppedWhenQuiet),
  TASK_DROPPED("task-lost", WorkloadKind.QUEUE, QueueBugs::valueMissed),
  RUNNING_TASK_TAKEN_BACK("two-holders", WorkloadKind.QUEUE, QueueBugs::workersUnseen),
  GROUP_REORDERED("task-order", WorkloadKind.QUEUE, QueueBugs::headOverlooked);

  final String check;
  private final WorkloadKind workload;
  private final Supplier<Plant> plant;

  ClientBug(String check, WorkloadKind workload, Supplier<Plant> plant) {
    this.check = check;
    this.workload = workload;
    this.plant = plant;
  }

  AppSettings settings(long seed) {
    Set<AppFault> faults =
        switch (this) {
          case LONG_RENEWALS, OWNER_OUTSTAYS_LEASE -> EnumSet.of(AppFault.STALL);
          case LOSS_TOLD_IN_TURN -> EnumSet.of(AppFault.STALL, AppFault.REVOKE);
          case RENEWAL_COUNTED_FROM_ANSWER, GRANT_COUNTED_FROM_ANSWER -> EnumSet.of(AppFault.STALL);
          case RETRY_AT_OLDER_SERVER -> EnumSet.of(AppFault.LOSS);
          case RESTORE_WITHOUT_RECORDS -> EnumSet.of(AppFault.RESTORE);
          case WALL_CLOCK_IGNORED -> EnumSet.of(AppFault.SLEEP);
          case ATTEMPTS_FORGOTTEN -> EnumSet.of(AppFault.KILL, AppFault.THROW);
          default -> Set.of();
        };
    return new AppSettings(seed, EnumSet.of(workload), faults);
  }

  Plant plant() {
    return plant.get();
  }

  private static <T> Plant responses(Class<T> type, UnaryOperator<T> change) {
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        return type.isInstance(real) ? change.apply(type.cast(real)) : real;
      }
    };
  }

  private static <T> Plant requests(Class<T> type, UnaryOperator<T> change) {
    return new Tampering() {
      @Override
      Object request(Object real) {
        return type.isInstance(real) ? change.apply(type.cast(real)) : real;
      }
    };
  }

  private static Plant longRenewals() {
    return responses(
        LeaseKeepAliveResponse.class, real -> real.toBuilder().setTTL(real.getTTL() * 4).build());
  }

  private static Plant shortLeases() {
    return requests(LeaseGrantRequest.class, real -> real.toBuilder().setTTL(1).build());
  }

  private static Plant doubledCells() {
    UnaryOperator<RangeResponse> doubled =
        cells -> cells.toBuilder().addAllKvs(cells.getKvsList()).build();
    return responses(TxnResponse.class, real -> withRanges(real, doubled));
  }

  private static Plant cellWithoutLease() {
    return requests(
        TxnRequest.class,
        real -> {
          TxnRequest.Builder changed = real.toBuilder();
          changed.getSuccessBuilderList().stream()
              .filter(step -> step.getRequestPut().getKey().toStringUtf8().contains("#/"))
              .forEach(step -> step.getRequestPutBuilder().clearLease());
          return changed.build();
        });
  }

  private static Plant staleLeader() {
    return new Tampering() {
      private List<KeyValue> last = List.of();

      @Override
      Object response(AppRun run, Object real) {
        if (!(real instanceof RangeResponse range)) {
          return real;
        }
        last =
            range.getKvsList().stream().anyMatch(kv -> kv.getLease() != 0)
                ? range.getKvsList()
                : last;
        return range.toBuilder().clearKvs().addAllKvs(last).build();
      }
    };
  }

  /** A grant leaves a second lease behind, which is renewed for ever. */
  private static Plant leakedLease() {
    return new Tampering() {
      private boolean leaked;

      @Override
      Object response(AppRun run, Object real) {
        if (real instanceof LeaseGrantResponse granted && !leaked) {
          leaked = true;
          Duration ttl = Duration.ofSeconds(granted.getTTL());
          var unused = run.activeApplications().get(0).client.leases().grant(ttl);
        }
        return real;
      }
    };
  }

  private static Plant lostEvents() {
    return responses(WatchResponse.class, real -> real.getEventsCount() > 0 ? null : real);
  }

  private static Plant unseenHolders() {
    return responses(
        TxnResponse.class,
        real ->
            withRanges(
                real,
                queue -> {
                  long own = real.getHeader().getRevision();
                  var keys =
                      queue.getKvsList().stream()
                          .filter(kv -> kv.getLease() == 0 || kv.getCreateRevision() == own);
                  return queue.toBuilder().clearKvs().addAllKvs(keys.toList()).build();
                }));
  }

  private static Plant phantomHolder() {
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        return run.isQuiet() && real instanceof TxnResponse txn
            ? withRanges(txn, ClientBug::withOlderKey)
            : real;
      }
    };
  }

  private static RangeResponse withOlderKey(RangeResponse queue) {
    var older =
        queue.getKvs(0).toBuilder()
            .setKey(ByteString.copyFromUtf8("reentrant/1"))
            .setLease(1)
            .setCreateRevision(1);
    return queue.toBuilder().addKvs(0, older).setCount(queue.getCount() + 1).build();
  }

  private static TxnResponse withRanges(TxnResponse real, UnaryOperator<RangeResponse> change) {
    TxnResponse.Builder changed = real.toBuilder();
    for (ResponseOp.Builder op : changed.getResponsesBuilderList()) {
      if (op.getResponseRange().getKvsCount() > 0) {
        op.setResponseRange(change.apply(op.getResponseRange()));
      }
    }
    return changed.build();
  }

  private static Plant truncatedToken() {
    return new Plant() {
      @Override
      long token(long real) {
        return real & 0xf;
      }
    };
  }

  private static Plant wrongKeyReleased() {
    var other = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("other"));
    return requests(
        TxnRequest.class,
        real -> {
          TxnRequest.Builder changed = real.toBuilder();
          List<RequestOp.Builder> steps = changed.getSuccessBuilderList();
          steps.stream()
              .filter(RequestOp.Builder::hasRequestDeleteRange)
              .forEach(step -> step.setRequestDeleteRange(other));
          return changed.build();
        });
  }

  private static Plant valueNotSent() {
    return requests(PutRequest.class, real -> real.toBuilder().clearValue().build());
  }

  private static Plant leaseNotSent() {
    return requests(PutRequest.class, real -> real.toBuilder().clearLease().build());
  }

  private static Plant droppedCallback() {
    return new Plant() {
      private int callbacks;

      @Override
      Executor callbacks(Executor real) {
        return callback -> {
          if (++callbacks != 20) {
            real.execute(callback);
          }
        };
      }
    };
  }

  private static Plant refusedPuts() {
    return new Tampering() {
      @Override
      Status status(Object response, Status real) {
        return response instanceof PutResponse
            ? Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied")
            : real;
      }
    };
  }

  /** The client takes a transaction for refused, and sends it again. */
  private static Plant repeatedAdditions() {
    return new Tampering() {
      @Override
      Object request(Object real) {
        return WriteBugs.withoutId(real);
      }

      @Override
      Status status(Object response, Status real) {
        return response instanceof TxnResponse txn && txn.getSucceeded()
            ? Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests")
            : real;
      }
    };
  }
}
