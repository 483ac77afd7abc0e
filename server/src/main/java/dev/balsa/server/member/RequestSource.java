package dev.balsa.server.member;

/** A connection from which commands come. */
public final class RequestSource extends dev.balsa.raft.node.RequestSource {
  public RequestSource(Object connection, Object client) {
    super(connection, client);
  }
}
