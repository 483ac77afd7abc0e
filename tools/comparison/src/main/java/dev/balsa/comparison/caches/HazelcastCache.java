package dev.balsa.comparison.caches;

import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.IndexType;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.query.Predicates;
import dev.balsa.comparison.process.Place;
import dev.balsa.comparison.users.User;
import java.io.Serializable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A map of one Hazelcast member, with three sorted indexes and a near cache of objects. */
final class HazelcastCache implements Cache.Indexed {

  private static final String MAP = "users";

  private final IMap<String, User> users;

  HazelcastCache(HazelcastInstance member, int records) {
    users = member.getMap(MAP);
    List.of("tenant", "email", "created").forEach(it -> users.addIndex(IndexType.SORTED, it));
    User.create(records, users::setAll);
  }

  /** Starts a member that listens on the loopback address, and contacts nothing. */
  static HazelcastInstance startMember() {
    Config config = new Config();
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.logging.type", "none");
    config.setProperty("hazelcast.socket.bind.any", "false");
    config.setProperty("hazelcast.local.localAddress", Place.HOST);
    NetworkConfig network = config.getNetworkConfig().setPort(0);
    network.getInterfaces().setEnabled(true).addInterface(Place.HOST);
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    config
        .getMapConfig(MAP)
        .setNearCacheConfig(
            new NearCacheConfig()
                .setInMemoryFormat(InMemoryFormat.OBJECT)
                .setCacheLocalEntries(true));
    return Hazelcast.newHazelcastInstance(config);
  }

  @Override
  public Object get(String id) {
    return Objects.requireNonNull(users.get(id));
  }

  @Override
  public void write(Map<String, User> changed) {
    users.setAll(changed);
  }

  @Override
  public List<User> page(String tenant) {
    return List.copyOf(
        users.values(
            Predicates.pagingPredicate(
                Predicates.<String, User>equal("tenant", tenant), new NewestFirst(), PAGE)));
  }

  private record NewestFirst() implements Comparator<Map.Entry<String, User>>, Serializable {
    @Override
    public int compare(Map.Entry<String, User> one, Map.Entry<String, User> other) {
      return Long.compare(other.getValue().created(), one.getValue().created());
    }
  }

  @Override
  public void close() {
    users.destroy();
  }
}
