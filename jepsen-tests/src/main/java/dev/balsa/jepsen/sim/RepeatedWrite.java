package dev.balsa.jepsen.sim;

import com.google.protobuf.Message;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.ApiResponseConverter;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import io.grpc.Status;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A write with an ID that is sent several times, to any members: soon, as by an impatient client,
 * and much later, as by a member that wakes up. The history has it once, with the first definite
 * answer.
 */
final class RepeatedWrite {
  private static final long MILLI = 1_000_000L;
  private static final Set<String> FINAL_ERRORS =
      Set.of(
          Refusals.COMPACTED,
          Refusals.FUTURE_REVISION,
          Refusals.LEASE_NOT_FOUND,
          Refusals.LEASE_EXISTS);

  private final SimWorld world;
  private final Request request;
  private final WriteId id;
  private final SimAnswer answer;

  /** The first reply or final error; null before. */
  private Object outcome;

  RepeatedWrite(SimWorld world, Request request, WriteId id, SimAnswer answer) {
    this.world = world;
    this.request = request;
    this.id = id;
    this.answer = answer;
  }

  /** Whether a request goes through the log, and can have an ID. */
  static boolean fits(Request request) {
    ApiRequestConverter.Call call = ApiRequestConverter.call(request);
    if (call.message() instanceof TxnRequest txn) {
      return !Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
          .allMatch(RequestOp::hasRequestRange);
    }
    return WriteMethods.aliasOf(call.method()) != null;
  }

  /**
   * Sends the first attempt to a machine, and schedules the others.
   *
   * @param stopped whether the cluster is to come to rest
   */
  void start(Machine first, SimRandom random, BooleanSupplier stopped) {
    send(first);
    for (long millis : new long[] {random.logBetween(1, 1_000), random.logBetween(1_000, 30_000)}) {
      world.schedule.forClient(
          millis * MILLI,
          () -> {
            Machine machine = world.machine(random.nextInt(world.machines.size()));
            if (!stopped.getAsBoolean() && machine.serves()) {
              machine.after(0, Kind.CLIENT, () -> send(machine));
            }
          });
    }
  }

  private void send(Machine machine) {
    ApiRequestConverter.Call call = ApiRequestConverter.call(request);
    MemberServices services = machine.counter();
    services.loggedIn(
        () ->
            services.unary(
                WriteMethods.aliasOf(call.method()),
                id.addTo((Message) call.message()),
                response -> replied(ApiResponseConverter.reply(response)),
                this::failed),
        this::failed);
  }

  private void replied(RecordedReply reply) {
    if (isFirst(reply)) {
      answer.reply(reply);
    }
  }

  private void failed(Status status) {
    String error = String.valueOf(status.getDescription());
    if (!FINAL_ERRORS.contains(error)) {
      answer.failed(error + ", but another attempt may succeed");
    } else if (isFirst(error)) {
      answer.failed(error);
    }
  }

  private boolean isFirst(Object next) {
    if (outcome == null) {
      outcome = next;
      return true;
    } else if (!outcome.equals(next)) {
      String text = request + " is answered with " + outcome + " and with " + next;
      // Not here, where the member would take it for a failure of its connection.
      world.schedule.forClient(
          0,
          () -> {
            throw BrokenPromiseException.safety("exactly-once", text);
          });
    }
    world.count("writes answered again");
    return false;
  }
}
