package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.tls.TlsLibrary;
import io.grpc.ManagedChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only a server's answer can be a reason to try the slower TLS library. */
class UnansweredHandshakeTest {

  private static final int TIMEOUT_MILLIS = 60_000;
  private static final byte[] NOTHING = {};
  private static final byte[] HANDSHAKE_FAILURE = {21, 3, 3, 0, 2, 2, 40};

  private ServerSocket server;
  private String url;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    server.setSoTimeout(TIMEOUT_MILLIS);
    url = "https://127.0.0.1:" + server.getLocalPort();
    assumeTrue(TlsLibrary.fastest() != TlsLibrary.JDK, "this platform has one TLS library");
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  @Test
  void aClientKeepsItsLibraryUntilTheServerRefusesIt() throws IOException {
    BalsaClient client = BalsaClient.builder().endpoints(url).tls(Tls.insecureSkipVerify()).build();
    try {
      assertLibraryChangesOnlyAfterARefusal(() -> {});
    } finally {
      client.close();
    }
  }

  @Test
  void aMemberKeepsItsLibraryUntilItsPeerRefusesIt() throws IOException {
    try (PeerEventLoops loops = new PeerEventLoops(PeerTls.NONE)) {
      ManagedChannel[] last = new ManagedChannel[1];
      try {
        assertLibraryChangesOnlyAfterARefusal(
            () -> {
              if (last[0] != null) {
                last[0].shutdownNow();
              }
              last[0] = loops.open(URI.create(url), loops.messages(), TIMEOUT_MILLIS);
              var unused = last[0].getState(true);
            });
      } finally {
        last[0].shutdownNow();
      }
    }
  }

  private void assertLibraryChangesOnlyAfterARefusal(Runnable connect) throws IOException {
    connect.run();
    int first = answerWith(NOTHING);
    connect.run();
    assertEquals(first, answerWith(HANDSHAKE_FAILURE));
    connect.run();
    assertNotEquals(first, answerWith(NOTHING));
  }

  /** Returns the length of the ClientHello, which tells the libraries apart. */
  private int answerWith(byte[] answer) throws IOException {
    try (Socket socket = server.accept()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      in.skipNBytes(3);
      int length = in.readUnsignedShort();
      socket.getOutputStream().write(answer);
      socket.shutdownOutput();
      var unused = in.readAllBytes(); // until the caller has given up
      return length;
    }
  }
}
