package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;

/** The example in the package documentation. */
final class Counter implements StateMachine<Long, Long> {
  record State(SnapshotMetadata mark, long value) implements Snapshot {}

  private final NavigableMap<Long, State> saved; // by index; a real one writes files
  private volatile State state;

  Counter(NavigableMap<Long, State> saved) {
    this.saved = saved;
  }

  SnapshotMetadata recover(long index) {
    state = saved.ceilingEntry(index).getValue();
    return state.mark();
  }

  void save(Snapshot snapshot) {
    saved.put(snapshot.mark().index(), (State) snapshot);
  }

  @Override
  public void apply(List<Entry> batch, Results<Long> results) throws IOException {
    for (Entry entry : batch) {
      long value = state.value();
      Members members = state.mark().members();
      if (entry.type() != EntryType.NORMAL) {
        Reconfiguration change = SimpleCodec.reconfigure(entry, members);
        members = change.members();
        results.reconfigure(change);
        results.add(entry, value);
      } else if (entry.sizeBytes() > 0) {
        value += SimpleCodec.command(entry).get();
        results.add(entry, value);
      }
      state = new State(new SnapshotMetadata(entry.index(), entry.term(), members), value);
    }
  }

  @Override
  public Long view() {
    return state.value();
  }

  @Override
  public void checkpoint() {
    save(state);
  }

  @Override
  public Snapshot snapshot() {
    return state;
  }

  @Override
  public void install(Snapshot snapshot) {
    state = (State) snapshot;
  }
}
