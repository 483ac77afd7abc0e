package dev.balsa.server.api.console;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Base64;

/** The fields of a call's JSON body, by name. */
record Arguments(JsonObject json) {

  static Arguments of(String body) {
    try {
      JsonObject json = new Gson().fromJson(body, JsonObject.class);
      return new Arguments(json == null ? new JsonObject() : json);
    } catch (JsonParseException e) {
      throw new IllegalArgumentException("the body is not a JSON object", e);
    }
  }

  String text(String name, String defaultValue) {
    JsonElement found = json.get(name);
    if (found == null || found.isJsonNull()) {
      return defaultValue;
    }
    if (!found.isJsonPrimitive()) {
      throw new IllegalArgumentException(name + " must be a string or a number");
    }
    return found.getAsString();
  }

  byte[] bytes(String name, String defaultValue) {
    try {
      return Base64.getDecoder().decode(text(name, defaultValue));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ": illegal base64 data", e);
    }
  }

  long revision(String name) {
    return integer(name, "a revision");
  }

  long millis(String name) {
    return integer(name, "a time in milliseconds");
  }

  private long integer(String name, String what) {
    try {
      return Long.parseLong(text(name, "0"));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be an integer (" + what + ")", e);
    }
  }

  /** A time zone such as {@code Europe/Berlin}; UTC if none is given. */
  ZoneId zone(String name) {
    String given = text(name, "UTC");
    try {
      return ZoneId.of(given);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(name + ": unknown time zone " + given, e);
    }
  }

  /** A member ID, which needs all 64 bits. */
  long id(String name) {
    try {
      return Long.parseUnsignedLong(text(name, "0"));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be a member ID (an integer)", e);
    }
  }

  int number(String name, int defaultValue, int max) {
    long requested = integer(name, "a count");
    return requested <= 0 ? defaultValue : (int) Math.min(requested, max);
  }
}
