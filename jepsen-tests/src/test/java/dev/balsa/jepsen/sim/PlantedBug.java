package dev.balsa.jepsen.sim;

import dev.balsa.api.Event;
import dev.balsa.api.WatchResponse;
import dev.balsa.jepsen.history.Request;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** Bugs that are planted between a member and its environment or clients. */
enum PlantedBug {
  VOTE_NOT_SYNCED,
  ACKNOWLEDGED_BEFORE_FSYNC,
  STALE_READ,
  LOST_TAIL,
  APPLIED_TWICE,
  INDEX_AHEAD_OF_DATA,
  LEASE_REVOKED_EARLY,
  LEASE_TIME_RESTARTED("lease-late"),
  WATCHER_SKIPS_A_REVISION,
  PROGRESS_OVERTAKES_EVENTS,
  PREV_KV_OF_WRONG_REVISION,
  COMPACTION_DROPS_LIVE_VERSION,
  SNAPSHOT_WITHOUT_NEWEST_BATCH,
  VOTE_FORGOTTEN("vote"),
  ENTRIES_MIXED_UP("log-matching"),
  COMMITTED_TOO_EARLY("committed-prefix"),
  REFUSED_AND_PASSED_ON,
  TRANSACTIONS_NOT_AUDITED("audit"),
  LATE_ATTEMPT_EXECUTED("exactly-once"),
  SNAPSHOT_WITHOUT_WRITE_RECORDS,
  WRITE_RECORDS_LOST_IN_A_CRASH,
  SNAPSHOT_WITHOUT_DATES("revision-date");

  private static final long OFTEN_MILLIS = 300;

  /** The check that must find the bug; null for any. */
  final String check;

  PlantedBug() {
    this(null);
  }

  PlantedBug(String check) {
    this.check = check;
  }

  InjectionPoints injectionPoints() {
    return switch (this) {
      case VOTE_NOT_SYNCED -> new VoteNotSynced();
      case ACKNOWLEDGED_BEFORE_FSYNC -> new AcknowledgedBeforeFsync();
      case STALE_READ -> new StaleRead();
      case LOST_TAIL -> new LostTail();
      case APPLIED_TWICE -> new AppliedTwice();
      case INDEX_AHEAD_OF_DATA -> new IndexAheadOfData();
      case LEASE_REVOKED_EARLY -> new LeaseRevokedEarly();
      case WATCHER_SKIPS_A_REVISION -> new WatcherSkips();
      case PROGRESS_OVERTAKES_EVENTS -> new ProgressOvertakes();
      case PREV_KV_OF_WRONG_REVISION -> new WrongPrevKv();
      case COMPACTION_DROPS_LIVE_VERSION -> new CompactionDrops();
      case SNAPSHOT_WITHOUT_NEWEST_BATCH -> new SnapshotWithoutNewest();
      case VOTE_FORGOTTEN -> new PlantedMessages.VoteForgotten();
      case ENTRIES_MIXED_UP -> new PlantedMessages.EntriesMixedUp();
      case COMMITTED_TOO_EARLY -> new PlantedMessages.CommittedTooEarly();
      case REFUSED_AND_PASSED_ON -> new RefusedAndPassedOn();
      case LEASE_TIME_RESTARTED -> new PlantedOmissions.NoLeaseCheckpoints();
      case TRANSACTIONS_NOT_AUDITED -> new PlantedOmissions.TransactionsNotAudited();
      case LATE_ATTEMPT_EXECUTED -> new PlantedRepetitions.LateAttemptExecuted();
      case SNAPSHOT_WITHOUT_WRITE_RECORDS -> new PlantedRepetitions.SnapshotWithoutRecords();
      case WRITE_RECORDS_LOST_IN_A_CRASH -> new PlantedRepetitions.RecordsLostInACrash();
      case SNAPSHOT_WITHOUT_DATES -> new PlantedOmissions.SnapshotWithoutDates();
    };
  }

  /**
   * The settings for a seed; a bug that needs both kinds of members shows where leaders change
   * often.
   */
  SimSettings settings(long seed) {
    if (this == TRANSACTIONS_NOT_AUDITED) {
      return SimSettings.draw(seed, new SimDeployment(Set.of(SimFeature.AUDIT), Set.of()));
    } else if (this == WRITE_RECORDS_LOST_IN_A_CRASH) {
      return new SimSettings(seed, EnumSet.of(Fault.BLACKOUT), 10 * OFTEN_MILLIS, 0);
    } else if (this == LEASE_TIME_RESTARTED) {
      return new SimSettings(seed, EnumSet.of(Fault.TRANSFER), 3 * OFTEN_MILLIS, 0);
    }
    return this == REFUSED_AND_PASSED_ON
        ? new SimSettings(seed, EnumSet.of(Fault.TRANSFER, Fault.DELAY), OFTEN_MILLIS, 2)
        : SimSettings.draw(seed);
  }

