package dev.balsa.server.api.gateway;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;

/** Converts whole response messages of a route to JSON. */
record ResponsePrinter(Routes.Route route) {

  static int sizeOf(InputStream message) {
    try {
      return message.available(); // all of it: gRPC requires this of streams with a known length
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read in-memory response", e);
    }
  }

  /** A message as its part of the response. */
  String print(InputStream message) {
    try (message) {
      byte[] bytes = message.readAllBytes();
      return route.answersMany()
          ? JsonMessages.printLine(bytes, route.response())
          : JsonMessages.print(bytes, route.response());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read in-memory response", e);
    }
  }

  /** The same in parts that are written one at a time. */
  ArrayDeque<byte[]> parts(InputStream message) {
    byte[] json = print(message).getBytes(StandardCharsets.UTF_8);
    ArrayDeque<byte[]> parts = new ArrayDeque<>();
    for (int at = 0; at < json.length; at += Gateway.LARGE_BYTES) {
      parts.add(Arrays.copyOfRange(json, at, Math.min(json.length, at + Gateway.LARGE_BYTES)));
    }
    return parts;
  }
}
