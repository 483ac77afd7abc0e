package dev.balsa.server.state.apply;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import dev.balsa.server.state.command.V2RequestProto.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A request of etcd's v2 API. etcd up to 3.5 uses it to write member attributes and the cluster
 * version into its log, without an {@code InternalRaftRequest} around it.
 *
 * <pre>
 *   1 ID      varint   the request's id
 *   2 Method  text     PUT
 *   3 Path    text     /0/members/8e9e05c52164694d/attributes     /0/version
 *   4 Val     text     {"name":"a","clientURLs":["http://…"]}     3.4.0
 * </pre>
 *
 * <p>An {@code InternalRaftRequest} uses the same field numbers, and its field 2 contains such a
 * request. The two cannot be confused, because a message begins with a tag and not with the name of
 * a method.
 */
public record EtcdV2Request(long requestId, String method, String path, String value) {

  private static final byte ID_TAG = Request.ID_FIELD_NUMBER << 3;
  private static final byte METHOD_TAG =
      Request.METHOD_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE", "QGET", "SYNC");
  private static final String MEMBERS = "/0/members/";
  private static final String ATTRIBUTES = "/attributes";
  private static final String VERSION = "/0/version";
  private static final String USERS_KEYS = "/1/";

  /**
   * Reads the data of a log entry.
   *
   * @return null if it is not a v2 request
   */
  public static EtcdV2Request read(byte[] data) {
    if (data.length == 0 || (data[0] != ID_TAG && data[0] != METHOD_TAG)) {
      return null; // true for most entries, which are not parsed
    }
    Request in;
    try {
      in = Request.parseFrom(data);
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
    String method = in.getMethod().toStringUtf8();
    return METHODS.contains(method)
        ? new EtcdV2Request(in.getId(), method, in.getPath(), in.getValue())
        : read(in.getMethod().toByteArray()); // older releases wrap the request in field 2
  }

  /**
   * Converts a command to a v2 request.
   *
   * @return null if the v2 API has no such request
   */
  static EtcdV2Request of(long requestId, CommandKind kind, byte[] body) {
    try {
      if (kind == CommandKind.CLUSTER_VERSION_SET) {
        String version = ClusterVersionSetRequest.parseFrom(body).getVer();
        return new EtcdV2Request(requestId, "PUT", VERSION, version);
      } else if (kind == CommandKind.CLUSTER_MEMBER_ATTR_SET) {
        ClusterMemberAttrSetRequest set = ClusterMemberAttrSetRequest.parseFrom(body);
        JsonObject attributes = new JsonObject();
        attributes.addProperty("name", set.getMemberAttributes().getName());
        JsonArray urls = new JsonArray();
        set.getMemberAttributes().getClientUrlsList().forEach(urls::add);
        attributes.add("clientURLs", urls);
        String path = MEMBERS + Long.toHexString(set.getMemberID()) + ATTRIBUTES;
        return new EtcdV2Request(requestId, "PUT", path, attributes.toString());
      }
      return null;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a request of the kind " + kind, e);
    }
  }

  byte[] encode() {
    return Request.newBuilder()
        .setId(requestId)
        .setMethod(ByteString.copyFromUtf8(method))
        .setPath(path)
        .setValue(value)
        .build()
        .toByteArray();
  }

  /** Whether this request stores a user's key. */
  public boolean storesUserKey() {
    return path.startsWith(USERS_KEYS) && (method.equals("PUT") || method.equals("POST"));
  }

  /** The new cluster version; null if the request does not set it. */
  public String version() {
    return method.equals("PUT") && path.equals(VERSION) ? value : null;
  }

  /**
   * The member whose name and client URLs are set; null if the request does not set them.
   *
   * @throws IllegalArgumentException if it cannot be read
   */
  public MemberInfo member() {
    if (!method.equals("PUT") || !path.startsWith(MEMBERS) || !path.endsWith(ATTRIBUTES)) {
      return null;
    }
    String id = path.substring(MEMBERS.length(), path.length() - ATTRIBUTES.length());
    try {
      JsonObject attributes = JsonParser.parseString(value).getAsJsonObject();
      JsonElement name = attributes.get("name");
      List<String> clientUrls = new ArrayList<>();
      if (attributes.has("clientURLs") && attributes.get("clientURLs").isJsonArray()) {
        attributes.getAsJsonArray("clientURLs").forEach(url -> clientUrls.add(url.getAsString()));
      }
      return new MemberInfo(
          Long.parseUnsignedLong(id, 16),
          name == null || name.isJsonNull() ? "" : name.getAsString(),
          List.of(),
          clientUrls,
          false);
    } catch (JsonParseException | IllegalStateException | NumberFormatException e) {
      throw new IllegalArgumentException("not the attributes of a member: " + path, e);
    }
  }
}
