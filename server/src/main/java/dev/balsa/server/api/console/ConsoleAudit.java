package dev.balsa.server.api.console;

import com.google.protobuf.ByteString;
import dev.balsa.api.RangeRequest;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.audit.AuditedClient;
import dev.balsa.server.api.audit.AuditedRequest;
import dev.balsa.server.api.audit.MethodAudit;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Adds the console's calls that do not go through the gateway to the audit log.
 *
 * @param methods the methods that are logged, by their names in the log
 */
record ConsoleAudit(Map<String, MethodAudit> methods, Clock clock) {

  static final String TREE = "ConsoleTree";
  static final String CHANGES = "ConsoleChanges";
  static final String TOP = "ConsoleTop";

  // What gRPC clients can ask, too, has the name of that method.
  static final String MEMBER = "Status";
  static final String REVISION_AT = "RevisionAt";
  static final String TIME_OF = "TimeOf";

  private static final String SERVICE = "balsa";

  /** Logs nothing. */
  static final ConsoleAudit NONE = new ConsoleAudit(Map.of(), null);

  /**
   * @param log null for no audit log
   */
  static ConsoleAudit of(AuditLog log, Authority authority, Clock clock) {
    if (log == null) {
      return NONE;
    }
    Map<String, MethodAudit> methods = new TreeMap<>();
    for (String name : List.of(TREE, CHANGES, TOP, MEMBER, REVISION_AT, TIME_OF)) {
      MethodAudit method = log.of(SERVICE, name, authority);
      if (method != null) {
        methods.put(name, method);
      }
    }
    return new ConsoleAudit(methods, clock);
  }

  /**
   * Serves a call and logs it with its result; refuses it if it must be logged but cannot be.
   *
   * @param name the method's name in the log
   * @param range the keys that the call reads; null for none
   * @param call serves the call, given the consumer of the response
   */
  void log(
      String name,
      KeyRange range,
      ConsoleRequest request,
      Credentials credentials,
      Consumer<ConsoleResponse> reply,
      Consumer<Consumer<ConsoleResponse>> call) {
    MethodAudit method = methods.get(name);
    if (method == null) {
      call.accept(reply);
      return;
    }
    AuditedRequest logged =
        method.request(
            range == null ? new byte[0] : bytes(range),
            method.caller(credentials),
            client(request));
    if (!logged.reserve()) {
      reply.accept(ConsoleResponse.error(503, 14, "the audit log cannot be written"));
      return;
    }
    long startNanos = clock.nanoTime();
    call.accept(
        answer -> {
          long now = clock.nanoTime();
          logged.ended(StatusNames.of(answer.result()), null, null, now, now - startNanos);
          reply.accept(answer);
        });
  }

  /** Logs a call that was refused before it was clear what it was about. */
  void refused(String name, ConsoleRequest request, Credentials credentials, Status.Code result) {
    MethodAudit method = methods.get(name);
    if (method != null) {
      method.refused(credentials, client(request), StatusNames.of(result), clock.nanoTime());
    }
  }

  private static AuditedClient client(ConsoleRequest request) {
    return AuditedClient.of(request.connection(), task -> false);
  }

  /** The request for a range over gRPC, where the range of all keys begins with a zero byte. */
  private static byte[] bytes(KeyRange range) {
    byte[] key = range.key().length == 0 ? new byte[1] : range.key();
    RangeRequest.Builder request = RangeRequest.newBuilder().setKey(ByteString.copyFrom(key));
    if (!range.isSingle()) {
      request.setRangeEnd(ByteString.copyFrom(range.isUnbounded() ? new byte[1] : range.end()));
    }
    return request.build().toByteArray();
  }
}
