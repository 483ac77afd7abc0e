package dev.balsa.jepsen.apps;

import java.util.Locale;
import java.util.function.Function;

/** The workloads from which a seed selects. */
enum WorkloadKind {
  LOCK(run -> new LockWorkload(run, LockWorkload.Kind.MUTEX)),
  SEMAPHORE(run -> new LockWorkload(run, LockWorkload.Kind.SEMAPHORE)),
  READ_WRITE(run -> new LockWorkload(run, LockWorkload.Kind.READ_WRITE)),
  REENTRANT(ReentrantWorkload::new),
  ELECTION(ElectionWorkload::new),
  LEADER_WORK(LeaderWorkWorkload::new),
  COUNTER(CounterWorkload::new),
  EXPIRY(ExpiryWorkload::new),
  CACHE(CacheWorkload::new),
  REGISTRATION(RegistrationWorkload::new),
  JOB(JobWorkload::new),
  PARTITIONS(PartitionWorkload::new),
  QUEUE(QueueWorkload::new),
  MAP(MapWorkload::new),
  STM(StmWorkload::new),
  WRITES(WriteWorkload::new);

  @SuppressWarnings("ImmutableEnumChecker") // stateless
  final Function<AppRun, Workload> factory;

  WorkloadKind(Function<AppRun, Workload> factory) {
    this.factory = factory;
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
