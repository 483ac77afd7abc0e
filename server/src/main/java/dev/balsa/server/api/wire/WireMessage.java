package dev.balsa.server.api.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthEnableResponse;
import dev.balsa.server.api.audit.JsonLine;
import dev.balsa.server.state.apply.RequestParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A response that writes its own protobuf bytes, so that bytes which exist already (stored keys,
 * events) are copied instead of being decoded and encoded again.
 */
public non-sealed interface WireMessage extends Response {

  /** The number of bytes that {@link #writeTo} writes. */
  long size();

  @Override
  default long memoryBytes() {
    return size();
  }

  /** Writes the message. May be called more than once, always with the same result. */
  void writeTo(WireOutput out);

  /** Writes the message, of less than 2 GiB, into a stream. */
  default void drainTo(OutputStream sink) throws IOException {
    WireOutput.write(this, sink);
  }

  /** The bytes of the message, of less than 2 GiB. */
  default byte[] toByteArray() {
    return WireOutput.toBytes(this);
  }

  /** The same bytes as a stream. */
  default InputStream open() {
    return new ByteArrayInputStream(toByteArray());
  }

  /** Adds the revision of the header, and what was changed, to a line of the audit log. */
  @Override
  default void describe(JsonLine line) {
    // a part of a response has neither
  }

  /** A response made of a generated message. */
  static WireMessage of(MessageLite message) {
    return new Encoded(null, message.toByteArray());
  }

  /**
   * A response of encoded fields.
   *
   * @param header field 1; null if it is among the others, or there is none
   */
  record Encoded(ResponseHeaderBytes header, byte[] rest) implements WireMessage {

    @Override
    public long size() {
      return (header == null ? 0 : header.fieldSize()) + rest.length;
    }

    @Override
    public void writeTo(WireOutput out) {
      if (header != null) {
        header.writeField(out);
      }
      out.raw(rest);
    }

    @Override
    public void describe(JsonLine line) {
      if (header != null) {
        header.describe(line);
      } else {
        long revision = revision();
        if (revision != 0) {
          line.revision(revision);
        }
      }
    }

    /** Every response with a header starts like the one that has nothing else. */
    private long revision() {
      try {
        return RequestParser.parse(AuthEnableResponse.parser(), rest).getHeader().getRevision();
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("a response cannot be parsed", e);
      }
    }
  }
}
