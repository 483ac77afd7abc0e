package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers in one JVM, one after the other and side by side, leave no resources behind. */
@Timeout(300)
class NothingIsLeftTest {

  private static final int SERVERS = 10;
  private static final Path OPEN_FILES = Path.of("/proc/self/fd");
  private static final Path MEMORY = Path.of("/proc/self/smaps");
  private static final long MAX_NATIVE_BYTES_PER_SERVER = 2 << 20;
  private static final long HEAP_ADDRESSES_END = 32L << 30;

  @TempDir private Path directory;

  /** Lists the names of existing resources of one kind. */
  private interface Census {
    Set<String> take() throws IOException;
  }

  private static void use(EmbeddedBalsa balsa) {
    BalsaClient client = balsa.client();
    client.watches().listen(Watch.prefix("k"), event -> {}).started().await();
    client.leases().grant(Duration.ofMinutes(1)).await().put("k", "leased").await();
    for (int i = 0; i < 20; i++) {
      client.kv().put("k" + i, "v").await();
    }
  }

  private List<Supplier<EmbeddedBalsa>> kinds() {
    return List.of(
        EmbeddedBalsa::start,
        () -> EmbeddedBalsa.builder().members(3).breakable().start(),
        () -> EmbeddedBalsa.builder().listen().directory(directory).start());
  }

  @Test
  void tenServersLeaveNoThreadAndNoFile() throws Exception {
    // The first servers load classes and native code, and start threads that the libraries keep.
    for (Supplier<EmbeddedBalsa> kind : kinds()) {
      try (EmbeddedBalsa balsa = kind.get()) {
        use(balsa);
      }
    }
    Set<String> threads = threads();
    Set<String> files = files();
    for (int i = 0; i < SERVERS; i++) {
      try (EmbeddedBalsa balsa = kinds().get(i % kinds().size()).get()) {
        use(balsa);
      }
    }
    startUseAndStopTogether();
    awaitNoneBeyond(threads, NothingIsLeftTest::threads, "threads");
    awaitNoneBeyond(files, NothingIsLeftTest::files, "open files");
  }

  private static void startUseAndStopTogether() {
    List<EmbeddedBalsa> together = new ArrayList<>();
    for (int i = 0; i < SERVERS; i++) {
      together.add(EmbeddedBalsa.builder().listen().start());
      use(together.get(i));
    }
    together.forEach(EmbeddedBalsa::close);
  }

  @Test
  @Tag("extended")
  void closedServersLeakNoNativeMemory() throws Exception {
    Assumptions.assumeTrue(Files.isReadable(MEMORY), "no /proc here: skipped");
    startUseAndStopTogether();
    startUseAndStopTogether();
    long before = residentOutsideTheHeap();
    startUseAndStopTogether();
    startUseAndStopTogether();
    long grown = (residentOutsideTheHeap() - before) / (2 * SERVERS);
    assertTrue(grown < MAX_NATIVE_BYTES_PER_SERVER, () -> grown + " bytes a server stay behind");
  }

  /** Returns the resident memory outside the Java heap, which the JVM places below 32 GiB. */
  private static long residentOutsideTheHeap() throws IOException {
    long kilobytes = 0;
    boolean heap = false;
    for (String line : Files.readAllLines(MEMORY)) {
      if (line.matches("[0-9a-f]+-[0-9a-f]+ .*")) {
        heap =
            Long.parseUnsignedLong(line.substring(0, line.indexOf('-')), 16) < HEAP_ADDRESSES_END;
      } else if (!heap && line.startsWith("Rss:")) {
        kilobytes += Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    return kilobytes * 1024;
  }

  @Test
  void portsAreFreeAtOnce() throws Exception {
    List<Integer> ports = new ArrayList<>();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().start()) {
      balsa.endpoints().forEach(endpoint -> ports.add(URI.create(endpoint).getPort()));
    }
    for (int port : ports) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(
            new java.net.InetSocketAddress(
                InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port));
      }
    }
    int[] again = ports.stream().mapToInt(Integer::intValue).toArray();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen(again).start()) {
      assertEquals(2, balsa.client().kv().put("a", "1").await().revision());
    }
  }

  @Test
  void aClosedServerIsGarbageCollected() throws Exception {
    for (Supplier<EmbeddedBalsa> kind : kinds()) {
      List<WeakReference<?>> gone = startUseAndForget(kind);
      for (WeakReference<?> each : gone) {
        Eventually.until(
            "it is collected",
            () -> {
              if (each.get() != null) {
                System.gc();
              }
              return each.get() == null;
            });
      }
    }
  }

  /** A separate method, so that no local variable keeps a reference. */
  private static List<WeakReference<?>> startUseAndForget(Supplier<EmbeddedBalsa> kind) {
    EmbeddedBalsa balsa = kind.get();
    use(balsa);
    List<WeakReference<?>> references = new ArrayList<>();
    references.add(new WeakReference<>(balsa));
    references.add(new WeakReference<>(balsa.client()));
    for (EmbeddedMember member : balsa.members()) {
      references.add(new WeakReference<>(member));
      references.add(new WeakReference<>(member.memberApi()));
      assertNotNull(references.get(references.size() - 1).get());
    }
    balsa.close();
    return references;
  }

  private static void awaitNoneBeyond(Set<String> before, Census census, String what)
      throws Exception {
    Eventually.value(
        "no " + what + " left",
        () -> {
          Set<String> left = new TreeSet<>(census.take());
          left.removeAll(before);
          return left;
        },
        Set::isEmpty);
  }

  private static Set<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !isOfTheLibraries(thread.getName()))
        .map(thread -> thread.getName() + " #" + thread.threadId())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Thread pools that the JVM and gRPC share among all users and end when they are idle. */
  private static boolean isOfTheLibraries(String name) {
    return name.startsWith("grpc-")
        || name.startsWith("globalEventExecutor")
        || name.startsWith("ForkJoinPool") // also the carriers of virtual threads
        || name.equals("VirtualThread-unblocker")
        || name.startsWith("process reaper")
        || name.startsWith("junit-");
  }

  private static Set<String> files() throws IOException {
    Assumptions.assumeTrue(Files.isDirectory(OPEN_FILES), "no /proc here: skipped");
    Set<String> open = new TreeSet<>();
    try (Stream<Path> descriptors = Files.list(OPEN_FILES)) {
      for (Path descriptor : descriptors.toList()) {
        if (Files.isSymbolicLink(descriptor)) {
          String target = Files.readSymbolicLink(descriptor).toString();
          // The event loops of gRPC's shared pool start and end by themselves.
          if (!target.startsWith("anon_inode:")
              && !target.startsWith("pipe:")
              && !target.startsWith("/proc/")) {
            open.add(target);
          }
        }
      }
    }
    return open;
  }
}
