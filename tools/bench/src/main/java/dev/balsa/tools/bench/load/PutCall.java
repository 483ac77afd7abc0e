package dev.balsa.tools.bench.load;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import java.nio.ByteBuffer;

/** Puts a key; the value begins with the time at which the put was due. */
class PutCall extends SingleCall {
  static final String PATH = "/etcdserverpb.KV/Put";

  private final NumberedKeys keys;
  private final byte[] request;
  private final int keyAt;
  private final int valueAt;
  private final int valueBytes;
  private final boolean stamped;

  /** Null if values are all zeros. */
  private final RandomBytes random;

  PutCall(NumberedKeys keys, int valueBytes) {
    this(keys, valueBytes, null);
  }

  PutCall(NumberedKeys keys, int valueBytes, RandomBytes random) {
    super(PATH, 1);
    this.keys = keys;
    byte[] key = keys.key(0);
    request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(key))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build()
            .toByteArray();
    keyAt = headerBytes(key);
    valueAt = request.length - valueBytes;
    this.valueBytes = valueBytes;
    this.random = random;
    stamped = valueBytes >= Long.BYTES;
  }

  @Override
  final byte[] request() {
    keys.put(request, keyAt, keys.next());
    if (random != null) {
      random.fill(request, valueAt, valueBytes);
    }
    if (stamped) {
      ByteBuffer.wrap(request).putLong(valueAt, dueNanos());
    }
    return request;
  }
}
