package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.env.EndpointWait;
import dev.balsa.server.config.RawArguments;
import dev.balsa.tools.grammar.DurationConverter;
import dev.balsa.tools.output.FailureText;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The global flags, named as in etcdctl. Each can also be set by an environment variable: {@code
 * --dial-timeout} is {@code ETCDCTL_DIAL_TIMEOUT}; the flag wins.
 */
final class GlobalFlags {

  private static final String VARIABLE_PREFIX = "ETCDCTL_";
  private static final Set<String> SECRET = Set.of("--user", "--password");
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final String ENDPOINT = "127.0.0.1:2379";
  private static final String FORMAT = "simple";
  private static final int COMMAND_SECONDS = 5;
  private static final int DIAL_SECONDS = 2;

  /** How long a command waits for silent endpoints, which may belong to another cluster. */
  private static final Duration ENDPOINT_WAIT = Duration.ofSeconds(1);

  private static final String CLEAR = "http://";
  private static final Pattern HOST_PORT = Pattern.compile("[A-Za-z0-9_.-]+:[0-9]{1,5}");

  /** The JVM's proxy settings, which grpc-java's transport follows. */
  private static final List<String> PROXIES =
      List.of("https.proxyHost", "socksProxyHost", "java.net.useSystemProxies");

  @Option(
      names = "--endpoints",
      paramLabel = "URL,...",
      hideParamSyntax = true,
      scope = ScopeType.INHERIT,
      defaultValue = ENDPOINT,
      description = "Endpoints of the servers (default: ${DEFAULT-VALUE}).")
  private List<String> endpoints;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "FORMAT",
      scope = ScopeType.INHERIT,
      description = "Output format: fields, json, protobuf, simple, table (default: simple).")
  private String format = FORMAT;

  @Option(
      names = "--hex",
      scope = ScopeType.INHERIT,
      description =
          "Print keys and values, and IDs in fields and of members, as hexadecimal numbers.")
  private boolean hex;

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      scope = ScopeType.INHERIT,
      description = "User name, or name:password; without a password, the command asks for it.")
  private String user;

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      scope = ScopeType.INHERIT,
      description = "Password for --user, which is then only a name.")
  private String password;

  @Option(
      names = "--auth-jwt-token",
      paramLabel = "TOKEN",
      scope = ScopeType.INHERIT,
      description = "JSON Web Token, instead of --user and --password.")
  private String token;

  @Mixin private ConnectionFlags connection = new ConnectionFlags();

  @Mixin private DiscoveryFlags discovery = new DiscoveryFlags();

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      scope = ScopeType.INHERIT,
      converter = DurationConverter.class,
      description =
          "Timeout of short commands (default: "
              + COMMAND_SECONDS
              + "s), and of verify (default: 1h).")
  private Duration commandTimeout; // null unless it is given

  @Option(
      names = "--dial-timeout",
      paramLabel = "TIME",
      scope = ScopeType.INHERIT,
      defaultValue = DIAL_SECONDS + "s",
      converter = DurationConverter.class,
      description = "Timeout of connection attempts (default: ${DEFAULT-VALUE}).")
  private Duration dialTimeout;

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Print the settings, the state of connections, and the causes of errors.")
  private boolean debug;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  private List<String> discovered;

  /**
   * gRPC's logger, which would print a stack trace above our own message. Referenced here because a
   * logger that is garbage-collected loses its level.
   */
  private Logger grpcLog;

  /**
   * For {@link FastCommandPath}, which supports no other flags; null for a flag that was not given.
   */
  static GlobalFlags of(
      String endpoints, String format, String commandTimeout, String dialTimeout) {
    GlobalFlags flags = new GlobalFlags();
    flags.endpoints = List.of(endpoints == null ? ENDPOINT : endpoints);
    flags.format = format == null ? FORMAT : format;
    flags.commandTimeout = duration(commandTimeout, COMMAND_SECONDS);
    flags.dialTimeout = duration(dialTimeout, DIAL_SECONDS);
    return flags;
  }

  private static Duration duration(String text, int defaultSeconds) {
    return text == null
        ? Duration.ofSeconds(defaultSeconds)
        : new DurationConverter().convert(text);
  }

  /**
   * The default of a flag from its environment variable, without the trailing line breaks that
   * files of variables leave there. Secrets stay unchanged.
   */
  static String fromVariables(Map<String, String> environment, String flag) {
    String value = environment.get(variable(flag));
    if (value == null || SECRET.contains(flag)) {
      return value;
    }
    return value.isBlank() ? null : value.strip();
  }

  /** The environment variable of a flag. */
  static String variable(String flag) {
    return VARIABLE_PREFIX + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** The servers, as the user has typed them or DNS knows them. */
  List<String> endpoints() {
    if (discovered == null && discovery.isUsed()) {
      discovered = discovery.endpoints();
    }
    return discovered != null ? discovered : split(endpoints);
  }

  /** Splits lists at commas, without quotes and empty entries. */
  private static List<String> split(List<String> lists) {
    List<String> all = new ArrayList<>();
    for (String list : lists) {
      for (String each : list.replace("\"", "").split(",", -1)) {
        if (!each.isBlank()) {
          all.add(each.strip());
        }
      }
    }
    if (all.isEmpty()) {
      throw new UserError(
          UserError.BAD_CONNECTION, "at least one Endpoint is required in client config");
    }
    return all;
  }

  /**
   * The servers as {@code host:port} if plain connections suffice: no TLS, no login, no proxy; else
   * an empty list.
   */
  List<String> plainServers() {
    boolean named = hasUser() || token().isPresent();
    if (named
        || debug
        || discovery.isUsed()
        || !connection.isDefault()
        || PROXIES.stream().anyMatch(each -> System.getProperty(each) != null)) {
      return List.of();
    }
    List<String> plain = new ArrayList<>();
    for (String each : endpoints()) {
      String address = each.startsWith(CLEAR) ? each.substring(CLEAR.length()) : each;
      if (!HOST_PORT.matcher(address).matches()) {
        return List.of();
      }
      plain.add(address);
    }
    return plain;
  }

  Duration commandTimeout() {
    return commandTimeoutOr(Duration.ofSeconds(COMMAND_SECONDS));
  }

  /** The timeout that the operator has given, or else the command's own. */
  Duration commandTimeoutOr(Duration usual) {
    if (commandTimeout != null && commandTimeout.isZero()) {
      throw new UserError(
          UserError.FAILED, "context deadline exceeded: --command-timeout must be more than 0");
    }
    return commandTimeout == null ? usual : commandTimeout;
  }

  boolean hex() {
    return hex;
  }

  CommandOutput.Format format() {
    for (CommandOutput.Format each : CommandOutput.Format.values()) {
      if (each.name().equals(format)) {
        return each;
      }
    }
    throw new UserError(UserError.BAD_FEATURE, "unsupported output format");
  }

  /** The same flags for other servers with another login. */
  GlobalFlags as(String otherUser, String otherPassword, ConnectionFlags otherConnection) {
    GlobalFlags other = new GlobalFlags();
    other.dialTimeout = dialTimeout;
    other.user = otherUser;
    other.password = otherPassword;
    other.connection = otherConnection;
    return other;
  }

  BalsaClient connect(List<String> servers, Terminal terminal) {
    return connect(servers, terminal, commandTimeout());
  }

  BalsaClient connect(List<String> servers, Terminal terminal, Duration requestTimeout) {
    return connect(servers, terminal, requestTimeout, connection);
  }

  private BalsaClient connect(
      List<String> servers,
      Terminal terminal,
      Duration requestTimeout,
      ConnectionFlags connection) {
    if (grpcLog == null && !Boolean.getBoolean("balsa.debug")) {
      grpcLog = Logger.getLogger("io.grpc");
      grpcLog.setLevel(Level.OFF);
      if (debug) {
        DebugLog.begin(terminal, command);
      }
    }
    connection.checkFor(servers);
    BalsaClient.Builder builder =
        BalsaClient.builder()
            .endpoints(servers.stream().map(connection::url).toArray(String[]::new))
            .connectTimeout(dialTimeout())
            .requestTimeout(requestTimeout);
    discovery.into(builder);
    List<ClientInterceptor> interceptors = new ArrayList<>(List.of(connection.sizeLimits()));
    if (token().isPresent()) {
      Metadata shown = new Metadata();
      shown.put(TOKEN, token);
      interceptors.add(MetadataUtils.newAttachHeadersInterceptor(shown));
    }
    builder.interceptors(interceptors.toArray(ClientInterceptor[]::new));
    login(terminal).ifPresent(login -> builder.user(login.name(), login.password()));
    try {
      connection.into(builder);
      BalsaClient client = builder.build();
      EndpointWait.of(client)
          .set(Collections.min(List.of(ENDPOINT_WAIT, dialTimeout(), requestTimeout.dividedBy(4))));
      return client;
    } catch (IllegalArgumentException | UncheckedIOException unusableFlag) {
      throw new UserError(UserError.BAD_ARGS, FailureText.of(unusableFlag));
    }
  }

  /** Connects with the login, but without the secret and the certificates. */
  BalsaClient connectWithoutTls(List<String> servers, Terminal terminal, Duration requestTimeout) {
    return connect(servers, terminal, requestTimeout, new ConnectionFlags());
  }

  /** The token from the flags; empty if there is none. */
  Optional<String> token() {
    return token == null || token.isEmpty() ? Optional.empty() : Optional.of(token);
  }

  boolean debug() {
    return debug || Boolean.getBoolean("balsa.debug");
  }

  record Login(String name, String password) {

    @Override
    public String toString() {
      return "Login[" + name + "]";
    }
  }

  boolean hasUser() {
    return user != null && !user.isEmpty();
  }

  /** The login from the flags; empty if there is none. Prompts once for a missing password. */
  Optional<Login> login(Terminal terminal) {
    if (!hasUser() || token().isPresent()) {
      return Optional.empty();
    }
    int colon = password == null || password.isEmpty() ? user.indexOf(':') : -1;
    String name = colon < 0 ? user : user.substring(0, colon);
    String secret =
        colon >= 0
            ? user.substring(colon + 1)
            : password != null ? password : terminal.password("Password: ");
    if (colon < 0) {
      password = secret;
    }
    if (!RawArguments.isText(name) || !RawArguments.isText(secret)) {
      throw new UserError(UserError.BAD_ARGS, "--user and --password must be UTF-8");
    }
    return Optional.of(new Login(name, secret));
  }

  /** As in etcdctl, 0 leaves only the limit of the command itself. */
  Duration dialTimeout() {
    return dialTimeout.isZero() ? Duration.ofDays(1) : dialTimeout;
  }

  /** The URL of an endpoint. */
  String url(String endpoint) {
    return connection.url(endpoint);
  }
}
