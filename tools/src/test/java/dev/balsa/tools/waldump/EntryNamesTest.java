package dev.balsa.tools.waldump;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.balsa.api.WireExtension;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.LeaseTimeProto.CheckpointExtension;
import dev.balsa.server.state.command.LeaseTimeProto.LeaseProgress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A dump has a name for every kind of entry and every field that Balsa writes. */
class EntryNamesTest {

  private static String dumped(byte[] data) {
    EntryDecoder.Decoded decoded = EntryDecoder.decode(new Entry(1, 1, EntryType.NORMAL, data));
    return decoded.kind() + " " + new TreeText(100).write(decoded.content());
  }

  private static void collect(Descriptor message, Map<String, Descriptor> found) {
    if (found.put(message.getName(), message) == null) {
      message.getFields().stream()
          .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
          .forEach(field -> collect(field.getMessageType(), found));
    }
  }

  @Test
  void everyExtensionThatAnEntryCanContainHasAName() {
    Map<String, Descriptor> logged = new HashMap<>();
    collect(InternalRaftRequest.getDescriptor(), logged);
    for (WireExtension field : WireExtension.values()) {
      if (logged.containsKey(field.carrier())) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(logged.get(field.carrier()));
        field.set(message, 1);
        assertFalse(
            MessageTree.of(message.build()).containsKey("field_" + field.number()),
            "add " + field + " to ExtensionDecoder.CONVERSIONS");
      }
    }
  }

  @Test
  void everyKindOfCommandHasANameByWhichItCanBeSelected() {
    for (CommandKind kind : CommandKind.values()) {
      String name = EntryDecoder.dashed(kind.name());
      assertEquals(name + " request=7", dumped(CommandCodec.encode(7, kind, new byte[0])));
      assertTrue(RecordFilter.knownTypes().contains(name), name);
    }
  }

  @Test
  void idleLeasesHaveTheIdsThatEtcdctlShows() {
    LeaseProgress progress =
        LeaseProgress.newBuilder().setElapsedMillis(500).addIdleIds(0xa0).addIdleIds(2).build();
    byte[] body = CheckpointExtension.newBuilder().setProgress(progress).build().toByteArray();
    assertEquals(
        "lease-checkpoint lease_progress={elapsed_millis=500 idle_ids=[a0, a2]} request=7",
        dumped(CommandCodec.encode(7, CommandKind.LEASE_CHECKPOINT, body)));
  }

  @Test
  void noFieldOfAnEntryIsLeftOut() {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request.getAuthUserGrantRoleBuilder().setUser("alice").setRole("reader");
    request.getHeaderBuilder().setID(7).setUsername("root").setAuthRevision(3);
    request.setUnknownFields(
        UnknownFieldSet.newBuilder()
            .addField(WireExtension.ENTRY_TIME.number(), Field.newBuilder().addFixed32(60).build())
            .mergeVarintField(5000, 1)
            .build());
    assertEquals(
        "auth-user-grant-role user=\"alice\" role=\"reader\" request=7 caller=\"root\""
            + " auth_revision=3 time=1970-01-01T00:01:00Z field_5000=1",
        dumped(request.build().toByteArray()));
  }
}
