package dev.balsa.embedded;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Creates the members of an {@link EmbeddedPlan} without starting them. */
final class ClusterAssembler {

  private ClusterAssembler() {}

  static MemberGroup of(EmbeddedPlan plan) {
    FlagCheck.of(plan);
    List<Addresses> all = IntStream.range(0, plan.size()).mapToObj(plan::addresses).toList();
    List<BalsaConfig> configs = all.stream().map(self -> plan.config(self, all)).toList();
    LocalNetwork network =
        plan.usesPeerPorts() ? null : new LocalNetwork(plan.size(), isNewCluster(plan, configs));
    ShiftedClock clock = new ShiftedClock();
    MemberStates states = new MemberStates(plan);
    List<EmbeddedMember> members = new ArrayList<>();
    for (int i = 0; i < plan.size(); i++) {
      BalsaConfig config = configs.get(i);
      MemberStorage storage =
          !plan.isOnHeap()
              ? new DirectoryStorage(plan, config, network)
              : plan.breakable()
                  ? new FaultInjectingStorage(plan, config.name(), network, clock)
                  : new HeapStorage(plan, config.name(), network);
      EmbeddedMember member = new EmbeddedMember(plan, all.get(i), config, storage, states);
      members.add(member);
      states.set(member, EmbeddedState.STARTING, Optional.empty());
    }
    Optional<Faults> faults =
        plan.breakable()
            ? Optional.of(new Faults(plan, members, network, clock))
            : Optional.empty();
    return new MemberGroup(plan, members, states, faults);
  }

  /** Whether no member has ever run. */
  private static boolean isNewCluster(EmbeddedPlan plan, List<BalsaConfig> configs) {
    if (plan.directory().isEmpty()) {
      return true;
    }
    try {
      for (BalsaConfig config : configs) {
        if (Wal.exists(new FileDisk(), config.walDir())) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
