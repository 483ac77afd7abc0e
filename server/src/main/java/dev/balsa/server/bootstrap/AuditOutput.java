package dev.balsa.server.bootstrap;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * The output of the audit log. It reports in the server's log when writes begin to fail, which the
 * audit log itself cannot. Not thread-safe.
 */
final class AuditOutput implements WritableByteChannel {

  private final Log log = Log.of(AuditOutput.class).boundToThisThread();
  private final String name;
  private final WritableByteChannel target;
  private boolean failing;

  AuditOutput(String name, WritableByteChannel target) {
    this.name = name;
    this.target = target;
  }

  @Override
  public int write(ByteBuffer lines) throws IOException {
    try {
      int written = target.write(lines);
      if (failing) {
        failing = false;
        log.info("the audit log is written again", "output", name);
      }
      return written;
    } catch (IOException e) {
      if (!failing) {
        log.warn("the audit log cannot be written", "output", name, "error", FileErrors.say(e));
        failing = true;
      }
      throw e;
    }
  }

  @Override
  public boolean isOpen() {
    return target.isOpen();
  }

  @Override
  public void close() throws IOException {
    target.close();
  }
}