  boolean isFoundIn(SeedResult result) {
    return !result.isClean() && (check == null || check.equals(result.broken().checker));
  }

  private static byte[] name(String name) {
    return name.getBytes(StandardCharsets.US_ASCII);
  }

  private static final byte[] APPLIED_INDEX = name("consistent_index");
  private static final byte[] COMPACTION = name("scheduledCompactRev");

  /** A batch that contains only term and vote is written but not synced. */
  private static final class VoteNotSynced extends InjectionPoints {
    private static final int HARD_STATE_BYTES = 80;

    @Override
    Disk disk(Machine machine, Disk real) {
      return new LyingDisk(real) {
        @Override
        boolean pretends(long writtenBytes) {
          return writtenBytes <= HARD_STATE_BYTES;
        }
      };
    }
  }

  /** A member proposes again what an etcd has forwarded, because it assumes a refusal. */
  private static final class RefusedAndPassedOn extends InjectionPoints {
    @Override
    boolean sendsRefusalsToEtcds() {
      return true;
    }
  }

  /** Only every second sync happens. */
  private static final class AcknowledgedBeforeFsync extends InjectionPoints {
    @Override
    Disk disk(Machine machine, Disk real) {
      return new LyingDisk(real) {
        private boolean pretend;

        @Override
        boolean pretends(long writtenBytes) {
          pretend = !pretend;
          return pretend;
        }
      };
    }
  }

  /** A member answers linearizable reads from local state, without contacting a quorum. */
  private static final class StaleRead extends InjectionPoints {
    @Override
    MemberServices counter(Machine machine, Clock clock) {
      return new MemberServices(machine, clock) {
        @Override
        void serve(Request request, SimAnswer answer) {
          Request served = request;
          if (request instanceof Request.Range range) {
            served =
                new Request.Range(
                    range.key(),
                    range.end(),
                    range.revision(),
                    range.limit(),
                    true,
                    range.keysOnly(),
                    range.countOnly());
          }
          super.serve(served, answer);
        }
      };
    }
  }

  /** The last sector of the log is missing when the process starts. */
  private static final class LostTail extends InjectionPoints {
    private static final int SECTOR_BYTES = 512;

    @Override
    void beforeBoot(Machine machine) {
      try {
        Disk disk = machine.simulatedDisk();
        if (!disk.exists(Machine.WAL)) {
          return;
        }
        String last =
            disk.list(Machine.WAL).stream()
                .filter(file -> file.endsWith(".wal"))
                .reduce((one, other) -> other)
                .orElse(null);
        if (last != null) {
          zeroLastSector(disk, Machine.WAL.resolve(last));
        }
      } catch (IOException e) {
        // The disk fails at this moment, so nothing is lost. Throwing here would count as having
        // found the bug.
        return;
      }
    }

    private static void zeroLastSector(Disk disk, Path path) throws IOException {
      try (DiskFile file = disk.open(path, Disk.Access.WRITE)) {
        ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
        for (long at = file.sizeBytes() / SECTOR_BYTES; at > 1; at--) {
          sector.clear();
          file.read(sector, at * SECTOR_BYTES);
          byte[] zeros = new byte[SECTOR_BYTES];
          if (!Arrays.equals(sector.array(), zeros)) {
            file.write(ByteBuffer.wrap(zeros), at * SECTOR_BYTES);
            file.sync();
            return;
          }
        }
      }
    }
  }

  /** A store reports an applied index that is one too low. */
  private static final class AppliedTwice extends InjectionPoints {
    @Override
    Backend backend(Machine machine, MemoryBackend real) {
      return new ForwardingBackend(real) {
        @Override
        public byte[] get(Space space, byte[] key) {
          byte[] value = super.get(space, key);
          if (value == null || space != Space.META || !Arrays.equals(key, APPLIED_INDEX)) {
            return value;
          }
          long index = ByteBuffer.wrap(value).getLong();
          return ByteBuffer.allocate(Long.BYTES).putLong(Math.max(0, index - 1)).array();
        }
      };
    }
  }

