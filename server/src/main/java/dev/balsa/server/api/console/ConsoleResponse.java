package dev.balsa.server.api.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * A response of the console. The array is never modified after construction.
 *
 * @param result the gRPC status of an API call; OK for a page
 * @param headers all headers except type and length; they also prevent pages of other sites from
 *     reading the response
 */
public record ConsoleResponse(
    int status,
    Status.Code result,
    String contentType,
    byte[] content,
    Map<String, String> headers) {

  /** The security headers of every response. */
  private static final Map<String, String> ALWAYS =
      Map.of(
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "no-referrer",
          "Cross-Origin-Resource-Policy",
          "same-origin");

  private static final Map<String, String> NO_STORE = Map.of("Cache-Control", "no-store");

  public ConsoleResponse {
    headers = Map.copyOf(headers);
  }

  static ConsoleResponse with(
      int status, String contentType, byte[] content, Map<String, String> headers) {
    return with(status, Status.Code.OK, contentType, content, headers);
  }

  private static ConsoleResponse with(
      int status,
      Status.Code result,
      String contentType,
      byte[] content,
      Map<String, String> headers) {
    Map<String, String> all = new TreeMap<>(ALWAYS);
    all.putAll(headers);
    return new ConsoleResponse(status, result, contentType, content, all);
  }

  static ConsoleResponse json(JsonElement json) {
    return json(200, Status.Code.OK, json);
  }

  private static ConsoleResponse json(int status, Status.Code result, JsonElement json) {
    return with(
        status,
        result,
        "application/json",
        json.toString().getBytes(StandardCharsets.UTF_8),
        NO_STORE);
  }

  /** Returns the response of a call whose JSON another process has written. */
  public static ConsoleResponse json(byte[] json) {
    return with(200, "application/json", json, NO_STORE);
  }

  /** Returns an error of gRPC with an HTTP status. */
  public static ConsoleResponse error(int status, Status failure) {
    return error(status, failure.getCode().value(), failure.getDescription());
  }

  /** An error in the gateway's format. */
  static ConsoleResponse error(int status, int code, String message) {
    JsonObject error = new JsonObject();
    error.addProperty("code", code);
    error.addProperty("message", message);
    error.add("details", new JsonArray());
    return json(status, Status.fromCodeValue(code).getCode(), error);
  }

  /** Returns the status of a call that has failed. */
  public Status failure() {
    JsonElement error = JsonParser.parseString(new String(content, StandardCharsets.UTF_8));
    JsonElement message = error.getAsJsonObject().get("message");
    return result.toStatus().withDescription(message.isJsonNull() ? null : message.getAsString());
  }

  static ConsoleResponse text(int status, String text) {
    return with(
        status,
        "text/plain; charset=utf-8",
        (text + "\n").getBytes(StandardCharsets.UTF_8),
        Map.of());
  }

  static ConsoleResponse redirect(String where) {
    return with(302, "text/plain; charset=utf-8", new byte[0], Map.of("Location", where));
  }
}
