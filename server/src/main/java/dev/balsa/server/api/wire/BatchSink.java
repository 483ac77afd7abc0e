package dev.balsa.server.api.wire;

import java.io.InputStream;

/** A transport stream that takes several messages at hardly more than the cost of one. */
public interface BatchSink {

  /**
   * Sends several messages that already have their gRPC frame heads (flag and length).
   *
   * @param messages of known length; fully read when this method returns
   */
  void sendBatch(InputStream messages);
}
