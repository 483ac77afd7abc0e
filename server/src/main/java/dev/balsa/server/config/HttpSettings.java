package dev.balsa.server.config;

import java.net.URI;
import java.util.List;

/** Settings of the HTTP endpoints on the client port. */
public final class HttpSettings {

  private HttpSettings() {}

  public static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
      Setting.of(
          "enable-grpc-gateway",
          ValueTypes.bool(),
          "true",
          "Also serve the API as JSON over HTTP/1.1, under /v3/.");

  public static final Setting<List<URI>> LISTEN_CLIENT_HTTP_URLS =
      Setting.of(
          "listen-client-http-urls",
          ValueTypes.urls(),
          "",
          "URLs to listen on for HTTP; if set, --listen-client-urls serve only gRPC.");

  /** Read it through {@link BalsaConfig#words}. */
  public static final Setting<String> CORS =
      Setting.of(
          "cors",
          ValueTypes.text("ORIGIN,..."),
          "",
          "Other sites whose pages may send requests, such as https://app.example; * allows all.");

  /** Read it through {@link BalsaConfig#words}. */
  public static final Setting<String> HOST_WHITELIST =
      Setting.of(
          "host-whitelist",
          ValueTypes.text("HOST,..."),
          "*",
          "Host names accepted in plaintext HTTP requests; * allows all, but not for browsers."
              + " The join secret's certificate is valid for them, too.");

  /** Not in etcd. */
  public static final Setting<String> CONSOLE =
      Setting.of(
          "balsa-console",
          ValueTypes.onOffOr("read-only"),
          "on",
          "Web console on the client URLs; read-only prevents changes through it.");

  static SettingGroup group() {
    return new SettingGroup(
        "HTTP",
        List.of(ENABLE_GRPC_GATEWAY, LISTEN_CLIENT_HTTP_URLS, CORS, HOST_WHITELIST, CONSOLE));
  }
}
