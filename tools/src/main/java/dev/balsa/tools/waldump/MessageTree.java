package dev.balsa.tools.waldump;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Converts a protobuf message to a tree of its set fields. */
final class MessageTree {

  /** Fields with credentials. They are hidden, because users share dumps. */
  private static final Set<String> SECRETS = Set.of("password", "hashedPassword", "simple_token");

  private static final String HIDDEN = "(hidden)";

  private MessageTree() {}

  static Map<String, Object> of(Message message) {
    Map<String, Object> tree = new LinkedHashMap<>();
    message
        .getAllFields()
        .forEach((field, value) -> tree.put(field.getName(), value(field, value)));
    extensions(message, tree);
    return tree;
  }

  private static Object value(FieldDescriptor field, Object value) {
    if (SECRETS.contains(field.getName())) {
      return HIDDEN;
    }
    if (value instanceof List<?> list) {
      return list.stream().map(each -> value(field, each)).toList();
    }
    return value instanceof Long id && isId(field) ? new Id(id) : single(value);
  }

  /** IDs of leases and members are random, and etcdctl shows them in hexadecimal. */
  private static boolean isId(FieldDescriptor field) {
    return field.getType() == FieldDescriptor.Type.FIXED64 // only the autopilot's member IDs
        || field.getName().equals("request_id")
        || field.getName().equals("lease")
        || field.getName().equals("member_ID")
        || field.getName().equals("memberID")
        || (field.getName().equals("ID")
            && field.getContainingType().getName().startsWith("Lease"));
  }

  private static Object single(Object value) {
    if (value instanceof Message message) {
      return of(message);
    }
    return value instanceof EnumValueDescriptor name ? new Name(name.getName()) : value;
  }

  /** Adds the fields that the message's definition lacks: Balsa's, and those of later versions. */
  private static void extensions(Message message, Map<String, Object> tree) {
    Descriptor type = message.getDescriptorForType();
    message
        .getUnknownFields()
        .asMap()
        .forEach(
            (number, field) -> {
              String name = ExtensionDecoder.name(type, number);
              Consumer<Object> show =
                  raw -> tree.put(name, ExtensionDecoder.value(type, number, raw));
              field.getVarintList().forEach(show);
              field.getFixed64List().forEach(show);
              field.getFixed32List().forEach(value -> show.accept(Integer.toUnsignedLong(value)));
              field.getLengthDelimitedList().forEach(show);
            });
  }
}
