package dev.balsa.tools.days;

import java.util.Locale;
import java.util.Set;

/** What an application does. It begins before the event of a {@link Day}, and goes on after it. */
enum Workload {
  MANY_WATCHES,
  BURSTS,
  CATCH_UP,
  LARGE_VALUES,
  LEASES,
  LOCKS,
  FAN_OUT,
  MANY_CLIENTS,
  LARGE_DELETE,
  SORTED_LIST,
  KEEP_ALIVE,
  STEADY_WRITES,
  FROZEN_READERS;

  /** The work after an event. It throws {@link WorkloadFailure} if the application is hurt. */
  interface Round {
    /** Runs the round with this number, from 1 on. */
    void run(int number) throws InterruptedException;
  }

  /** Connects the clients, and opens what has to outlast the event. */
  Round begin(WorkloadContext context) throws InterruptedException {
    WatchWorkloads watches = new WatchWorkloads(context);
    RequestWorkloads requests = new RequestWorkloads(context);
    return switch (this) {
      case MANY_WATCHES -> watches.manyWatches();
      case BURSTS -> requests.bursts();
      case CATCH_UP -> watches.catchUp();
      case LARGE_VALUES -> watches.largeValues();
      case LEASES -> requests.leases();
      case LOCKS -> requests.locks();
      case FAN_OUT -> watches.fanOut();
      case MANY_CLIENTS -> watches.manyClients();
      case LARGE_DELETE -> watches.largeDelete();
      case SORTED_LIST -> requests.sortedList();
      case KEEP_ALIVE -> requests.keepAlive();
      case STEADY_WRITES -> watches.steadyWrites();
      case FROZEN_READERS -> throw new IllegalStateException(this + " needs an embedded member");
    };
  }

  /** Two workloads are about the cost of one request, and their data take long to write. */
  boolean isHeavy() {
    return this == LARGE_DELETE || this == SORTED_LIST;
  }

  boolean runsOn(Library library, Day day) {
    if (library == Library.IN_PROCESS) {
      return day == Day.QUIET && Set.of(BURSTS, MANY_CLIENTS, FROZEN_READERS).contains(this);
    }
    return this != FROZEN_READERS && (day == Day.QUIET || !isHeavy());
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
