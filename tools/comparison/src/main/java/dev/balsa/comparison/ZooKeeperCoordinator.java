package dev.balsa.comparison;

import dev.balsa.comparison.process.Place;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Properties;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A server of ZooKeeper with the timing of its sample configuration, and Curator as its client. */
final class ZooKeeperCoordinator implements Coordinator {

  private static final byte[] VALUE = "value".getBytes(StandardCharsets.UTF_8);

  private final Server server = new Server();
  private final CuratorFramework client;
  private final DistributedAtomicLong counter;

  private static final class Server extends QuorumPeerMain {
    boolean isLeader() {
      return quorumPeer.getPeerState() == QuorumPeer.ServerState.LEADING;
    }
  }

  ZooKeeperCoordinator(Place place) throws Exception {
    System.setProperty("zookeeper.admin.enableServer", "false"); // it listens on all addresses
    System.setProperty("zookeeper.sasl.client", "false");
    QuorumPeerConfig config = configure(place);
    new Thread(() -> serve(config), "zookeeper").start();
    client =
        CuratorFrameworkFactory.builder()
            .connectString(place.addresses().get(place.index()))
            .ensembleTracker(false)
            .sessionTimeoutMs((int) SESSION.toMillis())
            .connectionTimeoutMs((int) SESSION.toMillis())
            .retryPolicy(new RetryForever(100))
            .build();
    client.start();
    client.create().orSetData().forPath("/key", VALUE);
    counter = new DistributedAtomicLong(client, "/counter", new RetryOneTime(0));
  }

  private static QuorumPeerConfig configure(Place place) throws Exception {
    Files.createDirectories(place.directory());
    Files.writeString(place.directory().resolve("myid"), Integer.toString(place.index() + 1));
    Properties settings = new Properties();
    settings.setProperty("tickTime", "2000");
    settings.setProperty("initLimit", "10");
    settings.setProperty("syncLimit", "5");
    settings.setProperty("dataDir", place.directory().toString());
    settings.setProperty("clientPortAddress", Place.HOST);
    settings.setProperty("clientPort", Integer.toString(place.port(place.index(), 0)));
    for (int i = 0; i < 3; i++) {
      settings.setProperty(
          "server." + (i + 1), Place.HOST + ":" + place.port(i, 1) + ":" + place.port(i, 2));
    }
    QuorumPeerConfig config = new QuorumPeerConfig();
    config.parseProperties(settings);
    return config;
  }

  private void serve(QuorumPeerConfig config) {
    try {
      server.runFromConfig(config);
    } catch (Exception e) {
      throw new IllegalStateException("ZooKeeper's server failed", e);
    }
  }

  @Override
  public boolean isLeader() {
    return server.isLeader();
  }

  @Override
  public void write() throws Exception {
    client.setData().forPath("/key", VALUE);
  }

  @Override
  public Mutex mutex(String name) {
    InterProcessMutex lock = new InterProcessMutex(client, "/" + name);
    return new Mutex(lock::acquire, lock::release);
  }

  @Override
  public void increment() throws Exception {
    while (!counter.increment().succeeded()) {
      // Another thread was faster.
    }
  }

  @Override
  public long counter() throws Exception {
    write(); // reads are local; this one follows a write, so it is current
    return counter.get().postValue();
  }

  @Override
  public Records records() {
    return new ZooKeeperRecords(client);
  }
}
