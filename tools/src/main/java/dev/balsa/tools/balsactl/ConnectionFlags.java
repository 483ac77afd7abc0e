package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.tools.grammar.DurationConverter;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The global flags for connections: TLS, keep-alive and message sizes. */
final class ConnectionFlags {

  private static final String SCHEME_END = "://";

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "The join secret of the cluster; all TCP endpoints then use TLS.")
  private Path secretFile;

  @Option(
      names = "--secret",
      paramLabel = "SECRET",
      scope = ScopeType.INHERIT,
      description = "The join secret itself. Other users can see flags: prefer ETCDCTL_SECRET.")
  private String secret;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "CA certificates for verifying servers (PEM).")
  private Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "Client certificate (PEM).")
  private Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "The private key of --cert (PEM, PKCS #8).")
  private Path key;

  @Option(
      names = "--insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      scope = ScopeType.INHERIT,
      description =
          "Without another TLS flag, use no TLS for endpoints without a scheme (default:"
              + " ${DEFAULT-VALUE}).")
  private boolean insecure = true;

  @Option(
      names = "--insecure-skip-tls-verify",
      scope = ScopeType.INHERIT,
      description = "Accept any server certificate. Only for tests: anyone can pose as the server.")
  private boolean unverified;

  @Option(
      names = "--keepalive-time",
      paramLabel = "TIME",
      scope = ScopeType.INHERIT,
      converter = DurationConverter.class,
      description =
          "Idle time before a keepalive ping is sent while a response is pending (default: 2.5s).")
  private Duration keepAliveTime;

  @Option(
      names = "--keepalive-timeout",
      paramLabel = "TIME",
      scope = ScopeType.INHERIT,
      converter = DurationConverter.class,
      description =
          "Timeout of a keepalive ping; the larger of the two keepalive values applies to both.")
  private Duration keepAliveTimeout;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "BYTES",
      scope = ScopeType.INHERIT,
      description = "Maximum size of a request (default: the server's limit).")
  private int maxRequestBytes;

  @Option(
      names = "--max-recv-bytes",
      paramLabel = "BYTES",
      scope = ScopeType.INHERIT,
      description = "Maximum size of a response (default: unlimited).")
  private int maxResponseBytes;

  /** The flags for other servers. */
  static ConnectionFlags of(
      Path secretFile, Path authorities, Path certificate, Path key, boolean insecure) {
    ConnectionFlags flags = new ConnectionFlags();
    flags.secretFile = secretFile;
    flags.authorities = authorities;
    flags.certificate = certificate;
    flags.key = key;
    flags.insecure = insecure;
    return flags;
  }

  private boolean isSecure() {
    return hasSecret() || hasCertificateFlags() || !insecure;
  }

  private boolean hasSecret() {
    return secretFile != null || secret != null;
  }

  private boolean hasCertificateFlags() {
    return authorities != null || certificate != null || key != null || unverified;
  }

  private SharedSecrets secrets() {
    if (hasCertificateFlags() || (secretFile != null && secret != null)) {
      throw new UserError(
          UserError.BAD_ARGS,
          "use only one of --secret-file, --secret and the flags for certificates");
    }
    try {
      return secret == null ? SharedSecrets.read(secretFile) : SharedSecrets.of(secret);
    } catch (IOException | IllegalArgumentException e) {
      throw new UserError(
          UserError.BAD_ARGS, (secret == null ? "--secret-file: " : "--secret: ") + e.getMessage());
    }
  }

  /** Whether none of these flags is set. */
  boolean isDefault() {
    return !isSecure()
        && keepAliveTime == null
        && keepAliveTimeout == null
        && maxRequestBytes == 0
        && maxResponseBytes == 0;
  }

  /** The URL of an endpoint; as in etcdctl, the TLS flags choose the scheme if it has none. */
  String url(String endpoint) {
    String url =
        endpoint.contains(SCHEME_END) || endpoint.startsWith("unix")
            ? endpoint
            : (isSecure() ? "https" : "http") + SCHEME_END + endpoint;
    url = hasSecret() ? url.replaceFirst("(?i)^http:", "https:") : url;
    // For Go, an address without a host is on this machine.
    return url.startsWith("http") ? url.replace("://:", "://127.0.0.1:") : url;
  }

  void into(BalsaClient.Builder builder) {
    builder.tls(tls());
    Duration time = Objects.requireNonNullElse(keepAliveTime, Duration.ZERO);
    Duration timeout = Objects.requireNonNullElse(keepAliveTimeout, Duration.ZERO);
    Duration longer = time.compareTo(timeout) > 0 ? time : timeout;
    if (!longer.isZero()) {
      builder.silenceLimit(longer);
    }
  }

  /** Limits the sizes of requests and responses. */
  ClientInterceptor sizeLimits() {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        CallOptions limited = options;
        if (maxRequestBytes > 0) {
          limited = limited.withMaxOutboundMessageSize(maxRequestBytes);
        }
        if (maxResponseBytes > 0) {
          limited = limited.withMaxInboundMessageSize(maxResponseBytes);
        }
        return next.newCall(method, limited);
      }
    };
  }

  private static void requireName(Path file, String flag) {
    if (file != null && file.toString().isEmpty()) {
      throw new UserError(UserError.BAD_ARGS, "empty string is passed to " + flag + " option");
    }
  }

  /** Refuses empty file names, unless no server needs the files. */
  void checkFor(List<String> servers) {
    boolean hasFiles = certificate != null || key != null || authorities != null;
    if (hasFiles && servers.stream().anyMatch(each -> url(each).matches("(?i)(https|unixs):.*"))) {
      requireName(certificate, "--cert");
      requireName(key, "--key");
      requireName(authorities, "--cacert");
    }
  }

  private Tls tls() {
    if (hasSecret()) {
      var unused = secrets(); // reports a mistake in the terms of the flags
      return secret == null ? Tls.secretFile(secretFile) : Tls.secret(secret);
    }
    if ((certificate == null) != (key == null)) {
      throw new UserError(
          UserError.BAD_ARGS,
          "KeyFile and CertFile must both be present: use --cert and --key together");
    }
    Tls verifying = authorities == null ? Tls.system() : Tls.trusting(authorities);
    Tls tls = unverified ? Tls.insecureSkipVerify() : verifying;
    return certificate == null ? tls : tls.identity(certificate, key);
  }
}
