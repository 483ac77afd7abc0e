package dev.balsa.server.interop;

import com.google.protobuf.ByteString;
import dev.balsa.api.Permission;
import dev.balsa.server.api.services.TestUsers;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.stream.Stream;

/**
 * Authentication on a server, with three users: root, one who may read and write {@code a} to
 * {@code c}, and one who may only read {@code b} to {@code f}.
 *
 * @param clients one for each of them, logged in
 */
record EtcdUsers(List<WireClient> clients) implements AutoCloseable {

  /** Creates the users, enables authentication and logs all of them in. */
  static EtcdUsers make(Subject server) {
    ManagedChannel channel = connect(server);
    try {
      TestUsers users = new TestUsers(channel);
      users.enable();
      users.add("writer", Permission.Type.READWRITE, "a", ByteString.copyFromUtf8("c"));
      users.add("reader", Permission.Type.READ, "b", ByteString.copyFromUtf8("f"));
      return new EtcdUsers(
          Stream.of("root", "writer", "reader")
              .map(user -> client(server, users.logIn(user)))
              .toList());
    } finally {
      channel.shutdownNow();
    }
  }

  /** Logs root in at one server and returns a client with that token of another one. */
  static WireClient rootBy(Subject server, Subject other) {
    ManagedChannel channel = connect(server);
    try {
      return client(other, new TestUsers(channel).logIn("root"));
    } finally {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel connect(Subject server) {
    return NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
  }

  private static WireClient client(Subject server, String token) {
    Metadata header = new Metadata();
    header.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return new WireClient(server.clientPort(), MetadataUtils.newAttachHeadersInterceptor(header));
  }

  /** Who may do everything. */
  WireClient root() {
    return clients.get(0);
  }

  @Override
  public void close() {
    clients.forEach(WireClient::close);
  }
}
