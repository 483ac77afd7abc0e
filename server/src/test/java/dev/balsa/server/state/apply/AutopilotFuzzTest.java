package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.fuzz.Fuzz;
import dev.balsa.server.fuzz.RandomMessages;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Stored;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The autopilot's entries and its record have an effect that can be stored, or a clear refusal. */
class AutopilotFuzzTest {

  @Test
  void anyEntryIsAppliedOrStopsTheMemberWithAReason() {
    Fuzz.run(
        1_000,
        fuzz -> {
          try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
            ClusterState cluster = ClusterState.load(store);
            for (Entry entry : FirstEntries.selfManaging(founders(), 3)) {
              apply(store, cluster, entry.type(), entry.data());
            }
            for (int left = 10; left > 0 && applyRandomEntry(store, cluster, fuzz); left--) {
              assertEquals(cluster.snapshot(), ClusterState.load(store).snapshot());
              assertFalse(cluster.configuration().voters().isEmpty());
            }
          }
        });
  }

  @Test
  void anyRecordIsDecodedOrCalledDamaged() {
    Fuzz.run(
        3_000,
        fuzz -> {
          byte[] bytes = new RandomMessages(fuzz).fill(Stored.newBuilder()).build().toByteArray();
          try {
            AutopilotState state = AutopilotCodec.decodeState(fuzz.mutate(bytes));
            assertEquals(state, AutopilotCodec.decodeState(AutopilotCodec.encodeState(state)));
          } catch (IllegalArgumentException e) {
            assertTrue(e.getMessage().matches(".*(damaged|newer release).*"), e.getMessage());
          }
        });
  }

  private static List<MemberInfo> founders() {
    return LongStream.of(1, 2, 3)
        .mapToObj(
            id ->
                new MemberInfo(id, "m" + id, List.of("http://m" + id + ":2380"), List.of(), false))
        .toList();
  }

  /** Returns false if the entry stops the member. */
  private static boolean applyRandomEntry(Store store, ClusterState cluster, Fuzz fuzz) {
    RandomMessages messages = new RandomMessages(fuzz);
    try {
      if (fuzz.oneIn(2)) {
        byte[] body = messages.fill(Update.newBuilder()).build().toByteArray();
        apply(
            store, cluster, EntryType.NORMAL, CommandCodec.encode(7, CommandKind.AUTOPILOT, body));
      } else {
        Change.Builder change = messages.fill(Change.newBuilder());
        if (!fuzz.oneIn(4)) {
          change.clearExpectedVoters().addAllExpectedVoters(cluster.configuration().voters());
          change.setExpectedNumber(cluster.snapshot().autopilot().voters());
        }
        byte[] data = AutopilotCodec.encode(change.build());
        apply(store, cluster, EntryType.CONF_CHANGE_V2, fuzz.oneIn(5) ? fuzz.mutate(data) : data);
      }
      return true;
    } catch (IOException malformed) {
      return false;
    } catch (IllegalStateException | IllegalArgumentException e) {
      assertTrue(e.getMessage().contains("newer release"), e.toString());
      return false;
    }
  }

  private static void apply(Store store, ClusterState cluster, EntryType type, byte[] data)
      throws IOException {
    long index = store.appliedIndex() + 1;
    store.beginBatch();
    try {
      if (type == EntryType.NORMAL) {
        AuthState auth = AuthState.load(store, AuthConfig.TokenKind.none().create(null, null));
        new Applier(store, cluster, auth).apply(index, data);
      } else {
        new MembershipApplier(cluster, ApplyRules.OWN).apply(new Entry(1, index, type, data));
      }
    } finally {
      store.commitBatch(index, 1);
    }
  }
}
