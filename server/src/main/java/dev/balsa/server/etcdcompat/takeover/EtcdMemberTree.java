package dev.balsa.server.etcdcompat.takeover;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads and writes the members as a store of etcd's v2 API, from which releases before 3.6 take
 * them when they receive a snapshot:
 *
 * <pre>
 *   /0/members/ID/raftAttributes    {"peerURLs":[…],"isLearner":true}
 *   /0/members/ID/attributes        {"name":"…","clientURLs":[…]}
 *   /0/removed_members/ID
 *   /0/version                      3.4.0
 *   /1                              the users' keys: none
 * </pre>
 */
public final class EtcdMemberTree {

  private EtcdMemberTree() {}

  /**
   * The content of such a store.
   *
   * @param hasUserKeys whether users have stored keys through the v2 API
   */
  public record Content(ClusterSnapshot facts, boolean hasUserKeys) {}

  /**
   * Decodes a v2 store.
   *
   * @throws IllegalArgumentException if the bytes are not such a store
   */
  public static Content read(byte[] json) {
    try {
      String text = new String(json, StandardCharsets.UTF_8);
      JsonObject root = JsonParser.parseString(text).getAsJsonObject().getAsJsonObject("Root");
      JsonObject cluster = child(root, "0");
      List<MemberInfo> members = new ArrayList<>();
      for (Map.Entry<String, JsonElement> member : children(child(cluster, "members"))) {
        members.add(member(member.getKey(), member.getValue().getAsJsonObject()));
      }
      List<Long> removed = new ArrayList<>();
      for (Map.Entry<String, JsonElement> id : children(child(cluster, "removed_members"))) {
        removed.add(Long.parseUnsignedLong(id.getKey(), 16));
      }
      JsonObject version = child(cluster, "version");
      return new Content(
          new ClusterSnapshot(
              members,
              removed,
              List.of(),
              version == null ? null : version.get("Value").getAsString()),
          !children(child(root, "1")).isEmpty());
    } catch (JsonParseException
        | IllegalStateException
        | ClassCastException
        | NullPointerException
        | NumberFormatException e) {
      throw new IllegalArgumentException("invalid etcd v2 store", e);
    }
  }

  private static MemberInfo member(String id, JsonObject node) {
    JsonObject raft = value(child(node, "raftAttributes"));
    JsonObject attributes = value(child(node, "attributes"));
    return new MemberInfo(
        Long.parseUnsignedLong(id, 16),
        attributes.has("name") ? attributes.get("name").getAsString() : "",
        texts(raft.get("peerURLs")),
        texts(attributes.get("clientURLs")),
        raft.has("isLearner") && raft.get("isLearner").getAsBoolean());
  }

  private static JsonObject value(JsonObject leaf) {
    return leaf == null
        ? new JsonObject()
        : JsonParser.parseString(leaf.get("Value").getAsString()).getAsJsonObject();
  }

  private static JsonObject child(JsonObject node, String name) {
    for (Map.Entry<String, JsonElement> child : children(node)) {
      if (child.getKey().equals(name)) {
        return child.getValue().getAsJsonObject();
      }
    }
    return null;
  }

  private static Set<Map.Entry<String, JsonElement>> children(JsonObject node) {
    JsonElement children = node == null ? null : node.get("Children");
    return children == null || children.isJsonNull()
        ? Set.of()
        : children.getAsJsonObject().entrySet();
  }

  private static List<String> texts(JsonElement array) {
    List<String> texts = new ArrayList<>();
    if (array != null && array.isJsonArray()) {
      array.getAsJsonArray().forEach(text -> texts.add(text.getAsString()));
    }
    return texts;
  }

  /** Encodes a v2 store with these members and without user keys. */
  public static byte[] write(ClusterSnapshot facts) {
    JsonObject members = new JsonObject();
    for (MemberInfo member : facts.members()) {
      add(members, "/0/members", member);
    }
    JsonObject cluster = new JsonObject();
    cluster.add("members", directory("/0/members", members));
    if (!facts.removed().isEmpty()) {
      JsonObject removed = new JsonObject();
      for (long id : facts.removed()) {
        String name = Long.toHexString(id);
        removed.add(name, leaf("/0/removed_members/" + name, ""));
      }
      cluster.add("removed_members", directory("/0/removed_members", removed));
    }
    if (facts.version() != null) {
      cluster.add("version", leaf("/0/version", facts.version()));
    }
    JsonObject root = new JsonObject();
    root.add("0", directory("/0", cluster));
    root.add("1", directory("/1", new JsonObject()));
    JsonObject store = new JsonObject();
    store.add("Root", directory("/", root));
    return store.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static void add(JsonObject members, String parent, MemberInfo member) {
    String name = Long.toHexString(member.id());
    String path = parent + "/" + name;
    JsonObject raft = new JsonObject();
    raft.add("peerURLs", array(member.peerUrls()));
    if (member.learner()) {
      raft.addProperty("isLearner", true);
    }
    JsonObject children = new JsonObject();
    children.add("raftAttributes", leaf(path + "/raftAttributes", raft.toString()));
    if (member.isStarted()) {
      JsonObject attributes = new JsonObject();
      attributes.addProperty("name", member.name());
      attributes.add("clientURLs", array(member.clientUrls()));
      children.add("attributes", leaf(path + "/attributes", attributes.toString()));
    }
    members.add(name, directory(path, children));
  }

  private static JsonArray array(List<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }

  private static JsonObject leaf(String path, String value) {
    JsonObject node = new JsonObject();
    node.addProperty("Path", path);
    node.addProperty("Value", value);
    return node;
  }

  private static JsonObject directory(String path, JsonObject children) {
    JsonObject node = new JsonObject();
    node.addProperty("Path", path);
    node.add("Children", children);
    return node;
  }
}
