package dev.balsa.tools.bench.load;

import dev.balsa.api.LeaseGrantRequest;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** Grants leases. */
final class GrantCall extends SingleCall {
  static final String PATH = "/etcdserverpb.Lease/LeaseGrant";

  private final byte[] request;
  private final Proto response = new Proto();

  GrantCall(long ttlSeconds) {
    super(PATH, 1);
    request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
  }

  @Override
  byte[] request() {
    return request;
  }

  @Override
  protected boolean answered(ByteBuf in, int offset, int length) {
    return response.enter(in, offset, length).inside(2) && response.number() != 0;
  }
}
