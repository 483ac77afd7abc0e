package dev.balsa.comparison;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPGroupId;
import com.hazelcast.cp.IAtomicLong;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import dev.balsa.comparison.process.Place;

/** A member of Hazelcast's CP subsystem. The free edition keeps its log in memory only. */
final class HazelcastCoordinator implements Coordinator {

  private final HazelcastInstance member;
  private final IAtomicReference<String> value;
  private final CPGroupId group;
  private final IAtomicLong counter;

  HazelcastCoordinator(Place place) {
    member = Hazelcast.newHazelcastInstance(configure(place));
    value = member.getCPSubsystem().getAtomicReference("key");
    group = member.getCPSubsystem().getLock("lock").getGroupId();
    counter = member.getCPSubsystem().getAtomicLong("counter");
  }

  /** The member listens on the loopback address, and contacts nothing but the other two. */
  private static Config configure(Place place) {
    Config config = new Config();
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    config.setProperty("hazelcast.local.localAddress", Place.HOST);
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(place.port(place.index(), 0)).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(Place.HOST);
    JoinConfig join = network.getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true).setMembers(place.addresses());
    config
        .getCPSubsystemConfig()
        .setCPMemberCount(3)
        .setSessionHeartbeatIntervalSeconds((int) SESSION.toSeconds() / 3)
        .setSessionTimeToLiveSeconds((int) SESSION.toSeconds());
    return config;
  }

  /** The public API does not tell which member leads a group. */
  @Override
  public boolean isLeader() {
    RaftService raft =
        ((HazelcastInstanceProxy) member)
            .getOriginal()
            .node
            .getNodeEngine()
            .getService(RaftService.SERVICE_NAME);
    return raft.getLeadedGroups().contains(group);
  }

  @Override
  public void write() {
    value.set("value");
  }

  @Override
  public Mutex mutex(String name) {
    FencedLock lock = member.getCPSubsystem().getLock(name);
    return new Mutex(lock::lock, lock::unlock);
  }

  @Override
  public void increment() {
    counter.incrementAndGet();
  }

  @Override
  public long counter() {
    return counter.get();
  }

  @Override
  public Records records() {
    return new HazelcastRecords(member.getCPSubsystem());
  }
}
