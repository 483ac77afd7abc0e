package dev.balsa.comparison.caches;

import com.hazelcast.core.HazelcastInstance;
import dev.balsa.client.BalsaClient;
import dev.balsa.comparison.users.User;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the heap of one cache in a JVM of its own. Beside a member and other caches, their
 * buffers and what they release late would count, too.
 */
public final class CacheMemory {

  private CacheMemory() {}

  static double bytesPerRecord(CacheKind kind, int records, String endpoint) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(CacheMemory.class.getName(), kind.name(), "" + records, endpoint));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String bytes = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("failed to measure the heap of " + kind.title);
    }
    return Double.parseDouble(bytes) / records;
  }

  /** Prints the bytes for a kind of cache, a number of records and Balsa's endpoint. */
  public static void main(String[] args) {
    CacheKind kind = CacheKind.valueOf(args[0]);
    HazelcastInstance hazelcast = kind == CacheKind.HAZELCAST ? HazelcastCache.startMember() : null;
    try (BalsaClient client =
        BalsaClient.builder().endpoints(args[2]).requestTimeout(User.LOAD_TIMEOUT).build()) {
      client.kv().get("connect").await();
      long before = usedHeap();
      Cache cache = kind.load(new BalsaCaches(client), hazelcast, Integer.parseInt(args[1]));
      System.out.println(usedHeap() - before);
      Reference.reachabilityFence(cache);
    } finally {
      if (hazelcast != null) {
        hazelcast.getLifecycleService().terminate();
      }
    }
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
