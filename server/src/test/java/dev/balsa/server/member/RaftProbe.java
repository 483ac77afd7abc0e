package dev.balsa.server.member;

import dev.balsa.raft.RaftStatus;
import java.util.concurrent.CompletableFuture;

/** Shows Raft's detailed status to the tests of other packages. */
public final class RaftProbe {

  private RaftProbe() {}

  /** Waits for the next turn of the member's node. */
  public static RaftStatus statusOf(ClusterView member) {
    CompletableFuture<RaftStatus> status = new CompletableFuture<>();
    ((LocalClusterView) member).node().awaitRaftStatus(any -> true, status::complete);
    return status.join();
  }
}
