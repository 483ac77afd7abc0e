package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Tls;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Jobs and partitions with narrow users, namespaces, TLS, embedded members and a full heap. */
@Tag("extended")
@Timeout(180)
class RestrictedRecipesTest {

  private static final JobSchedule OFTEN = JobSchedule.every(Duration.ofMillis(200));

  private final PartitionOwners owners = new PartitionOwners();
  private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();

  private PartitionGroup join(BalsaClient client, String instance) {
    return PartitionGroup.builder(client, "g", 6).start(owners.new Instance(instance));
  }

  private void addIfHeld(BalsaClient client, JobRun run) {
    assertTrue(client.kv().commit(Txn.when(run.held())).await().succeeded());
    runs.add(run);
  }

  private static Throwable failureOf(CompletionStage<?> ready) {
    return assertThrows(CompletionException.class, ready.toCompletableFuture()::join).getCause();
  }

  private void assertHandsOver(BalsaClient client, PartitionGroup first) throws Exception {
    owners.awaitBalance(6, 1);
    try (PartitionGroup second = join(client, "second")) {
      owners.awaitBalance(6, 2);
      first.close();
      owners.awaitBalance(6, 1);
      second.ready().toCompletableFuture().join();
      assertTrue(client.kv().commit(Txn.when(owners.latest(0).held())).await().succeeded());
    }
  }

  /** The user is refused at first, and then gets just the documented prefixes. */
  private void assertServesANarrowUser(BalsaClient.Builder builder) throws Exception {
    try (BalsaClient open = builder.build()) {
      for (String name : List.of("root", "ada")) {
        open.auth().addUser(name, "secret").await();
        open.auth().addRole(name).await();
        open.auth().grantRole(name, name).await();
      }
      open.auth().enable().await();
    }
    try (BalsaClient root = builder.copy().user("root", "secret").build();
        BalsaClient ada = builder.copy().user("ada", "secret").namespace("shop/").build();
        ScheduledJob job =
            ScheduledJob.builder(ada, "j", OFTEN)
                .missed(MissedRuns.ALL)
                .start(run -> addIfHeld(ada, run));
        PartitionGroup group = join(ada, "first")) {
      Instant firstDue = OFTEN.next(Instant.now());
      assertInstanceOf(NotAllowedException.class, failureOf(job.ready()));
      assertInstanceOf(NotAllowedException.class, failureOf(group.ready()));
      try (ScheduledJob disabled = ScheduledJob.builder(ada, "other", OFTEN).disable()) {
        assertEquals("job other is closed", failureOf(disabled.ready()).getMessage());
      }
      for (String prefix : List.of("shop/j/#job/", "shop/g/#group/")) {
        root.auth()
            .allow("ada", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix(prefix)))
            .await();
      }
      Instant due = runs.take().due();
      assertFalse(due.isAfter(firstDue));
      assertEquals(OFTEN.next(due), runs.take().due());
      assertHandsOver(ada, group);
    }
  }

  @Test
  void aNarrowUserIsServedOverTls(@TempDir Path directory) throws Exception {
    TestAuthority authority = TestAuthority.in(directory.resolve("keys"), "known");
    TlsConfig.KeyFiles shown = authority.issue("server", Wish.of("server", "127.0.0.1"));
    try (BalsaServer server =
        SingleServer.in(directory.resolve("data"))
            .listen("https://127.0.0.1:0")
            .listenForPeers(SingleServer.ANY_PORT)
            .set(ClientTlsSettings.CERT_FILE, shown.certificate().toString())
            .set(ClientTlsSettings.KEY_FILE, shown.key().toString())
            .start()) {
      assertServesANarrowUser(
          BalsaClient.builder()
              .endpoints("https://127.0.0.1:" + server.clientPort())
              .tls(Tls.trusting(authority.certificate())));
    }
  }

  @Test
  @Needs(Program.ETCD)
  void aNarrowUserIsServedByEtcd() throws Exception {
    try (var etcd = Server.ETCD.start()) {
      assertServesANarrowUser(BalsaClient.builder().endpoints(etcd.endpoints()));
    }
  }

  @Test
  void aNarrowUserIsServedByAnEmbeddedMember() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      assertServesANarrowUser(balsa.clientBuilder());
    }
  }

  @Test
  void anObserverServesBothRecipes() throws Exception {
    String peerUrl = "http://127.0.0.1:" + Ports.free(1)[0];
    try (EmbeddedBalsa balsa =
            EmbeddedBalsa.builder()
                .listen()
                .flag("listen-peer-urls", peerUrl)
                .flag("initial-advertise-peer-urls", peerUrl)
                .start();
        EmbeddedBalsa observer =
            EmbeddedBalsa.builder().observerOf(balsa.endpoints().get(0)).start();
        ScheduledJob job = ScheduledJob.builder(observer.client(), "j", OFTEN).start(runs::add)) {
      job.ready().toCompletableFuture().join();
      assertTrue(runs.take().due().isBefore(runs.take().due()));
      assertHandsOver(balsa.client(), join(observer.client(), "first"));
    }
  }

  @Test
  void withANearlyFullHeapPartitionsMoveAndAJobRuns() throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("balsa-heap-share-bytes", "4000000")
            .flag("auto-compaction-retention", "0")
            .start()) {
      BalsaClient client = balsa.client();
      for (int length : List.of(20_000, 500, 0)) {
        assertThrows(
            RetryLaterException.class,
            () -> {
              while (true) {
                client.kv().put("fill/" + UUID.randomUUID() + "x".repeat(length), "").await();
              }
            });
      }
      assertHandsOver(client, join(client, "first"));
      try (ScheduledJob job = ScheduledJob.builder(client, "j", OFTEN).start(runs::add)) {
        job.ready().toCompletableFuture().join();
        assertTrue(runs.take().due().isBefore(runs.take().due()));
      }
    }
  }
}
