package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/**
 * Encodes a message in unusual ways that protobuf defines to mean the same: with unknown fields,
 * fields of the wrong type, fields that later ones replace, messages in parts, and in any order.
 */
record Scrambler(Random random) {

  private static final ByteString DECOY = ByteString.copyFromUtf8("decoy");
  private static final int UNUSED_NUMBER = 15;

  byte[] encode(Message message) {
    return ByteString.copyFrom(fields(message)).toByteArray();
  }

  private List<ByteString> fields(Message message) {
    List<Queue<ByteString>> sequences = new ArrayList<>();
    message.getAllFields().forEach((field, value) -> sequences.add(occurrences(field, value)));
    while (random.nextInt(3) == 0) {
      sequences.add(new ArrayDeque<>(List.of(field(UNUSED_NUMBER, unknown()))));
    }
    List<ByteString> mixed = new ArrayList<>();
    while (!sequences.isEmpty()) {
      int next = random.nextInt(sequences.size());
      mixed.add(sequences.get(next).remove());
      sequences.removeIf(Queue::isEmpty);
    }
    return mixed;
  }

  /** The occurrences of one field, whose order matters. */
  private Queue<ByteString> occurrences(FieldDescriptor field, Object value) {
    int number = field.getNumber();
    Queue<ByteString> all = new ArrayDeque<>();
    if (field.getContainingOneof() != null && random.nextInt(8) == 0) {
      List<FieldDescriptor> others = new ArrayList<>(field.getContainingOneof().getFields());
      others.remove(field);
      all.add(decoy(others.get(random.nextInt(others.size()))));
    }
    if (value instanceof List<?> elements) {
      elements.forEach(each -> all.add(bytes(number, ByteString.copyFrom(fields((Message) each)))));
    } else if (value instanceof Message inner) {
      List<ByteString> parts = fields(inner);
      int cut = random.nextInt(8) == 0 ? random.nextInt(parts.size() + 1) : 0;
      if (cut > 0) {
        all.add(bytes(number, ByteString.copyFrom(parts.subList(0, cut))));
      }
      all.add(bytes(number, ByteString.copyFrom(parts.subList(cut, parts.size()))));
    } else {
      if (random.nextInt(3) == 0) {
        all.add(decoy(field));
      }
      all.add(
          DynamicMessage.newBuilder(field.getContainingType())
              .setField(field, value)
              .build()
              .toByteString());
    }
    if (random.nextInt(8) == 0) { // no field of a request has this type
      all.add(field(number, UnknownFieldSet.Field.newBuilder().addFixed32(1)));
    }
    return all;
  }

  private static ByteString decoy(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case BYTE_STRING, STRING -> bytes(field.getNumber(), DECOY);
      case MESSAGE -> bytes(field.getNumber(), ByteString.EMPTY);
      default -> field(field.getNumber(), UnknownFieldSet.Field.newBuilder().addVarint(99));
    };
  }

  private UnknownFieldSet.Field.Builder unknown() {
    UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
    UnknownFieldSet.Field key =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(DECOY).build();
    return switch (random.nextInt(6)) {
      case 0 -> field.addVarint(random.nextLong());
      case 1 -> field.addFixed32(random.nextInt());
      case 2 -> field.addFixed64(random.nextLong());
      case 3 -> field.addLengthDelimited(DECOY);
      case 4 -> field.addGroup(UnknownFieldSet.getDefaultInstance());
      default -> field.addGroup(UnknownFieldSet.newBuilder().addField(1, key).build());
    };
  }

  private static ByteString bytes(int number, ByteString content) {
    return field(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content));
  }

  private static ByteString field(int number, UnknownFieldSet.Field.Builder field) {
    return UnknownFieldSet.newBuilder().addField(number, field.build()).build().toByteString();
  }
}
