package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Maintenance.MemberStatus;
import dev.balsa.client.Put;
import dev.balsa.client.recipes.Stm;
import dev.balsa.jepsen.live.tls.TlsFiles;
import dev.balsa.programs.Depth;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application without any error handling moves money while a cluster with TLS, users and {@code
 * --balsa-join} loses one member after the other. {@code -Dtransfers.rounds} sets how often.
 */
@Tag("extended")
@EnabledOnOs(value = OS.LINUX, disabledReason = "finds the owners of sockets in /proc")
class TransfersTest {
  private static final int ROUNDS = Integer.getInteger("transfers.rounds", Depth.budget(12, 100));
  private static final long SEED = Long.getLong("live.seed", Depth.seed(20_260_101));
  private static final List<Integer> MEMBERS = List.of(0, 1, 2);
  private static final List<MemberFault> FAULTS = List.of(MemberFault.values());
  private static final int ACCOUNTS = 12;
  private static final int TELLERS = 6;
  private static final int TRANSFERS_PER_STEP = 5;
  private static final String PASSWORD = "secret";

  /** The balances according to the transfers that have returned. */
  private final AtomicLongArray ledger = new AtomicLongArray(ACCOUNTS);

  private final AtomicLong transfers = new AtomicLong();
  private final Random random = new Random(SEED);
  private final ExecutorService threads = Executors.newFixedThreadPool(TELLERS);
  private final List<BalsaClient> operators = new ArrayList<>();
  private LiveCluster cluster;
  private TlsFiles tls;
  private BalsaClient bank;

  @BeforeEach
  void startCluster(@TempDir Path directory) throws Exception {
    tls = TlsFiles.create(directory);
    Path program =
        Path.of(System.getProperty("live.server", "../server/bin/balsa")).toAbsolutePath();
    List<String> flags = new ArrayList<>(tls.flags());
    flags.addAll(tls.peerFlags());
    cluster = new LiveCluster(program, directory, MEMBERS.size(), flags, null);
    String peers =
        MEMBERS.stream()
            .map(member -> cluster.peerUrl(member).replace("https://", ""))
            .collect(Collectors.joining(","));
    for (int member : MEMBERS) {
      cluster.reconfigure(
          member,
          program,
          cluster.flags(member).without("--initial-cluster").with("--balsa-join", peers));
    }
    cluster.start();
    addUsers();
    MEMBERS.forEach(
        member -> operators.add(tls.client(url(member), false).user("root", PASSWORD).build()));
    bank =
        BalsaClient.builder()
            .endpoints(url(0), url(1), url(2))
            .tls(tls.clientTls(false))
            .user("teller", PASSWORD)
            .build();
  }

  private String url(int member) {
    return "https://" + cluster.endpoint(member);
  }

  private void addUsers() {
    try (BalsaClient client = tls.client(url(0), false).build()) {
      Auth auth = client.auth();
      for (String name : List.of("root", "teller")) {
        auth.addUser(name, PASSWORD).await();
        auth.addRole(name).await();
        auth.grantRole(name, name).await();
      }
      auth.allow("teller", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("bank/")))
          .await();
      auth.enable().await();
    }
  }

  @AfterEach
  void stop() throws IOException {
    threads.shutdownNow();
    operators.forEach(BalsaClient::close);
    if (bank != null) {
      bank.close();
    }
    cluster.close();
  }

  @Test
  @Timeout(3_600)
  void transfersNeedNoErrorHandlingWhileOneMemberAtATimeFails() throws Exception {
    assertLedgerOnAllMembers();
    for (int round = 1; round <= ROUNDS; round++) {
      MemberFault fault = FAULTS.get(round % FAULTS.size());
      int victim = random.nextInt(MEMBERS.size());
      MemberStatus status = operators.get(victim).maintenance().status(url(victim)).await();
      String role = status.leaderId() == status.header().memberId() ? "leader" : "follower";
      System.out.printf(
          "seed %d, round %d after %s transfers: %s of the %s m%d%n",
          SEED, round, transfers, fault, role, victim);
      transferDuring(fault, victim);
      fault.end(cluster, victim);
      // The member now proposes the requests that it has held, beside new ones.
      startTellers(() -> {}, () -> true).join();
      assertLedgerOnAllMembers();
    }
  }

  /** The fault begins amid transfers, and lasts until every teller has finished some more. */
  private void transferDuring(MemberFault fault, int victim) throws Exception {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    AtomicBoolean begun = new AtomicBoolean();
    CompletableFuture<Void> tellers = startTellers(() -> busy.complete(null), begun::get);
    CompletableFuture.anyOf(busy, tellers).join();
    fault.begin(cluster, victim);
    begun.set(true);
    tellers.join();
  }

  /** Each teller ends after a few transfers that count. */
  private CompletableFuture<Void> startTellers(Runnable afterEach, BooleanSupplier counts) {
    var tellers = new CompletableFuture<?>[TELLERS];
    for (int i = 0; i < TELLERS; i++) {
      Random own = new Random(random.nextLong());
      Runnable work =
          () -> {
            for (int done = 0; done < TRANSFERS_PER_STEP; done += counts.getAsBoolean() ? 1 : 0) {
              transfer(own);
              afterEach.run();
            }
          };
      tellers[i] = CompletableFuture.runAsync(work, threads);
    }
    return CompletableFuture.allOf(tellers);
  }

  /** A blind retry would find a conflict with its own first attempt, and move the money again. */
  private void transfer(Random own) {
    int from = own.nextInt(ACCOUNTS);
    int to = (from + own.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    long amount = own.nextInt(1, 1_000_000);
    String order = "bank/orders/" + own.nextLong();
    assertEquals(
        Optional.empty(), bank.kv().put(Put.of(order, "").returningPrevious()).await().previous());
    Stm.with(bank)
        .run(
            tx -> {
              add(tx, from, -amount);
              add(tx, to, amount);
              return null;
            });
    assertEquals(1, bank.kv().delete(order).await().deleted());
    ledger.addAndGet(from, -amount);
    ledger.addAndGet(to, amount);
    transfers.incrementAndGet();
  }

  private static void add(Stm.Tx tx, int account, long amount) {
    long balance = tx.get("bank/" + account).map(Long::parseLong).orElse(0L);
    tx.put("bank/" + account, Long.toString(balance + amount));
  }

  /** The reads are linearizable, so this also waits until each member has caught up. */
  private void assertLedgerOnAllMembers() {
    for (BalsaClient operator : operators) {
      GetResult stored = operator.kv().get(Get.prefix("bank/")).await();
      assertEquals(1 + 3 * transfers.get(), stored.header().revision(), "three writes a transfer");
      long[] balances = new long[ACCOUNTS];
      for (KeyValue account : stored.kvs()) {
        int number = Integer.parseInt(account.keyText().substring("bank/".length()));
        balances[number] = Long.parseLong(account.valueText());
      }
      assertEquals(ledger.toString(), Arrays.toString(balances));
    }
  }
}
