package dev.balsa.server.api.gateway;

import dev.balsa.server.api.wire.WireMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the line of JSON that a message of a stream becomes, field by field. Not thread-safe.
 */
final class JsonLength implements Consumer<WireMessage> {
  private final JsonTranscoder transcoder;
  private long bytes;

  JsonLength(Routes.Route route) {
    transcoder = new JsonTranscoder(route.response().getDescriptorForType(), Long.MAX_VALUE, true);
  }

  @Override
  public void accept(WireMessage fields) {
    List<byte[]> parts = new ArrayList<>();
    transcoder.convert(fields.toByteArray(), parts);
    bytes += of(parts);
  }

  long bytes() {
    return bytes + transcoder.closingBytes();
  }

  static long of(Collection<byte[]> parts) {
    return parts.stream().mapToLong(part -> part.length).sum();
  }
}
