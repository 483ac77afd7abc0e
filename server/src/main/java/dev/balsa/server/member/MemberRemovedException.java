package dev.balsa.server.member;

import java.io.IOException;

/**
 * This member was removed from its cluster: it stops, and can never return under its id. The
 * cluster no longer needs its data.
 */
public final class MemberRemovedException extends IOException {

  private static final long serialVersionUID = 1L;

  /** Uses etcd's message. */
  public MemberRemovedException() {
    super("the member has been permanently removed from the cluster");
  }
}
