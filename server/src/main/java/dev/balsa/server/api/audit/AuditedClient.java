package dev.balsa.server.api.audit;

import dev.balsa.server.state.auth.PeerCertificate;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.util.function.Predicate;

/**
 * The client of one connection, as its lines name it.
 *
 * @param commonName the common name of the client's certificate; null if it sent none
 * @param fields the encoded fields about the client, which are the same in all lines
 * @param atEndOfTurn runs a task when the current thread has handled what is due, so that lines can
 *     be written together; returns false if it cannot, and the task will not run
 */
public record AuditedClient(String commonName, byte[] fields, Predicate<Runnable> atEndOfTurn) {

  private static final JsonLine.Name COMMON_NAME = JsonLine.Name.of("cn");
  private static final JsonLine.Name CLIENT = JsonLine.Name.of("client");

  /** The client of a connection with these attributes. */
  public static AuditedClient of(Attributes connection, Predicate<Runnable> atEndOfTurn) {
    String commonName = PeerCertificate.loggedName(connection);
    JsonLine fields = new JsonLine();
    if (commonName != null) {
      fields.text(COMMON_NAME, commonName);
    }
    fields.text(CLIENT, LineWriter.textOf(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    return new AuditedClient(commonName, fields.toArray(), atEndOfTurn);
  }
}
