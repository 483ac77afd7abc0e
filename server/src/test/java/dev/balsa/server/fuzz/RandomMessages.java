package dev.balsa.server.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/**
 * Fills protobuf messages with random values. The values come from small sets, so that IDs and
 * names in different messages match often.
 */
public record RandomMessages(Fuzz fuzz) {

  private static final List<Long> LONGS =
      List.of(0L, 1L, 1L, 2L, 2L, 3L, 3L, 4L, 5L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
  private static final List<Integer> INTS = List.of(0, 1, 2, 3, 3, 3, 5, 10, -1, Integer.MAX_VALUE);
  private static final List<String> TEXTS = List.of("", "m1", "m2", "m4", "%s\n\"", "\u00e4\0");
  private static final List<String> URLS =
      List.of("http://m1:2380", "http://m2:2380", "http://m3:2380", "https://[::1]:1");

  /** Sets most fields of a builder, and returns it. */
  public <B extends Message.Builder> B fill(B builder) {
    for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        for (int left = fuzz.below(4); left > 0; left--) {
          builder.addRepeatedField(field, value(builder, field));
        }
      } else if (field.getContainingOneof() == null ? !fuzz.oneIn(4) : fuzz.oneIn(4)) {
        builder.setField(field, value(builder, field));
      }
    }
    return builder;
  }

  private Object value(Message.Builder parent, FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> fuzz.oneOf(INTS);
      case LONG -> fuzz.oneOf(LONGS);
      case FLOAT -> (float) fuzz.oneOf(INTS);
      case DOUBLE -> (double) fuzz.oneOf(INTS);
      case BOOLEAN -> fuzz.oneIn(2);
      case STRING -> fuzz.oneOf(field.getName().contains("url") && !fuzz.oneIn(10) ? URLS : TEXTS);
      case BYTE_STRING -> ByteString.copyFrom(fuzz.noise(8));
      case ENUM ->
          field
              .getEnumType()
              .findValueByNumberCreatingIfUnknown(
                  fuzz.below(field.getEnumType().getValues().size() + (fuzz.oneIn(8) ? 1 : 0)));
      case MESSAGE -> fill(parent.newBuilderForField(field)).build();
    };
  }
}
