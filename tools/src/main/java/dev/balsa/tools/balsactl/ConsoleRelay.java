package dev.balsa.tools.balsactl;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WatchGrpc;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.RetryLaterException;
import dev.balsa.server.api.console.Console;
import dev.balsa.server.api.console.ConsoleRequest;
import dev.balsa.server.api.console.ConsoleResponse;
import dev.balsa.server.api.gateway.Gateway;
import dev.balsa.server.api.gateway.JsonMessages;
import dev.balsa.server.api.wire.MethodCatalog;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Passes the calls of the console's pages on to a member, with the command's credentials. Other
 * accounts of this machine can reach the port, so every call has to show the token of the link.
 * Thread-safe.
 */
final class ConsoleRelay extends HandlerRegistry implements Console.CallHandler {

  private static final Status NO_TOKEN =
      Status.PERMISSION_DENIED.withDescription(
          "the token is missing or from an earlier start: open the link that balsactl console has printed");

  /** For defragmentation and compaction, whose time grows with the store. */
  private static final Duration MAINTENANCE_TIMEOUT = Duration.ofMinutes(10);

  private final Set<String> reads =
      Console.readOnlyPaths().stream().map(Gateway::methodOf).collect(Collectors.toSet());

  private final CurrentMember member;
  private final byte[] token;
  private final Duration timeout;

  ConsoleRelay(CurrentMember member, String token, Duration timeout) {
    this.member = member;
    this.token = token.getBytes(StandardCharsets.UTF_8);
    this.timeout = timeout;
  }

  /** Runs a task that may wait, and returns true. */
  static boolean inBackground(Runnable task) {
    Thread.ofVirtual().name("balsactl-console").start(task);
    return true;
  }

  private boolean admits(Credentials shown) {
    return shown.token() != null
        && MessageDigest.isEqual(token, shown.token().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void serve(String name, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    Consumer<Status> fail =
        status ->
            reply.accept(ConsoleResponse.error(JsonMessages.httpStatus(status.getCode()), status));
    if (!admits(request.credentials())) {
      fail.accept(NO_TOKEN);
      return;
    }
    attempt(
        () -> {
          if (name.equals("about")) {
            member.checkLogin(); // this call takes an expired token for none
          }
          byte[] json = member.call(name, request.body()).getValue().toByteArray();
          reply.accept(ConsoleResponse.json(json));
        },
        fail);
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
    return relayed(MethodCatalog.method(name));
  }

  private <Q, A> ServerMethodDefinition<Q, A> relayed(MethodDescriptor<Q, A> method) {
    return ServerMethodDefinition.create(method, this::start);
  }

  private <Q, A> ServerCall.Listener<Q> start(ServerCall<Q, A> call, Metadata headers) {
    Consumer<Status> fail = status -> call.close(status, new Metadata());
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    if (!admits(Credentials.of(headers, call.getAttributes()))) {
      fail.accept(NO_TOKEN);
      return new ServerCall.Listener<>() {};
    } else if (method.getType() != MethodDescriptor.MethodType.UNARY) {
      // A member that is cut off from its leader would just report no more changes.
      boolean requireLeader = method.equals(WatchGrpc.getWatchMethod());
      RelayedStream<Q, A> stream = new RelayedStream<>(call);
      attempt(() -> stream.start(member.newStream(method, requireLeader)), fail);
      return stream;
    }
    call.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        attempt(
            () -> {
              call.sendMessage(send(method, request));
              call.close(Status.OK, new Metadata());
            },
            fail);
      }
    };
  }

  private <Q, A> A send(MethodDescriptor<Q, A> method, Q request) {
    if (!reads.contains(method.getFullMethodName())) {
      boolean slow =
          method.equals(MaintenanceGrpc.getDefragmentMethod())
              || method.equals(KVGrpc.getCompactMethod());
      return member.write(method, request, slow ? MAINTENANCE_TIMEOUT : timeout);
    }
    A answer = member.read(method, request);
    // The pages ask for the status every few seconds, and so leave a member that is cut off.
    if (lacksLeader(answer)) {
      member.prefer(method, request, other -> !lacksLeader(other));
    }
    return answer;
  }

  private static boolean lacksLeader(Object answer) {
    return answer instanceof StatusResponse status && status.getLeader() == 0;
  }

  /** Runs a step in the background; the browser waits for its failure, too. */
  private static void attempt(Runnable step, Consumer<Status> fail) {
    boolean unused =
        inBackground(
            () -> {
              try {
                step.run();
              } catch (BalsaException e) {
                fail.accept(statusOf(e));
              } catch (RuntimeException e) {
                fail.accept(Status.INTERNAL.withDescription(BalsaCtl.explain(e)));
              }
            });
  }

  /** The member's own words, which the pages know, or else those of the client. */
  private static Status statusOf(BalsaException failure) {
    Status status = Status.fromThrowable(failure);
    boolean refused =
        failure instanceof InvalidRequestException
            || failure instanceof NotAllowedException
            || failure instanceof RetryLaterException;
    return refused && status.getDescription() != null
        ? status
        : Status.UNAVAILABLE.withDescription(BalsaCtl.explain(failure));
  }
}
