package dev.balsa.server.platform.tls;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Map;

/**
 * Watches the records of a handshake for an unencrypted alert. OpenSSL and the JDK send one when
 * they abort a TLS 1.3 handshake early. The server's library expects encryption by then and only
 * reports garbage, whether the client distrusts the certificate or is just shutting down. Anyone
 * can forge such an alert, so it is only used for the log.
 */
final class PlaintextAlerts extends ChannelInboundHandlerAdapter {

  private static final int HEADER_BYTES = 5;
  private static final int ALERT_RECORD = 21;
  private static final int ALERT_BYTES = 2;

  private static final Map<Integer, String> NAMES =
      Map.of(
          0, "close_notify",
          40, "handshake_failure",
          42, "bad_certificate",
          43, "unsupported_certificate",
          44, "certificate_revoked",
          45, "certificate_expired",
          46, "certificate_unknown",
          48, "unknown_ca",
          51, "decrypt_error",
          90, "user_canceled");

  private final byte[] header = new byte[HEADER_BYTES];

  /** The number of bytes received of the current record. */
  private int position;

  private String first;

  /** The name of the first alert; null if there was none, or it is unusual. */
  String first() {
    return first;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf bytes) {
      for (int i = bytes.readerIndex(); i < bytes.writerIndex(); i++) {
        accept(bytes.getByte(i));
      }
    }
    ctx.fireChannelRead(message);
  }

  private void accept(byte next) {
    if (position < HEADER_BYTES) {
      header[position] = next;
    }
    int length = (header[3] & 0xff) << 8 | (header[4] & 0xff);
    if (++position == HEADER_BYTES + length) {
      position = 0;
      if (first == null && header[0] == ALERT_RECORD && length == ALERT_BYTES) {
        first = NAMES.get(next & 0xff);
      }
    }
  }
}
