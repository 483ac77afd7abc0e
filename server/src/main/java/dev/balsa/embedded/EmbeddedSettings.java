package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.DerivedSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.storage.store.HeapStoreLocation;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The settings of an {@link EmbeddedBalsa}.
 *
 * @param size number of members
 * @param observed the running cluster that the single member observes; empty for a cluster of its
 *     own
 * @param directory where the members keep their data; empty for the heap
 * @param heapFiles the files that even members on the heap need
 * @param ports client ports, one for each member, 0 for any free port; empty for none
 * @param flags etcd flags for all members, by name without dashes
 * @param log receives the members' log
 * @param breakable whether faults can be injected
 * @param startTimeout how long a start may wait for other members; empty for no limit
 * @param login adds the application's user to a client
 * @param names how messages name settings
 */
record EmbeddedSettings(
    int size,
    Optional<ObservedCluster> observed,
    Optional<Path> directory,
    HeapFiles heapFiles,
    List<Integer> ports,
    Map<String, String> flags,
    System.Logger log,
    boolean breakable,
    Optional<Duration> startTimeout,
    UnaryOperator<BalsaClient.Builder> login,
    SettingNames names) {

  static final String LISTEN_CLIENT_URLS = "listen-client-urls";
  static final String ADVERTISE_CLIENT_URLS = "advertise-client-urls";
  static final String LISTEN_PEER_URLS = "listen-peer-urls";
  static final String PEER_URLS = "initial-advertise-peer-urls";
  private static final String QUOTA = "quota-backend-bytes";

  /** With its log and index, a store takes twice its size; half of the heap is left to the host. */
  private static final int HEAP_PER_STORED_BYTE = 4;

  /** Larger caches gain nothing for values that are on the heap anyway. */
  private static final long HEAP_STORE_CACHE_BYTES = 2 * StoreConfig.DEFAULT.recentBytesMax();

  /** The map entries and array headers of a record on the heap. */
  private static final int RECORD_OVERHEAD_BYTES = 160;

  /** Flags whose value depends on the member, so that several members cannot share one. */
  private static final List<String> PER_MEMBER_FLAGS =
      List.of(
          "name",
          "data-dir",
          "wal-dir",
          LISTEN_CLIENT_URLS,
          ADVERTISE_CLIENT_URLS,
          LISTEN_PEER_URLS,
          PEER_URLS,
          "initial-cluster",
          "initial-cluster-state");

  EmbeddedSettings {
    ports = List.copyOf(ports);
    // Not Map.copyOf, whose order differs from run to run.
    flags = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(flags));
    for (String flag : PER_MEMBER_FLAGS) {
      if (size > 1 && flags.containsKey(flag)) {
        throw new IllegalArgumentException("--" + flag + " cannot be the same for all members");
      }
    }
    if (observed.isPresent() && (size > 1 || breakable)) {
      throw new IllegalArgumentException(
          "observerOf() supports only one member and no fault injection");
    }
    if (breakable && (directory.isPresent() || flags.containsKey(LISTEN_PEER_URLS))) {
      throw new IllegalArgumentException(
          "breakable() requires in-memory members without peer ports");
    }
  }

  static boolean joins(Map<String, String> flags) {
    return !flags.getOrDefault(JoinFlags.JOIN, "").isBlank();
  }

  /** Whether the single member belongs to a cluster that manages its own membership. */
  boolean joins() {
    return joins(flags);
  }

  /** Whether the member's address may differ from one start to the next. */
  boolean derivesAddress() {
    return flags.containsKey(DerivedSettings.LISTEN_ADDRESS.name());
  }

  /** Whether the single member finds the other members, in other processes, by itself. */
  boolean hasRemoteMembers() {
    return joins() || observed.isPresent();
  }

  /** Whether the log and the store are on the heap. */
  boolean isOnHeap() {
    return directory.isEmpty() && !hasRemoteMembers();
  }

  private boolean hasHeapQuota() {
    return isOnHeap() && !flags.containsKey(QUOTA);
  }

  /** Returns an empty store. A quota of the application's counts keys and values, as on disk. */
  HeapStoreLocation newHeapStore() {
    Map<String, String> sizes = new LinkedHashMap<>(flags);
    sizes.keySet().retainAll(MemorySettings.FLAGS);
    MemoryPlan plan = MemorySettings.plan(embedded(parse(sizes)).build());
    return new HeapStoreLocation(
        hasHeapQuota() ? RECORD_OVERHEAD_BYTES : 0,
        plan.cacheBytes() < HEAP_STORE_CACHE_BYTES ? plan.caches() : StoreConfig.DEFAULT);
  }

  /** Whether client ports are open. */
  boolean listens() {
    return !ports.isEmpty() || flags.containsKey(LISTEN_CLIENT_URLS);
  }

  /**
   * The URL scheme of the client ports: https if there is a certificate, the member will create
   * one, or clients need the join secret.
   */
  String clientScheme() {
    boolean certificate = flags.containsKey("cert-file") || "true".equals(flags.get("auto-tls"));
    return certificate || (!ports.isEmpty() && requiresSecret()) ? "https" : "http";
  }

  private boolean requiresSecret() {
    Map<String, String> deciding = new LinkedHashMap<>(flags);
    deciding
        .keySet()
        .retainAll(
            List.of(
                JoinSettings.SECRET.name(),
                JoinSettings.SECRET_FILE.name(),
                JoinSettings.INSECURE.name()));
    return JoinSettings.requiresSecret(parse(deciding).config());
  }

  /** Whether the members communicate through peer ports rather than within the JVM. */
  boolean usesPeerPorts() {
    return observed.isPresent() || flags.containsKey(LISTEN_PEER_URLS);
  }

  /**
   * Returns the name and addresses of a member, with those that flags set.
   *
   * @param index from 0
   */
  Addresses addresses(int index) {
    Addresses usual =
        Addresses.of(index + 1, ports.isEmpty() ? 0 : ports.get(index), clientScheme());
    String listen = flags.getOrDefault(LISTEN_CLIENT_URLS, "").split(",", 2)[0].strip();
    String clientUrl =
        listen.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//127.0.0.1:");
    if (joins() && ports.isEmpty() && clientUrl.isEmpty()) {
      // Only names the member in the messages of its clients, which reach it without a port.
      String peerUrls = flags.getOrDefault(PEER_URLS, flags.get(LISTEN_PEER_URLS));
      clientUrl = "http://" + URI.create(peerUrls.split(",", 2)[0].strip()).getAuthority();
    }
    return new Addresses(
        flags.getOrDefault("name", usual.name()),
        clientUrl.isEmpty() ? usual.clientUrl() : clientUrl,
        usual.peerUrl());
  }

  /** Returns the configuration of one member. */
  BalsaConfig config(Addresses self, List<Addresses> all) {
    return config(self, all, Map.of());
  }

  /**
   * Returns the configuration of one member.
   *
   * @param membership flags that identify an observer in its cluster; they replace the given ones
   */
  BalsaConfig config(Addresses self, List<Addresses> all, Map<String, String> membership) {
    Map<String, String> asked = new LinkedHashMap<>();
    asked.put("data-dir", home(self).toString());
    asked.put(LISTEN_CLIENT_URLS, ports.isEmpty() ? "http://127.0.0.1:0" : self.clientUrl());
    if (observed.isPresent()) {
      asked.put("name", "observer");
      asked.put("balsa-observer", "true");
      // Clients of the cluster learn the URLs of all members.
      asked.put(ADVERTISE_CLIENT_URLS, ports.isEmpty() ? "" : self.clientUrl());
    } else if (!joins()) {
      asked.put("name", self.name());
      asked.put("heartbeat-interval", "50");
      asked.put("election-timeout", "500");
      asked.put(ADVERTISE_CLIENT_URLS, self.clientUrl());
    }
    if (!usesPeerPorts()) {
      asked.put(PEER_URLS, self.peerUrl());
      asked.put(
          "initial-cluster",
          all.stream()
              .map(each -> each.name() + "=" + each.peerUrl())
              .collect(Collectors.joining(",")));
    }

    // No operator will compact a full store, so deleting keys must be enough.
    asked.put("balsa-auto-disarm", "true");
    if (!flags.containsKey("auto-compaction-retention")
        && (!flags.containsKey("auto-compaction-mode") || hasHeapQuota())) {
      asked.put("balsa-early-compaction", "true");
    }
    if (hasHeapQuota()) {
      long share = JvmHeap.maxBytes() / HEAP_PER_STORED_BYTE / size;
      asked.put(QUOTA, String.valueOf(Math.min(share, BalsaConfig.defaults().quotaBytes())));
    }
    if (joins()
        || (log instanceof RewordingLog reworded && reworded.target() instanceof FilteredLog)) {
      // After each pause of the host, every request in progress would be reported.
      asked.put("warning-unary-request-duration", joins() ? "2s" : "1h");
      asked.put("warning-apply-duration", "2s");
    }
    asked.putAll(flags);
    asked.putAll(membership);
    asked.remove(DerivedSettings.LISTEN_ADDRESS.name()); // not a flag
    CommandLine parsed = parse(asked);
    if (joins()) {
      parsed.warnings().forEach(warning -> log.log(System.Logger.Level.WARNING, "{0}", warning));
    }
    BalsaConfig.Builder config = embedded(parsed);
    return (derivesAddress() ? config.set(DerivedSettings.LISTEN_ADDRESS, true) : config).build();
  }

  private BalsaConfig.Builder embedded(CommandLine parsed) {
    return parsed.config().toBuilder().set(DerivedSettings.EMBEDDED_MEMBERS, (long) size);
  }

  static CommandLine parse(Map<String, String> flags) {
    List<String> args = new ArrayList<>();
    flags.forEach((flag, value) -> args.add("--" + flag + "=" + value));
    return CommandLine.parse(args, Map.of());
  }

  private Path home(Addresses self) {
    if (directory.isEmpty()) {
      return heapFiles.directory().resolve(self.name());
    }
    return size == 1 ? directory.get() : directory.get().resolve(self.name());
  }
}
