package dev.balsa.embedded;

import dev.balsa.api.GrpcThreads;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Creates the members of an {@link EmbeddedSettings} without starting them. */
final class ClusterAssembler {

  private ClusterAssembler() {}

  static MemberGroup of(EmbeddedSettings settings) {
    FlagCheck.of(settings);
    List<Addresses> all =
        IntStream.range(0, settings.size()).mapToObj(settings::addresses).toList();
    List<BalsaConfig> configs = all.stream().map(self -> settings.config(self, all)).toList();
    if (configs.stream().anyMatch(BackupSettings::lacksChoice)) {
      throw new IllegalArgumentException(ClusterAdmin.BACKUP_CHOICE);
    }
    LocalNetwork network =
        settings.usesPeerPorts()
            ? null
            : new LocalNetwork(settings.size(), isNewCluster(settings, configs));
    ShiftedClock clock = new ShiftedClock();
    EmbeddedThreads threads = new EmbeddedThreads(settings.log(), settings.names());
    ParallelStart starter = new ParallelStart(threads, settings.startTimeout());
    MemberStates states = new MemberStates(settings, threads);
    List<EmbeddedMember> members = new ArrayList<>();
    List<EmbeddedLifecycle> lifecycles = new ArrayList<>();
    DeferredStarts starts = new DeferredStarts(starter, lifecycles, states);
    for (int i = 0; i < settings.size(); i++) {
      BalsaConfig config = configs.get(i);
      MemberStorage storage =
          !settings.isOnHeap()
              ? new DirectoryStorage(settings, threads, config, network)
              : settings.breakable()
                  ? new FaultInjectingStorage(settings, threads, config.name(), network, clock)
                  : new HeapStorage(settings, threads, config.name(), network);
      EmbeddedMember member =
          new EmbeddedMember(settings, threads, all.get(i), config, storage, states, starts);
      members.add(member);
      lifecycles.add(member.lifecycle());
      states.set(new StateChange(member, EmbeddedState.STARTING, Optional.empty()));
    }
    if (members.size() > 1) {
      states.addClient(() -> shareHeap(members));
    }
    Optional<Faults> faults =
        settings.breakable()
            ? Optional.of(new Faults(settings, threads, starter, members, network, clock))
            : Optional.empty();
    return new MemberGroup(
        settings,
        threads,
        starter,
        members,
        states,
        faults,
        GrpcThreads.timer("balsa-channel-timer"));
  }

  /** Lets each running member use the room for bursts that the others leave. */
  private static void shareHeap(List<EmbeddedMember> members) {
    List<MemoryAccount> accounts =
        members.stream().flatMap(each -> each.serving().stream()).map(BalsaServer::memory).toList();
    accounts.forEach(account -> account.shareHeapWith(accounts));
  }

  /** Whether no member has ever run. */
  private static boolean isNewCluster(EmbeddedSettings settings, List<BalsaConfig> configs) {
    if (settings.directory().isEmpty()) {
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
