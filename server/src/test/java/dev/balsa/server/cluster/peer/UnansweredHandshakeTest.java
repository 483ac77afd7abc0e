package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.programs.Eventually;
import io.grpc.ManagedChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Only a server's refusal is a reason to try the slower TLS library. */
class UnansweredHandshakeTest {

  private static final int TIMEOUT_MILLIS = 60_000;
  private static final byte[] HANDSHAKE_FAILURE = {21, 3, 3, 0, 2, 2, 40};

  enum Refusal {
    ALERT,
    CLOSE,
    RESET
  }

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

  @ParameterizedTest
  @EnumSource
  void aClientKeepsItsLibraryUntilTheServerRefusesIt(Refusal refusal) throws IOException {
    BalsaClient client =
        BalsaClient.builder()
            .endpoints(url)
            .tls(Tls.insecureSkipVerify())
            .connectTimeout(Duration.ofMillis(300))
            .build();
    try {
      int first = ignore(() -> {});
      assertEquals(first, refuse(refusal));
      // On a busy machine, the client may give up before a refusal arrives.
      Eventually.until("the client offers another library", () -> refuse(refusal) != first);
    } finally {
      client.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aMemberKeepsItsLibraryUntilItsPeerRefusesIt(Refusal refusal) throws IOException {
    try (PeerEventLoops loops = new PeerEventLoops(PeerTls.NONE)) {
      int first = ignore(call(loops)::shutdownNow);
      ManagedChannel second = call(loops); // gRPC connects again by itself
      try {
        assertEquals(first, refuse(refusal));
        Eventually.until(
            "the member offers another library",
            () -> {
              var unused = second.getState(true);
              return refuse(refusal) != first;
            });
      } finally {
        second.shutdownNow();
      }
    }
  }

  private ManagedChannel call(PeerEventLoops loops) {
    ManagedChannel channel = loops.open(URI.create(url), loops.messages(), TIMEOUT_MILLIS);
    var unused = channel.getState(true);
    return channel;
  }

  private int ignore(Runnable giveUp) throws IOException {
    try (Socket socket = server.accept()) {
      int length = readHello(socket);
      giveUp.run();
      var unused = socket.getInputStream().readAllBytes();
      return length;
    }
  }

  private int refuse(Refusal refusal) throws IOException {
    try (Socket socket = server.accept()) {
      int length = readHello(socket);
      switch (refusal) {
        case ALERT -> socket.getOutputStream().write(HANDSHAKE_FAILURE);
        case CLOSE -> socket.shutdownOutput();
        case RESET -> socket.setSoLinger(true, 0);
      }
      return length;
    }
  }

  /** Returns the length of the ClientHello, which tells the libraries apart. */
  private static int readHello(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.skipNBytes(3);
    int length = in.readUnsignedShort();
    in.skipNBytes(length);
    return length;
  }
}
