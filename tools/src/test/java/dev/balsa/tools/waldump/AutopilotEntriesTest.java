package dev.balsa.tools.waldump;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The entries of a cluster that manages its own membership. */
class AutopilotEntriesTest {

  @Test
  void aSwapShowsBothMembers() {
    Change swap = Change.newBuilder().setKind(Change.Kind.SWAP).setMember(-2).setOther(3).build();
    EntryDecoder.Decoded decoded =
        EntryDecoder.decode(new Entry(2, 9, EntryType.CONF_CHANGE_V2, AutopilotCodec.encode(swap)));
    assertEquals(
        Map.of("kind", new Name("SWAP"), "member", new Id(-2), "other", new Id(3)),
        decoded.content().get("context"));
  }

  @Test
  void aCommandShowsItsMembers() {
    Update release = Update.newBuilder().setRelease(Update.Ids.newBuilder().addMembers(-2)).build();
    byte[] data = CommandCodec.encode(7, CommandKind.AUTOPILOT, release.toByteArray());
    assertEquals(
        new EntryDecoder.Decoded(
            "autopilot",
            Map.of("release", Map.of("members", List.of(new Id(-2))), "request", new Id(7))),
        EntryDecoder.decode(new Entry(2, 9, EntryType.NORMAL, data)));
  }
}
