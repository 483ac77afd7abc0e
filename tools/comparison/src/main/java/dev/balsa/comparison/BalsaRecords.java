package dev.balsa.comparison;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;

/** Records in Balsa. Only the map's own methods need a build that has it. */
final class BalsaRecords implements Records {

  private static final String PREFIX = "records/";

  private final BalsaClient client;

  BalsaRecords(BalsaClient client) {
    this.client = client;
  }

  private SharedMap<Long> map() {
    return client.kv().map(PREFIX, ValueCodec.ofText(Records::format, Records::parse));
  }

  @Override
  public void create(String id) {
    if (!map().putIfAbsent(id, 0L).await()) {
      throw new IllegalStateException("the record exists: " + id);
    }
  }

  @Override
  public void prepare(String id) {
    client.kv().put(PREFIX + id, Records.format(0)).await();
  }

  @Override
  public void update(String id) {
    map().compute(id, (same, count) -> count + 1).await();
  }

  @Override
  public void transact(String id) {
    Stm.with(client)
        .run(
            tx -> {
              long count = Records.parse(tx.get(PREFIX + id).orElseThrow());
              tx.put(PREFIX + id, Records.format(count + 1));
              return count;
            });
  }

  @Override
  public long count(String id) {
    return Records.parse(client.kv().get(PREFIX + id).await().orElseThrow().valueText());
  }

  @Override
  public void remove(String prefix, long limit) {
    client.kv().delete(Delete.prefix(PREFIX + prefix)).await();
  }
}
