package dev.balsa.server.storage.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads one object. The SDK retries requests, but not a response that breaks off; this stream then
 * requests the rest of the same object.
 */
final class S3Download extends InputStream {

  private static final int MAX_ATTEMPTS = 5;

  /** From this distance on, a new request is cheaper than reading what is skipped. */
  private static final long SEEK_BYTES = 1 << 20;

  private final S3Connection connection;
  private final String name;
  private final GetObjectRequest request;
  private final long sizeBytes;
  private final String tag;

  /** Null if the next read needs a new request. */
  private ResponseInputStream<GetObjectResponse> body;

  private long position;

  S3Download(S3Connection connection, S3Location location, String name) throws IOException {
    this.connection = connection;
    this.name = name;
    GetObjectRequest whole =
        GetObjectRequest.builder().bucket(location.bucket()).key(location.key(name)).build();
    this.request = whole;
    this.body = connection.read(name, s3 -> s3.getObject(whole));
    this.sizeBytes = body.response().contentLength();
    this.tag = body.response().eTag();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0 || position == sizeBytes) {
      return length == 0 ? 0 : -1;
    }
    for (int attempt = 1; ; attempt++) {
      if (body == null) {
        GetObjectRequest rest =
            request.toBuilder().range("bytes=" + position + "-").ifMatch(tag).build();
        body = connection.read(name, s3 -> s3.getObject(rest));
      }
      try {
        int count = body.read(bytes, offset, length);
        if (count < 0) {
          throw new EOFException("the response ended early");
        }
        position += count;
        return count;
      } catch (IOException | SdkException e) {
        body.abort();
        body = null;
        if (attempt == MAX_ATTEMPTS) {
          throw new IOException("cannot read " + name + ": " + e.getMessage(), e);
        }
      }
    }
  }

  @Override
  public long skip(long count) throws IOException {
    long skipped = Math.max(0, Math.min(count, sizeBytes - position));
    if (skipped < SEEK_BYTES) {
      return super.skip(skipped);
    }
    close();
    position += skipped;
    return skipped;
  }

  @Override
  public void close() throws IOException {
    ResponseInputStream<GetObjectResponse> last = body;
    body = null;
    if (last != null && position == sizeBytes) {
      last.close(); // keeps the connection for the next request
    } else if (last != null) {
      last.abort();
    }
  }
}
