package dev.balsa.jepsen.sim;

import com.google.protobuf.Message;
import dev.balsa.api.WriteId;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.retry.RetryCodec;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Planted bugs that let a repeated write take effect twice. */
final class PlantedRepetitions {
  private PlantedRepetitions() {}

  /**
   * The records are dropped after ten seconds, and no horizon stops an attempt that comes later.
   */
  static final class LateAttemptExecuted extends InjectionPoints {
    private static final long RETENTION_NANOS = 10_000_000_000L;

    private final Map<WriteId, Long> firstSeen = new HashMap<>();

    @Override
    MemberServices counter(Machine machine, Clock clock) {
      return new MemberServices(machine, clock) {
        @Override
        @SuppressWarnings("unchecked") // a copy has the type of its original
        <Q, A> void unary(
            MethodDescriptor<Q, A> method,
            Q request,
            Consumer<A> answered,
            Consumer<Status> failed) {
          WriteId id = WriteId.in((Message) request);
          long now = machine.world.schedule.nowNanos();
          boolean late =
              id != null && now - firstSeen.computeIfAbsent(id, any -> now) > RETENTION_NANOS;
          Q served =
              late
                  ? (Q) new WriteId(id.epoch(), id.position(), now, 1).addTo((Message) request)
                  : request;
          super.unary(method, served, answered, failed);
        }
      };
    }
  }

  static final class SnapshotWithoutRecords extends InjectionPoints {
    @Override
    void copied(MemoryBackend copy) {
      forget(copy);
    }
  }

  static final class RecordsLostInACrash extends InjectionPoints {
    @Override
    MemoryBackend survivor(MemoryBackend live, boolean closed) {
      MemoryBackend survivor = live.crashed();
      forget(survivor);
      survivor.flush();
      return survivor;
    }
  }

  /** Keeps the header and the newest page, so that tickets stay valid. */
  private static void forget(MemoryBackend store) {
    List<byte[]> keys = new ArrayList<>();
    store.scan(Space.META, null, null, (key, value) -> !RetryCodec.ownsKey(key) || keys.add(key));
    Batch batch = new Batch();
    for (int i = 1; i < keys.size() - 1; i++) {
      batch.delete(Space.META, keys.get(i));
    }
    store.write(batch);
  }
}
