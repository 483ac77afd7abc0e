package dev.balsa.mvcc.backend;

import java.util.Arrays;

/** Counts the deletions in the history, and can make each range take one more record with it. */
public final class RangeSpy extends ForwardingBackend {

  private final boolean overreaches;
  private int ranges;
  private int singles;

  public RangeSpy(Backend backend, boolean overreaches) {
    super(backend);
    this.overreaches = overreaches;
  }

  public int ranges() {
    return ranges;
  }

  public int singles() {
    return singles;
  }

  @Override
  public void write(Batch batch) {
    Batch more = new Batch();
    batch.forEach(
        new Batch.Handler() {
          @Override
          public void put(Space space, byte[] key, byte[] value) {}

          @Override
          public void delete(Space space, byte[] key) {
            singles += space == Space.KEY ? 1 : 0;
          }

          @Override
          public void deleteVersions(byte[] from, byte[] to) {
            ranges++;
            if (overreaches) {
              more.deleteVersions(from, Arrays.copyOf(to, to.length + 1), 0);
            }
          }
        });
    super.write(batch);
    super.write(more);
  }
}
