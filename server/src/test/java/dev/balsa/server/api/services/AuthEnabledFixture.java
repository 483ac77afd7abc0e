package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.Permission;
import dev.balsa.api.RangeRequest;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Channel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;

/**
 * A server with authentication enabled. Alice reads and writes {@code a/}; reader may only read the
 * key {@code r} and writer only write {@code w}; root has all permissions.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AuthEnabledFixture {

  static final ByteString ONE = ByteString.EMPTY;

  final ServerFixture server = new ServerFixture();
  final TestUsers people = new TestUsers(server.channel);
  Channel root;
  Channel alice;
  Channel reader;
  Channel writer;

  @BeforeAll
  void meet() {
    root = people.enable();
    alice = people.add("alice", Permission.Type.READWRITE, "a/", bytes("a0"));
    reader = people.add("reader", Permission.Type.READ, "r", ONE);
    writer = people.add("writer", Permission.Type.WRITE, "w", ONE);
    // Adding users issued the first tokens at an older revision, which does not matter here.
    put(root, "r", "1");
    put(root, "w", "1");
    put(root, "a/1", "1");
  }

  @AfterAll
  void stop() {
    server.close();
  }

  static KVGrpc.KVBlockingStub kv(Channel channel) {
    return KVGrpc.newBlockingStub(channel);
  }

  static void put(Channel who, String key, String value) {
    var unused = kv(who).put(putOf(key, value).build());
  }

  static RangeRequest range(String key, ByteString end) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(end).build();
  }

  static DeleteRangeRequest.Builder delete(String key, ByteString end) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(end);
  }

  static void denied(Executable call) {
    fails(EtcdError.PERMISSION_DENIED, call);
  }
}
