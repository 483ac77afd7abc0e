package dev.balsa.server.api.pages;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.TypeAdapter;
import dev.balsa.server.platform.logging.JsonText;
import dev.balsa.server.platform.logging.LogLevel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * {@code /config/local/log}: the log level. {@code PUT {"Level":"DEBUG"}} changes it, as in etcd up
 * to 3.4, with an empty response; {@code GET} returns it.
 */
final class LogLevelPage implements OperatorPages.Page {

  private static final int NO_CONTENT = 204;
  private static final int BAD_REQUEST = 400;

  /** Level names of etcd up to 3.4 that differ from today's, or that have no direct equivalent. */
  private static final Map<String, String> OLD_NAMES =
      Map.of("critical", "fatal", "warning", "warn", "notice", "info", "trace", "debug");

  /** Loaded when the level is first changed: it needs a hundred classes that few servers use. */
  private static final class Reader {
    private static final TypeAdapter<JsonElement> JSON = new Gson().getAdapter(JsonElement.class);
  }

  private final LogLevel level;

  LogLevelPage(LogLevel level) {
    this.level = level;
  }

  @Override
  public void serve(HttpRequestIn request, Consumer<PageResponse> reply) {
    switch (request.query().method()) {
      case "GET" ->
          reply.accept(
              PageResponse.ok(
                  PageResponse.JSON, "{\"Level\":" + JsonText.quoted(level.get()) + "}\n"));
      case "PUT" -> reply.accept(change(request.body()));
      default -> reply.accept(PageResponse.methodNotAllowed("GET, PUT"));
    }
  }

  private PageResponse change(String body) {
    String wanted = levelIn(body);
    if (wanted == null) {
      return refused("Invalid json body");
    }
    try {
      String name = wanted.toLowerCase(Locale.ROOT);
      level.set(OLD_NAMES.getOrDefault(name, name));
    } catch (IllegalArgumentException e) {
      return refused("Invalid log level " + wanted);
    }
    return new PageResponse(NO_CONTENT, PageResponse.JSON, new byte[0], null);
  }

  private static PageResponse refused(String reason) {
    byte[] content =
        ("{\"message\":" + JsonText.quoted(reason) + "}").getBytes(StandardCharsets.UTF_8);
    return new PageResponse(BAD_REQUEST, PageResponse.JSON, content, null);
  }

  /**
   * Returns the level in the body, parsed as Go does: names in any case, an empty text if there is
   * no such name.
   *
   * @return null if the body is not the expected JSON
   */
  private static String levelIn(String body) {
    try {
      JsonElement json = Reader.JSON.fromJson(body);
      return json.isJsonObject() ? levelIn(json.getAsJsonObject()) : json.isJsonNull() ? "" : null;
    } catch (IOException | JsonParseException e) {
      return null;
    }
  }

  private static String levelIn(JsonObject body) {
    String found = "";
    for (Map.Entry<String, JsonElement> field : body.entrySet()) {
      JsonElement value = field.getValue();
      if (!field.getKey().equalsIgnoreCase("Level") || value.isJsonNull()) {
        continue;
      }
      if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isString()) {
        return null;
      }
      found = value.getAsString();
    }
    return found;
  }
}
