package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.balsa.api.PutRequest;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.api.wire.MethodCatalog;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The audit log with random requests to every method. */
class AuditLogPropertyTest {

  private static final AuditFilter ALL = new AuditFilter(List.of("all"), List.of(), List.of());

  /** Part of every value that must not be logged, and of no other. */
  private static final String SECRET = AuditedApi.SECRET;

  private static final Set<String> SECRETS = Set.of("value", "password", "hashedPassword", "token");

  private static final List<String> KEYS =
      List.of("app/", "ключ/é", "鍵\n\"\\", "\u202eevil", "\\xff", "a\u0000b", "🔑", "");

  @Property(tries = 6)
  void noValuePasswordOrTokenIsEverLogged(@ForAll long seed) throws Exception {
    Random random = new Random(seed);
    try (AuditedApi server = new AuditedApi(ALL, false)) {
      int unary = 0;
      for (int i = 0; i < 60; i++) {
        var method = server.methods.get(random.nextInt(server.methods.size()));
        String name = method.getMethodDescriptor().getFullMethodName();
        byte[] request = any(MethodCatalog.request(name), random, 0).toByteArray();
        if (random.nextInt(10) == 0) { // a client that stops in the middle
          request = Arrays.copyOf(request, random.nextInt(request.length + 1));
        }
        server.call(method, request);
        unary +=
            method.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY ? 1 : 0;
      }
      assertFalse(server.lines().size() < unary, "calls are missing, seed " + seed);
      assertFalse(server.written().contains(SECRET), server::written);
    }
  }

  @Property(tries = 5)
  void noTwoKeysLookAlikeAndTextStaysText(@ForAll long seed) throws Exception {
    Random random = new Random(seed);
    try (AuditedApi server = new AuditedApi(ALL, false)) {
      List<ByteString> keys = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        keys.add(key(random));
        PutRequest put = PutRequest.newBuilder().setKey(keys.get(i)).build();
        server.call(server.method("Put"), put.toByteArray());
      }
      List<JsonObject> lines = server.lines();
      assertEquals(keys.size(), lines.size());
      for (int i = 0; i < keys.size(); i++) {
        assertArrayEquals(keys.get(i).toByteArray(), keyOf(lines.get(i)), lines.get(i).toString());
        assertEquals(!keys.get(i).isValidUtf8(), lines.get(i).has("key_escaped"));
      }
    }
  }

  private static byte[] keyOf(JsonObject line) {
    JsonElement escaped = line.get("key_escaped");
    if (escaped == null) {
      return line.has("key")
          ? line.get("key").getAsString().getBytes(StandardCharsets.UTF_8)
          : new byte[0];
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    String text = escaped.getAsString();
    for (int at = 0; at < text.length(); at++) {
      if (text.startsWith("\\x", at)) {
        bytes.write(HexFormat.fromHexDigits(text, at + 2, at + 4));
        at += 3;
      } else if (text.startsWith("\\\\", at)) {
        bytes.write('\\');
        at++;
      } else {
        int size = Character.charCount(text.codePointAt(at));
        bytes.writeBytes(text.substring(at, at + size).getBytes(StandardCharsets.UTF_8));
        at += size - 1;
      }
    }
    return bytes.toByteArray();
  }

  private static ByteString key(Random random) {
    ByteString text = ByteString.copyFromUtf8(KEYS.get(random.nextInt(KEYS.size())));
    byte[] more = new byte[random.nextInt(4)];
    random.nextBytes(more);
    return random.nextBoolean() ? text : text.concat(ByteString.copyFrom(more));
  }

  /** A message with random fields, and a secret in the fields that must not be logged. */
  private static Message any(Message prototype, Random random, int depth) {
    Message.Builder message = prototype.newBuilderForType();
    for (FieldDescriptor field : prototype.getDescriptorForType().getFields()) {
      int times = random.nextInt(4) == 0 ? 0 : field.isRepeated() ? random.nextInt(4) : 1;
      for (int i = 0; i < times && depth < 6; i++) {
        Object value = any(message, field, random, depth);
        if (field.isRepeated()) {
          message.addRepeatedField(field, value);
        } else {
          message.setField(field, value);
        }
      }
    }
    return message.build();
  }

  private static Object any(
      Message.Builder message, FieldDescriptor field, Random random, int depth) {
    boolean secret = SECRETS.contains(field.getName());
    return switch (field.getJavaType()) {
      case BYTE_STRING -> secret ? ByteString.copyFromUtf8(SECRET + random.nextInt()) : key(random);
      case STRING -> secret ? SECRET + random.nextInt() : KEYS.get(random.nextInt(KEYS.size()));
      case BOOLEAN -> random.nextBoolean();
      case INT -> random.nextInt(5);
      case LONG -> (long) random.nextInt(1000);
      case ENUM ->
          field
              .getEnumType()
              .getValues()
              .get(random.nextInt(field.getEnumType().getValues().size()));
      case MESSAGE ->
          any(message.newBuilderForField(field).getDefaultInstanceForType(), random, depth + 1);
      default -> throw new AssertionError("no request has such a field: " + field);
    };
  }
}
