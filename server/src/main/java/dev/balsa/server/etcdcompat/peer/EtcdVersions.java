package dev.balsa.server.etcdcompat.peer;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.balsa.server.member.MoveReadiness;
import dev.balsa.server.state.apply.EtcdRelease;

/**
 * The content of the page {@code /version}.
 *
 * @param server the release that the member runs, such as {@code 3.4.23}
 * @param cluster the cluster version, which all members support, such as {@code 3.4.0}, or {@code
 *     not_decided}
 * @param rules the release whose rules the member uses to apply the log. For an etcd member it is
 *     its own release; a Balsa member names it explicitly, because the server version that it
 *     reports is the first release of that minor version
 */
record EtcdVersions(String server, String cluster, String rules) {

  private static final String SERVER = "etcdserver";
  private static final String CLUSTER = "etcdcluster";
  private static final String RULES = "rulesof";

  /** The id of the responding member, which etcd does not report. */
  private static final String CAN_FINISH = "canfinishmove";

  /** Parses the page; null if it is malformed. */
  static EtcdVersions read(String page) {
    try {
      JsonObject json = JsonParser.parseString(page).getAsJsonObject();
      String server = json.get(SERVER).getAsString();
      String rules = json.has(RULES) ? json.get(RULES).getAsString() : server;
      return new EtcdVersions(server, json.get(CLUSTER).getAsString(), rules);
    } catch (JsonParseException | IllegalStateException | NullPointerException e) {
      return null;
    }
  }

  /** Whether this is the page of a Balsa member. */
  static boolean isOfBalsa(String page) {
    return read(page) != null && JsonParser.parseString(page).getAsJsonObject().has(RULES);
  }

  /** What a response, or the lack of one, says about the member that was asked. */
  static MoveReadiness readiness(PeerHttpClient.Response response, long memberId) {
    if (response == null || !response.isOk() || read(response.text()) == null) {
      return MoveReadiness.NO_ANSWER;
    }
    JsonObject json = JsonParser.parseString(response.text()).getAsJsonObject();
    if (!json.has(CAN_FINISH)) {
      return MoveReadiness.RUNS_ETCD;
    }
    return json.get(CAN_FINISH).equals(new JsonPrimitive(Long.toHexString(memberId)))
        ? MoveReadiness.READY
        : MoveReadiness.NO_ANSWER; // another member has its address
  }

  /** The server's version in a response, without the patch version; null if there is none. */
  static String server(PeerHttpClient.Response response) {
    EtcdVersions versions = response != null && response.isOk() ? read(response.text()) : null;
    return versions == null ? null : EtcdRelease.minorOf(versions.server());
  }

  /** Writes the page of a member as JSON. */
  String write(long memberId) {
    JsonObject json = new JsonObject();
    json.addProperty(SERVER, server);
    json.addProperty(CLUSTER, cluster);
    json.addProperty(RULES, rules);
    json.addProperty(CAN_FINISH, Long.toHexString(memberId));
    return json.toString();
  }
}
