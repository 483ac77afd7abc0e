package dev.balsa.server.cluster.discovery;

import com.google.protobuf.ByteString;
import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Discovers the initial members through keys that they register in another cluster: etcd's
 * discovery service, with etcd's key layout. Blocks until all members have registered. Each
 * instance is used once.
 */
public final class Registry implements AutoCloseable {

  private static final Log LOG = Log.of(Registry.class);
  private static final String PREFIX = "/_etcd/registry/";

  /** Limits the backoff between attempts, which is 2, 4, 8 and so on up to 32 seconds. */
  private static final int MAX_BACKOFF_DOUBLINGS = 5;

  /** How long to wait for a watch event before reading the members again. */
  private static final long POLL_MILLIS = 30_000;

  private static final long UNWATCHED_MILLIS = 1_000;

  private static final Set<Status.Code> NOT_RETRYABLE =
      Set.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.PERMISSION_DENIED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.UNIMPLEMENTED);

  private final RegistryClient client;
  private final String root;
  private final String ownKey;
  private int attempts;

  /** The revision at which the members were last read. */
  private long revision;

  private Registry(RegistryConfig config, long memberId) {
    this.client = new RegistryClient(config);
    this.root = PREFIX + config.token();
    this.ownKey = root + "/members/" + Long.toHexString(memberId);
  }

  /**
   * Registers a member and waits for the others.
   *
   * @param self {@code name=url}, once for each of its peer URLs
   * @return all members, in the form of {@code --initial-cluster}
   * @throws DiscoveryException in etcd's words, if the cluster is full or its size key is missing
   */
  public static String join(RegistryConfig config, long memberId, String self) throws IOException {
    try (Registry registry = new Registry(config, memberId)) {
      String members = registry.join(self);
      LOG.info("discovery joined cluster successfully", "cluster", members);
      return members;
    } catch (DiscoveryException e) {
      throw new DiscoveryException("failed to join discovery cluster (" + e.getMessage() + ")", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for members to register");
    }
  }

  private String join(String self) throws DiscoveryException, InterruptedException {
    check();
    retry("register member itself", () -> put(self));
    List<Registration> members = check();
    int size = size();
    while (members.size() < size) {
      LOG.info(
          "waiting for peers from discovery service",
          "cluster-size",
          size,
          "found-peers",
          members.size());
      if (!client.awaitChange(watched(), revision + 1, POLL_MILLIS)) {
        pause(UNWATCHED_MILLIS);
      }
      members = check();
    }
    List<Registration> first = members.subList(0, size);
    requireUniqueNames(first);
    return String.join(",", first.stream().map(Registration::members).toList());
  }

  private boolean put(String self) {
    client.put(ownKey, self);
    LOG.info("register member itself successfully", "member-key", ownKey, "member-info", self);
    return true;
  }

  /**
   * Returns the registered members in the order in which they registered. Fails if the cluster is
   * full without this member.
   */
  private List<Registration> check() throws DiscoveryException, InterruptedException {
    int size = size();
    List<Registration> members = retry("cluster status check", this::members);
    for (int i = 0; i < members.size() && !members.get(i).key().equals(ownKey); i++) {
      if (i >= size - 1) {
        throw new DiscoveryException("discovery: cluster is full");
      }
    }
    return members;
  }

  private int size() throws DiscoveryException, InterruptedException {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(root + "/_config/size")).build();
    RangeResponse found = retry("cluster status check", () -> client.range(request));
    if (found.getKvsCount() == 0) {
      throw new DiscoveryException("discovery: size key not found");
    }
    try {
      int size = Integer.parseInt(found.getKvs(0).getValue().toStringUtf8());
      if (size > 0) {
        return size;
      }
    } catch (NumberFormatException e) {
      LOG.warn(
          "cluster size in the discovery service is not a number",
          "key",
          request.getKey().toStringUtf8());
    }
    throw new DiscoveryException("discovery: size key is bad");
  }

  private List<Registration> members() {
    WatchCreateRequest range = watched();
    RangeResponse found =
        client.range(
            RangeRequest.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .build());
    revision = found.getHeader().getRevision();
    List<Registration> members = new ArrayList<>();
    for (var kv : found.getKvsList()) {
      Registration each = Registration.of(kv);
      if (each.isReadable()) {
        members.add(each);
      } else {
        LOG.warn("invalid peer info returned from discovery service", "member-key", each.key());
      }
    }
    members.sort(Comparator.comparingLong(Registration::since));
    return members;
  }

  /** Returns the range of all member keys: '0' is the character after '/'. */
  private WatchCreateRequest watched() {
    return WatchCreateRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(root + "/members/"))
        .setRangeEnd(ByteString.copyFromUtf8(root + "/members0"))
        .build();
  }

  /** Two members with the same name would each found a cluster of their own. */
  private static void requireUniqueNames(List<Registration> members) throws DiscoveryException {
    Set<String> names = new TreeSet<>();
    for (Registration each : members) {
      if (!names.add(each.name())) {
        throw new DiscoveryException("discovery: found duplicate name");
      }
    }
  }

  /** Retries a request until it succeeds; fails only if a retry cannot help. */
  private <T> T retry(String step, Supplier<T> request)
      throws DiscoveryException, InterruptedException {
    while (true) {
      try {
        T response = request.get();
        attempts = 0;
        return response;
      } catch (StatusRuntimeException e) {
        if (NOT_RETRYABLE.contains(e.getStatus().getCode())) {
          throw new DiscoveryException(String.valueOf(e.getStatus().getDescription()), e);
        }
        attempts++;
        long millis = TimeUnit.SECONDS.toMillis(1L << Math.min(attempts, MAX_BACKOFF_DOUBLINGS));
        LOG.warn(
            "retry connecting to discovery service",
            "reason",
            step,
            "backoff-ms",
            millis,
            "error",
            String.valueOf(e.getStatus().getDescription()));
        pause(millis);
      }
    }
  }

  /** Sleeps, but can be interrupted. */
  private static void pause(long millis) throws InterruptedException {
    if (new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException("latch was counted down unexpectedly");
    }
  }

  @Override
  public void close() {
    client.close();
  }

  /**
   * A registered member.
   *
   * @param key its key in the registry
   * @param members its value: {@code name=url}, once for each of its URLs
   * @param since the revision at which it registered; the earliest members form the cluster
   */
  record Registration(String key, String members, long since) {

    static Registration of(KeyValue kv) {
      return new Registration(
          kv.getKey().toStringUtf8().strip(),
          kv.getValue().toStringUtf8().strip(),
          kv.getCreateRevision());
    }

    boolean isReadable() {
      return members.indexOf('=') > 0;
    }

    String name() {
      return members.substring(0, members.indexOf('='));
    }
  }
}
