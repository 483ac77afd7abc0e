package dev.balsa.server.api.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.balsa.server.platform.logging.JsonText;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Converts between protobuf messages and JSON, by etcd's rules. */
public final class JsonMessages {

  private static final char[] MARKUP = {'<', '>', '&', '\u2028', '\u2029'};

  private JsonMessages() {}

  /**
   * Reads the single message of a request body. Anything after it is ignored.
   *
   * @param prototype a message of the expected type
   * @return empty if the body has no message
   * @throws IllegalArgumentException if the text does not start with a valid message
   */
  static byte[] parse(String body, Message prototype) {
    byte[] text = body.getBytes(StandardCharsets.UTF_8);
    JsonValues values = new JsonValues(text);
    return values.begin() == text.length ? new byte[0] : next(values, text, prototype);
  }

  /**
   * Reads the messages of a text, one JSON value after another.
   *
   * @param maxMessages the maximum number of messages
   * @param upToOthers whether the first invalid value ends the text, as in a request body, where
   *     etcd silently ignores the rest
   * @throws IllegalArgumentException if there are too many messages or an invalid one
   */
  static List<byte[]> parseAll(
      String body, Message prototype, int maxMessages, boolean upToOthers) {
    byte[] text = body.getBytes(StandardCharsets.UTF_8);
    JsonValues values = new JsonValues(text);
    List<byte[]> messages = new ArrayList<>();
    while (values.begin() < text.length) {
      try {
        messages.add(next(values, text, prototype));
      } catch (IllegalArgumentException e) {
        if (upToOthers) {
          return messages;
        }
        throw e;
      }
      if (messages.size() > maxMessages) {
        throw new IllegalArgumentException("more than " + maxMessages + " messages in a body");
      }
    }
    return messages;
  }

  private static byte[] next(JsonValues values, byte[] text, Message prototype) {
    byte[] value = Arrays.copyOfRange(text, values.begin(), values.end());
    return JsonReader.read(value, prototype).toByteArray();
  }

  /** Converts a message to JSON. */
  static String print(byte[] message, Message prototype) {
    return JsonWriter.write(message(message, prototype));
  }

  /** Converts a message to a line of a stream. */
  static String printLine(byte[] message, Message prototype) {
    return line("result", JsonWriter.write(message(message, prototype)));
  }

  private static Message message(byte[] message, Message prototype) {
    try {
      return prototype.newBuilderForType().mergeFrom(message).build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the server's own response", e);
    }
  }

  /** The JSON of an error. */
  public static String error(Status status) {
    String text = status.getDescription();
    return "{\"code\":"
        + status.getCode().value()
        + (text == null || text.isEmpty() ? "" : ",\"message\":" + JsonText.quoted(text))
        + "}";
  }

  /** The JSON of an error that ends a stream. */
  static String errorLine(Status status) {
    return line("error", error(status));
  }

  /**
   * Creates a line of a stream. Only in lines, characters that a browser could take for markup are
   * escaped, as in etcd.
   */
  private static String line(String name, String json) {
    return "{\"" + name + "\":" + withoutMarkup(json) + "}";
  }

  static String withoutMarkup(String json) {
    String safe = json;
    for (char c : MARKUP) {
      if (safe.indexOf(c) >= 0) {
        safe = safe.replace(Character.toString(c), String.format("\\u%04x", (int) c));
      }
    }
    return safe;
  }

  /** The HTTP status for a gRPC status code. */
  public static int httpStatus(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
