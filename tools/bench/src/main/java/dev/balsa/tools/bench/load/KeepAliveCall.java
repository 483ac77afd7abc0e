package dev.balsa.tools.bench.load;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.tools.bench.wire.Connection;
import dev.balsa.tools.bench.wire.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** Renews one lease repeatedly on its own stream. The first request grants the lease. */
final class KeepAliveCall extends Call {
  private static final String PATH = "/etcdserverpb.Lease/LeaseKeepAlive";

  private final byte[] grant;
  private final Proto response = new Proto();
  private byte[] request = {};
  private boolean granting = true;
  private boolean open;

  KeepAliveCall(long ttlSeconds) {
    grant = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
  }

  @Override
  protected void sendRequest(Connection connection) {
    if (granting) {
      connection.open(this, GrantCall.PATH);
      connection.send(this, grant, true);
      return;
    }
    if (!open) {
      open = true;
      connection.open(this, PATH);
    }
    connection.send(this, request, false);
  }

  @Override
  protected boolean answered(ByteBuf in, int offset, int length) {
    if (granting) {
      if (!response.enter(in, offset, length).inside(2)) {
        return false;
      }
      request = LeaseKeepAliveRequest.newBuilder().setID(response.number()).build().toByteArray();
      return true;
    }
    boolean alive = response.enter(in, offset, length).inside(3) && response.number() > 0;
    finished(alive ? Status.OK : UNEXPECTED_RESPONSE);
    return alive;
  }

  @Override
  protected void onClose(Status status) {
    if (granting) {
      granting = request.length == 0;
    } else {
      open = false;
    }
    super.onClose(status);
  }
}