  /** The applied index survives a crash, but the corresponding data does not. */
  private static final class IndexAheadOfData extends InjectionPoints {
    @Override
    MemoryBackend survivor(MemoryBackend live, boolean closed) {
      byte[] index = closed ? null : live.get(Space.META, APPLIED_INDEX);
      MemoryBackend survivor = live.crashed();
      if (index != null && survivor.get(Space.META, APPLIED_INDEX) != null) {
        Batch batch = new Batch();
        batch.put(Space.META, APPLIED_INDEX, index);
        survivor.write(batch);
        survivor.flush();
      }
      return survivor;
    }
  }

  /** A second after a member has become leader, its leases lose five seconds. */
  private static final class LeaseRevokedEarly extends InjectionPoints {
    private static final long SECOND_NANOS = 1_000_000_000L;

    @Override
    Clock clock(Machine machine, Clock real) {
      return new Clock() {
        private long terms;
        private boolean led;
        private long jumpAtNanos = Long.MAX_VALUE;

        @Override
        public long nanoTime() {
          long now = real.nanoTime();
          boolean leads = machine.leads();
          if (leads && !led) {
            jumpAtNanos = now + SECOND_NANOS;
          } else if (leads && now >= jumpAtNanos) {
            jumpAtNanos = Long.MAX_VALUE;
            terms++;
          }
          led = leads;
          return now + terms * 5 * SECOND_NANOS;
        }

        @Override
        public long wallMillis() {
          return real.wallMillis();
        }
      };
    }
  }

  /** The second message with events on a stream is lost. */
  private static final class WatcherSkips extends InjectionPoints {
    private final IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>();

    @Override
    List<WatchResponse> messages(Object stream, WatchResponse message) {
      boolean isSecond = message.getEventsCount() > 0 && seen.merge(stream, 1, Integer::sum) == 2;
      return isSecond ? List.of() : List.of(message);
    }
  }

  /** Events wait for the next message, which overtakes them if it is a progress notification. */
  private static final class ProgressOvertakes extends InjectionPoints {
    private final IdentityHashMap<Object, WatchResponse> held = new IdentityHashMap<>();

    @Override
    List<WatchResponse> messages(Object stream, WatchResponse message) {
      List<WatchResponse> out = new ArrayList<>();
      WatchResponse waiting = held.remove(stream);
      if (waiting != null && message.getEventsCount() == 0 && !message.getCanceled()) {
        return List.of(message, waiting);
      }
      if (waiting != null) {
        out.add(waiting);
      }
      if (message.getEventsCount() == 0) {
        out.add(message);
      } else {
        held.put(stream, message);
      }
      return out;
    }
  }

  /** The previous value in an event is actually the new one. */
  private static final class WrongPrevKv extends InjectionPoints {
    @Override
    List<WatchResponse> messages(Object stream, WatchResponse message) {
      WatchResponse.Builder wrong = message.toBuilder();
      for (Event.Builder event : wrong.getEventsBuilderList()) {
        if (event.hasPrevKv() && event.getType() == Event.EventType.PUT) {
          event.setPrevKv(event.getKv());
        }
      }
      return List.of(wrong.build());
    }
  }

  /** A compaction removes the newest version that it must keep. */
  private static final class CompactionDrops extends InjectionPoints {
    @Override
    Backend backend(Machine machine, MemoryBackend real) {
      return new ForwardingBackend(real) {
        @Override
        public void write(Batch batch) {
          byte[] before = real.get(Space.META, COMPACTION);
          super.write(batch);
          byte[] after = real.get(Space.META, COMPACTION);
          if (after != null && !Arrays.equals(before, after)) {
            drop(after);
          }
        }

        private void drop(byte[] mark) {
          byte[] behind = mark.clone();
          behind[behind.length - 1]++;
          byte[][] last = {null};
          real.scan(
              Space.KEY,
              null,
              behind,
              (key, value) -> {
                last[0] = key;
                return true;
              });
          if (last[0] != null) {
            Batch more = new Batch();
            more.delete(Space.KEY, last[0]);
            real.write(more);
          }
        }
      };
    }
  }

  /** A snapshot lacks the newest change, although its mark includes it. */
  private static final class SnapshotWithoutNewest extends InjectionPoints {
    @Override
    void copied(MemoryBackend copy) {
      byte[][] last = {null};
      copy.scan(
          Space.KEY,
          null,
          null,
          (key, value) -> {
            last[0] = key;
            return true;
          });
      if (last[0] != null) {
        Batch batch = new Batch();
        batch.delete(Space.KEY, last[0]);
        copy.write(batch);
      }
    }
  }
}
