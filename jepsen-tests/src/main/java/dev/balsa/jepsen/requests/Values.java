package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Values that are derived from a number, and their digests. A digest begins like its value, so both
 * sort alike, and a value of up to 16 bytes is its own digest.
 */
final class Values {
  static final int MAX_BYTES = 1_400_000;

  private static final int HEAD_BYTES = 16;
  private static final int DIGEST_BYTES = HEAD_BYTES + 2 * Integer.BYTES;

  /** Values are slices of this, so that the store cannot compress them. */
  private static final ByteString NOISE = noise();

  private Values() {}

  private static ByteString noise() {
    byte[] bytes = new byte[2 * MAX_BYTES];
    new SplittableRandom(0).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  static ByteString of(long number, int size) {
    ByteBuffer value = ByteBuffer.allocate(Math.max(size, Long.BYTES)).putLong(number);
    int from = Math.floorMod(number, MAX_BYTES);
    NOISE.substring(from, from + value.remaining()).copyTo(value);
    return UnsafeByteOperations.unsafeWrap(value.array(), 0, size);
  }

  static ByteString digest(ByteString value) {
    if (value.size() <= HEAD_BYTES) {
      return value;
    }
    CRC32C checksum = new CRC32C();
    value.asReadOnlyByteBufferList().forEach(checksum::update);
    ByteBuffer digest = ByteBuffer.allocate(DIGEST_BYTES);
    value.substring(0, HEAD_BYTES).copyTo(digest);
    return ByteString.copyFrom(
        digest.putInt(value.size()).putInt((int) checksum.getValue()).array());
  }

  static int sizeOf(ByteString digest) {
    return digest.size() <= HEAD_BYTES
        ? digest.size()
        : digest.substring(HEAD_BYTES).asReadOnlyByteBuffer().getInt();
  }

  /** The value of a digest, if {@link #of} has made it. */
  static ByteString restore(ByteString digest) {
    return digest.size() <= HEAD_BYTES
        ? digest
        : of(digest.asReadOnlyByteBuffer().getLong(), sizeOf(digest));
  }

  /** Whether responses keep only the digest of this field. */
  static boolean isDigested(FieldDescriptor field) {
    return field.getName().equals("blob") || field.getFullName().equals("mvccpb.KeyValue.value");
  }

  /** Parses a response of any size, and replaces each value with its digest. */
  static Message parse(InputStream encoded, Message prototype) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded, 1 << 16);
    return prototype.getParserForType().parseFrom(shrink(in, prototype.getDescriptorForType()));
  }

  private static ByteString shrink(CodedInputStream in, Descriptor type) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 128);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      out.writeUInt32NoTag(tag);
      switch (WireFormat.getTagWireType(tag)) {
        case WireFormat.WIRETYPE_VARINT -> out.writeInt64NoTag(in.readInt64());
        case WireFormat.WIRETYPE_FIXED64 -> out.writeFixed64NoTag(in.readFixed64());
        case WireFormat.WIRETYPE_FIXED32 -> out.writeFixed32NoTag(in.readFixed32());
        default ->
            out.writeBytesNoTag(
                shrinkField(in, type.findFieldByNumber(WireFormat.getTagFieldNumber(tag))));
      }
    }
    out.flush();
    return bytes.toByteString();
  }

  private static ByteString shrinkField(CodedInputStream in, FieldDescriptor field)
      throws IOException {
    if (field == null || field.getType() != FieldDescriptor.Type.MESSAGE) {
      return field != null && isDigested(field) ? digest(in.readBytes()) : in.readBytes();
    }
    int outer = in.pushLimit(in.readRawVarint32());
    ByteString message = shrink(in, field.getMessageType());
    if (in.getBytesUntilLimit() > 0) {
      throw new EOFException("the response ends inside " + field.getFullName());
    }
    in.popLimit(outer);
    return message;
  }
}
