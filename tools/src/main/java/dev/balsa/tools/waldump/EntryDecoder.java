package dev.balsa.tools.waldump;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Decodes the content of an entry: a client's request, a membership change, or nothing (a leader's
 * first entry).
 */
public final class EntryDecoder {

  /** The legacy ID, and the header that replaced it. */
  private static final int ID = 1;

  private static final int HEADER = 100;

  /** The field in which etcd before 3.6 stores v2 requests inside the internal request. */
  private static final int V2 = 2;

  private static final int V2_METHOD = 2;
  private static final int V2_PATH = 3;
  private static final int V2_VALUE = 4;

  private EntryDecoder() {}

  /** A decoded entry: the kind of its content, and the content. */
  public record Decoded(String kind, Map<String, Object> content) {}

  /** Decodes the data of an entry; unknown content has the kind "unknown". */
  public static Decoded decode(Entry entry) {
    try {
      return switch (entry.type()) {
        case NORMAL -> normal(entry.data());
        case CONF_CHANGE -> confChange(entry.data());
        case CONF_CHANGE_V2 -> confChangeV2(entry.data());
      };
    } catch (IOException e) {
      Map<String, Object> content = new LinkedHashMap<>();
      content.put("data", ByteString.copyFrom(entry.data()));
      content.put("problem", "cannot decode the request: " + e.getMessage());
      return new Decoded("unknown", content);
    }
  }

  private static Decoded normal(byte[] data) throws InvalidProtocolBufferException {
    if (data.length == 0) {
      return new Decoded("empty", Map.of());
    }
    // Before 3.6, etcd also wrote bare v2 requests. Their method is a string where the internal
    // request has no field or a message, so the type of that field identifies them.
    UnknownFieldSet fields = UnknownFieldSet.parseFrom(data);
    Decoded v2 = v2(fields);
    if (v2 != null) {
      return v2;
    }
    if (fields.hasField(V2)) {
      Decoded inner =
          v2(UnknownFieldSet.parseFrom(fields.getField(V2).getLengthDelimitedList().get(0)));
      if (inner != null) {
        return inner;
      }
    }
    return request(InternalRaftRequest.parseFrom(data));
  }

  /** Shows the fields of the request first, then those of the header, then all others. */
  private static Decoded request(InternalRaftRequest request) {
    Map<String, Object> rest = MessageTree.of(request);
    String kind = "unknown";
    Object body = null;
    for (FieldDescriptor field : request.getAllFields().keySet()) {
      if (field.getNumber() != ID && field.getNumber() != HEADER) {
        kind = dashed(field.getName());
        body = rest.remove(field.getName());
      }
    }
    CommandKind known = CommandKind.of(request);
    if (known != null && known.isOwn()) {
      kind = dashed(known.name());
      body = rest.remove(fieldName(known));
      // This empty command only makes older releases stop.
      rest.remove(fieldName(CommandKind.AUTOPILOT), Map.of());
    }
    if (!(body instanceof Map<?, ?> fields)) {
      return new Decoded("unknown", MessageTree.of(request));
    }
    Map<String, Object> content = new LinkedHashMap<>();
    fields.forEach((name, value) -> content.put(name.toString(), value));
    MessageTree.of(request.getHeader())
        .forEach(
            (name, value) -> {
              switch (name) {
                case "ID" -> content.put("request", new Id(request.getHeader().getID()));
                // Some requests name the user whom they change.
                case "username" ->
                    content.put(fields.containsKey("user") ? "caller" : "user", value);
                default -> content.put(name, value);
              }
            });
    rest.remove("ID");
    rest.remove("header");
    content.putAll(rest);
    return new Decoded(kind, content);
  }

  private static String fieldName(CommandKind own) {
    return ExtensionDecoder.name(InternalRaftRequest.getDescriptor(), own.fieldNumber());
  }

  private static Decoded v2(UnknownFieldSet fields) {
    String method = text(fields, V2_METHOD);
    if (!List.of("GET", "PUT", "POST", "DELETE", "QGET", "SYNC").contains(method)) {
      return null;
    }
    Map<String, Object> content = new LinkedHashMap<>();
    content.put("method", method);
    content.put("path", text(fields, V2_PATH));
    content.put("value", text(fields, V2_VALUE));
    return new Decoded("v2", content);
  }

  private static String text(UnknownFieldSet fields, int number) {
    List<ByteString> values = fields.getField(number).getLengthDelimitedList();
    return values.isEmpty() ? "" : values.get(0).toString(StandardCharsets.UTF_8);
  }

  private static Decoded confChange(byte[] data) throws IOException {
    ConfChangeCodec.Decoded change = ConfChangeCodec.decode(data);
    Map<String, Object> content = new LinkedHashMap<>();
    content.put("change", new Name(dashed(change.type().name())));
    content.put("member", new Id(change.memberId()));
    content.put("request", new Id(change.requestId()));
    content.put("context", ByteString.copyFrom(change.context()));
    return new Decoded("conf-change", content);
  }

  private static Decoded confChangeV2(byte[] data) throws InvalidProtocolBufferException {
    UnknownFieldSet fields = UnknownFieldSet.parseFrom(data);
    Map<String, Object> content = new LinkedHashMap<>();
    content.put("transition", number(fields.getField(1)));
    List<Object> changes = new ArrayList<>();
    for (ByteString change : fields.getField(2).getLengthDelimitedList()) {
      UnknownFieldSet single = UnknownFieldSet.parseFrom(change);
      Map<String, Object> tree = new LinkedHashMap<>();
      tree.put("change", new Name(dashed(type(single.getField(1)).name())));
      tree.put("member", new Id(number(single.getField(2))));
      changes.add(tree);
    }
    content.put("changes", changes);
    fields
        .getField(3)
        .getLengthDelimitedList()
        .forEach(bytes -> content.put("context", context(data, bytes)));
    return new Decoded("conf-change-v2", content);
  }

  /** The autopilot's change; the bytes if another program wrote the entry. */
  private static Object context(byte[] entry, ByteString bytes) {
    try {
      return MessageTree.of(AutopilotCodec.decodeChange(entry));
    } catch (InvalidProtocolBufferException foreign) {
      return bytes;
    }
  }

  private static ConfChangeType type(Field field) throws InvalidProtocolBufferException {
    try {
      return ConfChangeType.of(number(field));
    } catch (IllegalArgumentException e) {
      throw new InvalidProtocolBufferException(e.getMessage());
    }
  }

  private static long number(Field field) {
    return field.getVarintList().isEmpty() ? 0 : field.getVarintList().get(0);
  }

  static String dashed(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
