package dev.balsa.comparison;

import com.hazelcast.core.IFunction;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.IAtomicReference;

/** Records in Hazelcast's CP subsystem, which runs an update's function in its members. */
final class HazelcastRecords implements Records {

  private final CPSubsystem cp;

  private static final class Increment implements IFunction<String, String> {
    private static final long serialVersionUID = 1L;

    @Override
    public String apply(String text) {
      return Records.format(Records.parse(text) + 1);
    }
  }

  HazelcastRecords(CPSubsystem cp) {
    this.cp = cp;
  }

  private IAtomicReference<String> reference(String id) {
    return cp.getAtomicReference("record-" + id);
  }

  @Override
  public void create(String id) {
    if (!reference(id).compareAndSet(null, Records.format(0))) {
      throw new IllegalStateException("the record exists: " + id);
    }
  }

  @Override
  public void update(String id) {
    reference(id).alter(new Increment());
  }

  @Override
  public long count(String id) {
    return Records.parse(reference(id).get());
  }

  @Override
  public void remove(String prefix, long limit) {
    for (long i = 0; i < limit; i++) {
      reference(prefix + i).destroy();
    }
  }
}
