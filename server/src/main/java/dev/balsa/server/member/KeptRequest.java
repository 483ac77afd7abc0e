package dev.balsa.server.member;

import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;

/**
 * A request that may have to be proposed again. One with values is kept only in its log entry, as
 * which it counts among the writes in progress.
 */
public final class KeptRequest {
  private final CommandKind kind;

  /** The request, or the entry that contains it. */
  private byte[] bytes;

  private boolean isEntry;

  public KeptRequest(CommandKind kind, byte[] body) {
    this.kind = kind;
    this.bytes = body;
  }

  /** See {@link CommandReply#encoded}. */
  public void encoded(byte[] entry) {
    if (kind == CommandKind.PUT || kind == CommandKind.TXN) {
      bytes = entry;
      isEntry = true;
    }
  }

  public byte[] body() {
    return isEntry ? CommandCodec.bodyOf(bytes) : bytes;
  }
}
