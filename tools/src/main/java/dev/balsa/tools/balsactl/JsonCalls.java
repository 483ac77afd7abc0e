package dev.balsa.tools.balsactl;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.client.BalsaException;
import java.util.Optional;

/** The calls of the console, for what etcd's API does not offer. They go to one member. */
record JsonCalls(CurrentMember member) {

  JsonCalls(BalsaCtl ctl) {
    this(ctl.member());
  }

  /**
   * Makes a call.
   *
   * @param call its name, such as {@code tree}
   */
  JsonObject post(String call, JsonObject body) {
    return find(call, body)
        .orElseThrow(
            () ->
                new UserError(
                    UserError.FAILED,
                    "the server does not support this command: it is etcd, or a Balsa before 0.3.0,"
                        + " which needs the balsactl of its own release, or the endpoint is a peer port"));
  }

  /** As {@link #post}, but returns empty if no connected server has these calls. */
  Optional<JsonObject> find(String call, JsonObject body) {
    try {
      String json = member.call(call, body.toString()).getValue().toStringUtf8();
      return Optional.of(JsonParser.parseString(json).getAsJsonObject());
    } catch (BalsaException e) {
      if (CurrentMember.isUnsupported(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
