package dev.balsa.mvcc;

/**
 * Random changes of a store that depend only on the seed, one change per log index: two stores at
 * the same index have the same state.
 */
public final class RandomLife {

  private final Scenario scenario;
  private long index;

  public RandomLife(long seed) {
    this.scenario = new Scenario(seed);
  }

  long index() {
    return index;
  }

  /** Applies the next change inside an open batch. */
  public void step(Store store) {
    index++;
    try {
      switch (scenario.below(16)) {
        case 0 -> store.grantLease(scenario.lease(), 1 + scenario.below(50));
        case 1 -> store.revokeLease(scenario.lease());
        case 2 -> store.compact(store.revision() - scenario.below(30));
        default -> store.apply(scenario.op(store.revision(), store.scheduledCompactRevision()));
      }
    } catch (MvccException e) {
      if (e.kind() == MvccException.Kind.CORRUPT || e.kind() == MvccException.Kind.STORAGE) {
        throw e;
      }
    }
  }

  /** Applies all changes up to an index, one batch per change. */
  void liveTo(long last, Store store) {
    while (index < last) {
      store.beginBatch();
      step(store);
      store.commitBatch(index, 1);
    }
  }
}
