package dev.balsa.server.bootstrap;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.balsa.api.GrpcProviders;
import dev.balsa.api.GrpcVersions;
import dev.balsa.api.HostLibrary;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.backend.DowngradeCheck;
import dev.balsa.mvcc.backend.RocksVersion;
import dev.balsa.server.platform.env.NetworkLibraries;
import dev.balsa.server.platform.errors.Causes;
import dev.balsa.server.storage.directory.MemberFiles;
import io.prometheus.client.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.agrona.collections.LongArrayList;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;

/**
 * Checks the libraries whose versions an embedding application chooses. A member that failed only
 * when it used them would already have been admitted to its cluster.
 */
public final class LibraryCheck {

  private static final List<HostLibrary> OF_MEMBER =
      List.of(
          new HostLibrary(
              "org.agrona",
              "agrona",
              "1.17.0",
              () -> new LongArrayList(new long[1], 1, -1).removeAt(0)),
          new HostLibrary(
              "org.jctools",
              "jctools-core",
              "2.1.0",
              () -> new MpscAtomicArrayQueue<>(2).drain(_ -> {}, 1)),
          new HostLibrary(
              "io.prometheus",
              "simpleclient_bom",
              "0.16.0",
              () -> Counter.build().withoutExemplars()));

  private LibraryCheck() {}

  /**
   * Checks the libraries that a member needs.
   *
   * @param ports whether it opens a port
   * @param files whether its store is in files
   * @param own where native libraries may be unpacked if the temporary directory is unusable
   * @throws IllegalStateException with the lines for Maven and Gradle that correct a version
   */
  public static void require(boolean ports, boolean files, Path own) {
    requireProtobuf();
    HostLibrary.requireThoseOfClient();
    requireMatchingClient();
    OF_MEMBER.forEach(HostLibrary::require);
    GrpcVersions.warnOfOtherTransports();
    if (ports) { // the check initializes Netty, which looks for its libraries only once
      NetworkLibraries.load(own);
    }
    Optional<String> conflict = ports ? GrpcVersions.conflict() : Optional.empty();
    conflict = conflict.or(() -> files ? RocksVersion.conflict() : Optional.empty());
    if (conflict.isPresent()) {
      throw new IllegalStateException(conflict.get());
    }
    GrpcProviders.registerMissing(); // an application may build channels before its member starts
  }

  /** Checks that this RocksDB can read a member's stores, before the start changes any file. */
  static void requireReadable(MemberFiles files) throws IOException {
    for (Path store : files.stores()) {
      // A simulated store has no such file. Looking up a damaged one would prevent the rebuild.
      if (files.disk().list(store).contains("CURRENT")) {
        DowngradeCheck.check(store);
      }
    }
  }

  /** In balsa-testkit, the server needs the client's classes that use the relocated protobuf. */
  private static void requireMatchingClient() {
    if (!MessageLite.class.isAssignableFrom(PutRequest.class)) {
      throw new IllegalStateException(
          "balsa-testkit has its own copy of balsa-client, and the application has another:"
              + " replace dev.balsa:balsa-testkit with dev.balsa:balsa-server in the tests");
    }
  }

  /** Checks protobuf, whose older versions cannot be loaded if the JVM denies sun.misc.Unsafe. */
  public static void requireProtobuf() {
    try {
      var unused = CodedOutputStream.computeBoolSizeNoTag(true);
    } catch (LinkageError e) {
      throw new IllegalStateException("cannot load protobuf: " + Causes.describe(e), e);
    }
  }
}
