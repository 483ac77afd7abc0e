package dev.balsa.server.api.pages;

import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.LogLevel;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Pages for operators: the log level, and profiles of the JVM.
 *
 * <p>With authentication enabled they require the root role, and a token as for the gateway: {@code
 * Authorization: TOKEN}. Without it, every client that reaches the client port may use them, just
 * as it may delete every key. Ports that serve only metrics and health checks never have them.
 */
final class OperatorPages {

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** Handles a request; replies once, immediately or later. */
  @FunctionalInterface
  interface Page {
    void serve(HttpRequestIn request, Consumer<PageResponse> reply);
  }

  private final Authority authority;
  private final Map<String, Page> pages = new TreeMap<>();

  /** Null if profiles are disabled. */
  private final PprofPages profiles;

  /**
   * @param logLevel empty if the log belongs to an embedding application
   * @param profiles whether profiles of the JVM are enabled
   */
  OperatorPages(
      Authority authority,
      BackgroundExecutor background,
      Optional<LogLevel> logLevel,
      boolean profiles) {
    this.authority = authority;
    logLevel.ifPresent(level -> pages.put("/config/local/log", new LogLevelPage(level)));
    this.profiles = profiles ? new PprofPages(background) : null;
    if (profiles) {
      pages.putAll(this.profiles.pages());
    }
  }

  /** Stops recordings in progress. Idempotent. */
  void stop() {
    if (profiles != null) {
      profiles.stop();
    }
  }

  boolean owns(String path) {
    return pages.containsKey(path);
  }

  void serve(HttpRequestIn request, Consumer<PageResponse> reply) {
    EtcdError refused = refusal(request);
    if (refused != null) {
      int status = refused == EtcdError.PERMISSION_DENIED ? 403 : 401;
      reply.accept(PageResponse.error(status, refused.text()));
    } else {
      pages.get(request.query().path()).serve(request, reply);
    }
  }

  private EtcdError refusal(HttpRequestIn request) {
    if (!authority.isEnabled()) {
      return null;
    }
    Metadata headers = new Metadata();
    String token = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    if (token != null) {
      headers.put(AUTHORIZATION, token);
    }
    Credentials shown = Credentials.of(headers, io.grpc.Attributes.EMPTY);
    return authority.check(shown, AuthSnapshot::mayAdminister);
  }
}
