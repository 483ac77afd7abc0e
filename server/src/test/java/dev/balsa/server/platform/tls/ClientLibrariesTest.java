package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.client.tls.TlsLibrary;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class ClientLibrariesTest {
  private final SSLException aborted = new SSLException("TLSV1_ALERT_INTERNAL_ERROR");
  private final SocketAddress client = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
  private final ClientLibraries libraries = new ClientLibraries();

  @Test
  void twoConnectionsThatFailAtOnceDoNotUndoEachOthersChoice() {
    libraries.failed(client, null, aborted);
    libraries.failed(client, null, aborted);
    assertEquals(TlsLibrary.JDK, libraries.neededBy(client));
  }

  @Test
  void aGuessIsGivenUpWhenAConnectionFailsWithIt() {
    libraries.failed(client, null, aborted);
    libraries.failed(client, libraries.neededBy(client), aborted);
    assertNull(libraries.neededBy(client));
  }
}
