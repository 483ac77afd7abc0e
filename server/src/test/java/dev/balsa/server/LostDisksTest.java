package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members return with empty disks and their old flags, in a cluster with TLS. */
class LostDisksTest extends ServerCluster {

  private boolean forceNewCluster;

  LostDisksTest() {
    peerAutoTls = true;
  }

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(ClusterSettings.STRICT_RECONFIG_CHECK, false)
        .set(UnsafeSettings.FORCE_NEW_CLUSTER, forceNewCluster);
  }

  @Test
  @Needs(Program.ETCD)
  @Tag("extended")
  void wipedMembersOfAClusterThatCameFromEtcdAreRefused() throws Exception {
    startEtcds();
    for (int i = 0; i < SIZE; i++) {
      killEtcd(i);
      start(i);
    }
    put(2, "key", "value");
    wipe(0);
    wipe(1);

    assertRefused(0, "has already been bootstrapped");
    assertRefused(1, "has already been bootstrapped");
  }

  @Test
  @Tag("extended")
  void aRemovedOrRebuiltMemberThatStartsAsAFounderIsRefusedAndCanStillJoin() throws Exception {
    form();
    long id = server(2).memberApi().cluster().memberId();
    wipe(2);
    ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(channel(0));
    put(0, "key", "value");
    cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    get(1, "key"); // both have applied the change
    assertRefused(2, "was removed from it: add it with member add");

    cluster.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl(2)).build());
    get(1, "key");
    assertRefused(2, "start it with --initial-cluster-state existing");

    start(2, config(2, "existing", 0, 1, 2));
    assertEquals("value", get(2, "key"));
  }

  @Test
  void theLastCopyIsKeptWhenTheOthersHaveFoundedTheClusterAgain() throws Exception {
    form();
    put(2, "key", "old");
    long id = server(2).memberApi().cluster().memberId();
    stop(2);
    wipe(0);
    wipe(1);
    CompletableFuture<Void> first = CompletableFuture.runAsync(() -> start(0));
    start(1);
    first.get();
    put(0, "key", "new");
    assertLastCopyStops();

    // Not told to delete its directory either, as a removed member would be.
    ClusterGrpc.newBlockingStub(channel(0))
        .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    assertEquals("new", get(1, "key"));
    assertLastCopyStops();

    stop(0);
    stop(1);
    forceNewCluster = true;
    start(2);
    assertEquals("old", get(2, "key"));
  }

  private void assertLastCopyStops() {
    String message = assertThrows(IOException.class, () -> start(2, config(2))).getMessage();
    assertTrue(message.matches(".*has history \\w{14},.* runs history \\w{14} .*"), message);
  }

  private void wipe(int i) {
    stop(i);
    Scratch.delete(config(i).dataDir());
  }

  private void assertRefused(int i, String reason) throws IOException {
    String message = assertThrows(IOException.class, () -> start(i, config(i))).getMessage();
    assertTrue(message.contains(reason), message);
    assertFalse(Wal.exists(new FileDisk(), config(i).walDir()), "no log was created");
  }
}
