package dev.balsa.jepsen.flip;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.programs.Scratch;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A small data directory with every kind of content: keys with history, deletions, transactions, a
 * compaction, leases, a user and a role; several files of log and store, and a saved key index.
 *
 * @param directory the directory; no server runs on it
 * @param full the contents that a client sees
 * @param withoutLast the contents before the last write
 */
record DataDirectoryFixture(Path directory, String full, String withoutLast) {

  private static final int KEYS = 12;

  static DataDirectoryFixture stopped(Path directory) throws IOException {
    String full;
    firstLife(directory);
    try (QuietServer server = QuietServer.start(directory)) {
      secondLife(server.channel);
      send(server.channel, Request.Put.of("last", "stopped"));
      full = SmallContents.read(server.channel);
    }
    return new DataDirectoryFixture(directory, full, full);
  }

  /** The directory of a member that was killed after everything had been acknowledged. */
  static DataDirectoryFixture killed(Path directory) throws IOException {
    Path living = directory.resolveSibling(directory.getFileName() + ".living");
    firstLife(living);
    String full;
    String withoutLast;
    try (QuietServer server = QuietServer.start(living)) {
      secondLife(server.channel);
      withoutLast = SmallContents.read(server.channel);
      send(server.channel, Request.Put.of("last", "killed"));
      full = SmallContents.read(server.channel);
      copy(living, directory);
    }
    Scratch.delete(living);
    return new DataDirectoryFixture(directory, full, withoutLast);
  }

  private static void firstLife(Path directory) throws IOException {
    try (QuietServer server = QuietServer.start(directory)) {
      ManagedChannel channel = server.channel;
      for (int i = 0; i < KEYS; i++) {
        send(channel, Request.Put.of("key/" + i, "first " + i));
      }
      send(channel, new Request.Grant(7, 1_000_000));
      send(channel, new Request.Put("leased", "", 7, false));
      AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
      var unusedRole = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("reader").build());
      var unusedUser =
          auth.userAdd(AuthUserAddRequest.newBuilder().setName("ann").setPassword("x").build());
      var unusedGrant =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("reader").build());
    }
  }

  private static void secondLife(ManagedChannel channel) {
    List<Request> puts = new ArrayList<>();
    for (int i = 0; i < KEYS / 2; i++) {
      puts.add(Request.Put.of("key/" + i, "second " + i));
    }
    long revision = send(channel, new Request.Txn(List.of(), puts, List.of())).revision();
    send(channel, new Request.Delete("key/3", "", false));
    send(channel, Request.Put.of("key/3", "again"));
    var unused =
        KVGrpc.newBlockingStub(channel)
            .compact(
                CompactionRequest.newBuilder().setRevision(revision - 2).setPhysical(true).build());
    send(channel, Request.Put.of("key/4", "third"));
  }

  private static RecordedReply send(ManagedChannel channel, Request request) {
    return ApiRequestConverter.send(channel, request, SmallContents.TIMEOUT_MILLIS);
  }

  /** The files in a directory and its subdirectories, sorted by name. */
  static List<Path> files(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }
}
