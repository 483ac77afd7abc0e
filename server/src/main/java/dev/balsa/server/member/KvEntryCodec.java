package dev.balsa.server.member;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.node.EntryCodec;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.history.EntryClock;
import java.io.IOException;

/** Entries in etcd's format; the leader adds the time to some of them. */
record KvEntryCodec(EntryClock clock) implements EntryCodec {

  @Override
  public long requestIdOf(Entry entry) throws IOException {
    return switch (entry.type()) {
      case NORMAL -> CommandCodec.requestIdOf(entry.data());
      case CONF_CHANGE -> ConfChangeCodec.decode(entry.data()).requestId();
      case CONF_CHANGE_V2 ->
          entry.sizeBytes() == 0 ? 0 : AutopilotCodec.decodeChange(entry.data()).getRequestId();
    };
  }

  @Override
  public boolean removes(Entry change, long memberId) throws IOException {
    if (change.type() == EntryType.CONF_CHANGE) {
      ConfChangeCodec.Decoded manual = ConfChangeCodec.decode(change.data());
      return manual.type() == ConfChangeType.REMOVE_NODE && manual.memberId() == memberId;
    }
    return false; // the autopilot takes a member's vote before it removes the member
  }

  @Override
  public byte[] stamp(byte[] data, long term) {
    return clock.timed(data, term);
  }

  @Override
  public void onRefused() {
    clock.wasRefused();
  }
}
