package dev.balsa.server.api.gateway;

import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.ShortageStatus;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.wire.GrpcTimeout;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Attributes;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Serves JSON requests with the handlers of the gRPC services. Thread-safe. */
public final class Gateway {

  private static final Log LOG = Log.of(Gateway.class);

  /** The maximum number of messages in a request body. */
  static final int MAX_MESSAGES = 1_024;

  /** Larger messages are converted from and to JSON in the background. */
  static final int LARGE_BYTES = 64 << 10;

  /** The response to a body that is not UTF-8: decoded, different names could become equal. */
  public static final String NOT_TEXT =
      JsonMessages.error(
          Status.INVALID_ARGUMENT.withDescription("proto: syntax error: invalid UTF-8 in string"));

  private static final String PREFIX = "/v3/";
  private static final String OLD_PREFIX = "/v3beta/";
  private static final String TIMEOUT = "grpc-timeout";
  private static final String METADATA_PREFIX = "grpc-metadata-";

  /** Header names that are valid as gRPC metadata; others are not passed on. */
  private static final Pattern METADATA_NAME = Pattern.compile("[0-9a-z_.-]+");

  private final Routes routes;
  private final BackgroundQueue converters;
  private final UnknownPathLog unknownPaths;

  private interface UnknownPathLog {
    void log(String path, Metadata headers, Attributes connection);
  }

  public Gateway(ApiServices api) {
    this.unknownPaths = api::logUnknownPath;
    this.routes = new Routes(api.services(), api.unknownMethods());
    this.converters = new BackgroundQueue(api::execute, api.memory().plan().maxJsonConversions());
  }

  /** Creates the gateway of a process that is no member, whose handlers pass the calls on. */
  public Gateway(HandlerRegistry handlers, BackgroundQueue converters) {
    this.unknownPaths = (_, _, _) -> {};
    this.routes = new Routes(List.of(), handlers);
    this.converters = converters;
  }

  /** Returns the full name of the gRPC method of a path; null if it has none. */
  public static String methodOf(String path) {
    return Routes.methodOf(path);
  }

  /** Whether a path belongs to the gateway, even if no method has it. */
  public static boolean owns(String path) {
    return path.startsWith(PREFIX) || path.startsWith(OLD_PREFIX);
  }

  /**
   * Starts serving a request.
   *
   * @param headers the request's headers, names in lower case; those that start with {@code
   *     grpc-metadata-} are metadata of the call, and so is {@code authorization}; {@code
   *     grpc-timeout} is its timeout
   * @param body JSON, one message or several
   * @return the call in progress; null if it was refused
   */
  public GatewayCall open(
      String httpMethod,
      String path,
      Map<String, String> headers,
      String body,
      GatewayReply reply) {
    Routes.Route route = routes.find(canonical(path));
    if (route == null) {
      return refuseUnknown(path, headers, reply);
    }
    if (!httpMethod.equals("POST")) {
      return refuse(Status.UNIMPLEMENTED.withDescription("Method Not Allowed"), reply);
    }
    LocalCall<?, ?> call = new LocalCall<>(route.method(), route, converters, reply);
    if (!limitTime(call, headers)) {
      return call;
    }
    Metadata metadata = metadata(headers);
    if (body.length() <= LARGE_BYTES) {
      beginning(call, route, body, metadata).run();
      return call;
    }
    if (!call.convert(() -> call.execute(beginning(call, route, body, metadata)), () -> {})) {
      call.refuse(ShortageStatus.of(call)); // ends its timeout, too
    }
    return call;
  }

  /** Parses a body; returns the next step, which the reply's executor has to run. */
  private static Runnable beginning(
      LocalCall<?, ?> call, Routes.Route route, String body, Metadata metadata) {
    List<byte[]> messages;
    try {
      messages =
          route.takesMany()
              ? JsonMessages.parseAll(body, route.request(), MAX_MESSAGES, true)
              : List.of(JsonMessages.parse(body, route.request()));
    } catch (IllegalArgumentException e) {
      return () -> call.refuse(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
    } catch (RuntimeException e) { // the client waits for a response
      LOG.error("failed to read request body", e);
      return () -> call.refuse(Status.INTERNAL.withDescription("unreadable request: " + e));
    }
    return () -> call.start(metadata, messages);
  }

  /**
   * Starts a call whose messages arrive one by one ({@link GatewayCall#message}), as over
   * WebSocket.
   *
   * @return the call in progress; null if the path does not exist
   */
  public GatewayCall openStream(String path, Map<String, String> headers, GatewayReply reply) {
    Routes.Route route = routes.find(canonical(path));
    if (route == null) {
      return refuseUnknown(path, headers, reply);
    }
    LocalCall<?, ?> call =
        new LocalCall<>(route.method(), route, converters, reply).withOpenInput();
    if (limitTime(call, headers)) {
      call.start(metadata(headers), List.of());
    }
    return call;
  }

  /** Starts the client's timeout; false if it was invalid and the call has been refused. */
  private static boolean limitTime(LocalCall<?, ?> call, Map<String, String> headers) {
    String timeout = headers.get(TIMEOUT);
    long nanos = timeout == null ? 0 : GrpcTimeout.nanosOf(timeout);
    if (nanos < 0) {
      call.refuse(Status.INVALID_ARGUMENT.withDescription("invalid grpc-timeout: " + timeout));
      return false;
    } else if (nanos > 0) { // in etcd, too, 0 is no limit
      call.limitTime(nanos);
    }
    return true;
  }

  private static String canonical(String path) {
    return path.startsWith(OLD_PREFIX) ? PREFIX + path.substring(OLD_PREFIX.length()) : path;
  }

  private static GatewayCall refuse(Status status, GatewayReply reply) {
    reply.answer(JsonMessages.httpStatus(status.getCode()), JsonMessages.error(status));
    return null;
  }

  private GatewayCall refuseUnknown(String path, Map<String, String> headers, GatewayReply reply) {
    unknownPaths.log(path, metadata(headers), reply.connection());
    return refuse(Status.NOT_FOUND.withDescription("Not Found"), reply);
  }

  private static Metadata metadata(Map<String, String> headers) {
    Metadata metadata = new Metadata();
    headers.forEach(
        (name, value) -> {
          String key =
              name.startsWith(METADATA_PREFIX) ? name.substring(METADATA_PREFIX.length()) : name;
          boolean passed = name.startsWith(METADATA_PREFIX) || name.equals("authorization");
          if (passed
              && METADATA_NAME.matcher(key).matches()
              && !key.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
            metadata.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), value);
          }
        });
    return metadata;
  }
}
