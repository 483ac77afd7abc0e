package dev.balsa.comparison;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/** Records in ZooKeeper: a node each, updated by a local read and a write of that version. */
final class ZooKeeperRecords implements Records {

  private static final int DELETES_AT_ONCE = 1_000;

  private final CuratorFramework client;

  ZooKeeperRecords(CuratorFramework client) {
    this.client = client;
  }

  private static String path(String id) {
    return "/record-" + id;
  }

  private static byte[] bytes(long count) {
    return Records.format(count).getBytes(StandardCharsets.UTF_8);
  }

  private long read(String id, Stat stat) throws Exception {
    byte[] stored = client.getData().storingStatIn(stat).forPath(path(id));
    return Records.parse(new String(stored, StandardCharsets.UTF_8));
  }

  @Override
  public void create(String id) throws Exception {
    client.create().forPath(path(id), bytes(0));
  }

  @Override
  public void update(String id) throws Exception {
    while (!compareAndSet(id)) {
      // Another thread was faster.
    }
  }

  private boolean compareAndSet(String id) throws Exception {
    Stat stat = new Stat();
    long count = read(id, stat);
    try {
      client.setData().withVersion(stat.getVersion()).forPath(path(id), bytes(count + 1));
      return true;
    } catch (KeeperException.BadVersionException conflict) {
      return false;
    }
  }

  @Override
  public long count(String id) throws Exception {
    return read(id, new Stat());
  }

  @Override
  public void remove(String prefix, long limit) throws Exception {
    List<CuratorOp> deletes = new ArrayList<>();
    for (long i = 0; i < limit; i++) {
      deletes.add(client.transactionOp().delete().forPath(path(prefix + i)));
      if (deletes.size() == DELETES_AT_ONCE || i == limit - 1) {
        client.transaction().forOperations(deletes);
        deletes.clear();
      }
    }
  }
}
