package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member that joins a cluster, and takes its operator's commands on a Unix socket. */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix sockets")
class SocketFileTest {

  @Test
  void aPathThatCannotBeASocketIsNamed(@TempDir Path directory) {
    for (String name : List.of("missing/balsa.sock", "long".repeat(30))) {
      int port = Ports.free(1)[0];
      Path socket = directory.resolve(name);
      EmbeddedBalsa.Builder builder =
          EmbeddedBalsa.builder()
              .join("127.0.0.1:" + port)
              .port(port)
              .directory(directory.resolve("data"))
              .flag("listen-client-urls", "unix://" + socket)
              .log(new Said());
      UncheckedIOException refusal = assertThrows(UncheckedIOException.class, builder::start);
      assertInstanceOf(BindException.class, refusal.getCause());
      String message = refusal.getMessage();
      assertTrue(message.startsWith("cannot listen on " + socket + ": "), message);
    }
  }
}
