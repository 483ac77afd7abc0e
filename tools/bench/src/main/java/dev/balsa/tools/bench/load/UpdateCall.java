package dev.balsa.tools.bench.load;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/**
 * Compare-and-update as in Kubernetes: puts the key if it is still at the revision last seen, else
 * reads it. Each call has its own key, so it always succeeds after the first answer, and any other
 * answer is an error.
 */
final class UpdateCall extends SingleCall {
  static final String PATH = "/etcdserverpb.KV/Txn";

  /** The size of the largest revision as a varint; smaller ones are padded, which is allowed. */
  private static final int REVISION_BYTES = 9;

  /** Field numbers of the response. */
  private static final int HEADER = 1;

  private static final int REVISION = 3;
  private static final int SUCCEEDED = 2;
  private static final int RESPONSES = 3;

  private final byte[] request;
  private final int revisionAt;
  private final Proto response = new Proto();
  private long revision;
  private boolean read;

  UpdateCall(byte[] key, int valueBytes) {
    super(PATH, 1);
    ByteString name = ByteString.copyFrom(key);
    Compare.Builder compare =
        Compare.newBuilder()
            .setTarget(Compare.CompareTarget.MOD)
            .setKey(name)
            .setModRevision(Long.MAX_VALUE);
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(name).setValue(ByteString.copyFrom(new byte[valueBytes]));
    RangeRequest.Builder get = RangeRequest.newBuilder().setKey(name);
    TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(compare);
    revisionAt = txn.build().getSerializedSize() - REVISION_BYTES;
    request =
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(RequestOp.newBuilder().setRequestRange(get))
            .build()
            .toByteArray();
  }

  @Override
  byte[] request() {
    long rest = revision;
    for (int i = 0; i < REVISION_BYTES; i++) {
      boolean last = i == REVISION_BYTES - 1;
      request[revisionAt + i] = (byte) (last ? rest : (rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    return request;
  }

  @Override
  protected boolean answered(ByteBuf in, int offset, int length) {
    response.enter(in, offset, length);
    boolean succeeded = false;
    long seen = 0;
    for (int field = response.next(); field != 0; field = response.next()) {
      switch (field) {
        case HEADER -> seen = response.inside(REVISION) ? response.number() : 0;
        case SUCCEEDED -> succeeded = response.number() != 0;
        case RESPONSES -> {
          // Only the failure branch reads: responses[0].response_range.kvs[0].mod_revision
          if (!succeeded) {
            boolean found = response.inside(1) && response.inside(2) && response.inside(3);
            seen = found ? response.number() : 0;
          }
        }
        default -> {
          // Other fields are irrelevant.
        }
      }
    }
    boolean expected = succeeded || !read;
    read = true;
    revision = seen;
    return expected;
  }
}
