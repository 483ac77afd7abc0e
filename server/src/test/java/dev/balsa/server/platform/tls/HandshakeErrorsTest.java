package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Errors are logged with texts that an operator can search for, no matter which TLS library
 * reported them.
 */
class HandshakeErrorsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SSLV3_ALERT_BAD_CERTIFICATE             | remote error: tls: bad certificate
          TLSV1_ALERT_UNKNOWN_CA                  | remote error: tls: unknown certificate authority
          SSLV3_ALERT_CERTIFICATE_EXPIRED         | remote error: tls: expired certificate
          Received fatal alert: bad_certificate   | remote error: tls: bad certificate
          Received fatal alert: handshake_failure | remote error: tls: handshake failure
          UNSUPPORTED_PROTOCOL                    | tls: client offered only unsupported versions
          PEER_DID_NOT_RETURN_A_CERTIFICATE       | tls: client didn't provide a certificate
          BAD_PACKET_LENGTH                       | local error: tls: bad record MAC
          TLSV1_ALERT_USER_CANCELLED              | tls: connection closed during handshake
          x509: unhandled critical extension      | tls: failed to verify certificate: x509: unhandled critical extension
          io.netty.channel.StacklessClosedChannelException | tls: connection closed during handshake
          Connection reset by peer                | Connection reset by peer
          """)
  void usesEtcdsErrorMessages(String words, String reason) {
    assertEquals(reason, HandshakeErrors.textOf(words));
  }
}
