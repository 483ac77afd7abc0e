package dev.balsa.tools.manual;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Each test creates the situation that a runbook starts from, follows it, and checks the result.
 * Those for credentials are in {@link CredentialRunbooksTest}.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the runbooks are written for Linux")
class RunbooksTest {

  private static final String M1 = "10.0.0.1";
  private static final String M2 = "10.0.0.2";
  private static final String M3 = "10.0.0.3";
  private static final String M4 = "10.0.0.4";

  /** The revision that the runbooks go back to. */
  private static final int GOOD_REVISION = 57;

  private final Site site = new Site();

  @AfterEach
  void stopAll() {
    site.close();
  }

  private void startWithGreeting(String service, int... machines) throws Exception {
    site.start(service, machines);
    site.ctl(M1, "put greeting hello");
  }

  private String value(String address, String key) throws Exception {
    return site.ctl(address, "get --print-value-only " + key);
  }

  private long revision() throws Exception {
    return Long.parseLong(
        site.ctl(M1, "get none -w fields").replaceFirst("(?s).*?\"Revision\" : (\\d+).*", "$1"));
  }

  private void writeUpToTheGoodRevision(String value) throws Exception {
    while (revision() < GOOD_REVISION) {
      site.ctl(M1, "put filler " + value);
    }
  }

  /** A replaced ID stays in the list for a moment after its successor has got the vote. */
  private void assertVoters(String address, String... names) {
    Eventually.passes(
        () -> {
          List<String> rows = site.ctl(address, "member list").lines().toList();
          assertEquals(
              List.of(names), rows.stream().map(row -> row.split(", ", -1)[2]).sorted().toList());
          assertTrue(rows.stream().allMatch(row -> row.endsWith("false")), rows::toString);
        });
  }

  @Test
  void noAddressOfAPageIsUsedAsPrinted() {
    LoopbackAddresses addresses = new LoopbackAddresses();
    String translated = addresses.translate("m1=http://10.0.0.1:2380 localhost:2379 10.0.0.7", 1);
    assertEquals(
        "m1=http://127.0.0.1:N 127.0.0.1:N 127.0.0.1", translated.replaceAll(":\\d{5}", ":N"));
    for (String other : List.of("http://db.example.com:2379", "--endpoints db.example.com:2379")) {
      assertThrows(IllegalArgumentException.class, () -> addresses.translate(other, 1));
    }
  }

  @Test
  @Tag("extended")
  void deletedKeysAreRestoredFromTheHistory() throws Exception {
    site.start("balsa", 1);
    site.ctl(M1, "put app/name shop");
    writeUpToTheGoodRevision("x");
    site.ctl(M1, "del --prefix app/");
    String printed = site.follow("undo.md", "Restore deleted or changed keys");
    assertTrue(printed.startsWith("58 ") && printed.endsWith("app/name\nshop\n"), printed);
  }

  @Test
  @Tag("extended")
  void aDeletedNamespaceIsRestoredWithItsObjects() throws Exception {
    site.start("balsa", 1);
    site.ctl(M1, "put /registry/namespaces/shop active");
    site.ctl(M1, "put /registry/pods/shop/cart running");
    writeUpToTheGoodRevision("x");
    site.ctl(M1, "put /registry/namespaces/shop terminating");
    site.ctl(M1, "del --prefix /registry/");
    site.ctl(M1, "put /registry/pods/other/later running");
    site.follow("undo.md", "Restore a deleted Kubernetes namespace");
    assertEquals("active\nrunning\nrunning", value(M1, "--prefix /registry/"));
  }

  @Test
  @Tag("extended")
  void compactedKeysAreRecoveredFromScheduledBackups() throws Exception {
    site.start("balsa", 1);
    site.machine(1).set("balsa-backup-lag", "1s"); // for the restart with a backup directory
    site.follow("backup.md", "Scheduled backups");
    site.ctl(M1, "put shop/name corner");
    site.ctl(M1, "del --prefix shop/");
    site.ctl(M1, "put greeting hello");
    site.ctl(M1, "compaction " + revision());
    // Succeeds once the deletion has reached the archive.
    site.eventually(
        1, "balsautl snapshot restore --backup-dir /backups --revision 3 --data-dir /var/probe");
    site.follow("backup.md", "Point-in-time recovery");
    assertEquals("corner", value(M1, "shop/name"));
    assertEquals("hello", value(M1, "greeting"));
  }

  @Test
  @Tag("extended")
  void aSingleMemberIsRestored() throws Exception {
    startWithGreeting("balsa", 1);
    site.follow("backup.md", "Take a backup");
    site.ctl(M1, "del greeting");
    for (Runbook.Step step : Runbook.of("backup.md", "Restore a cluster").steps()) {
      if (step.machine() == 1) {
        site.take(step);
      }
    }
    assertEquals("hello", value(M1, "greeting"));
    assertTrue(revision() > 1_000_000_000);
  }

  @Test
  @Tag("extended")
  void aClusterIsRestored() throws Exception {
    startWithGreeting("balsa", 1, 2, 3);
    site.follow("backup.md", "Take a backup");
    site.ctl(M1, "del greeting");
    // The first two steps, on three machines each.
    for (Runbook.Step step : Runbook.of("backup.md", "Restore a cluster").steps().subList(0, 6)) {
      site.take(step);
    }
    site.follow("backup.md", "Restore a cluster with a fixed member list");
    assertEquals("hello", value(M3, "greeting"));
    assertVoters(M3, "m1", "m2", "m3");
  }

  @Test
  @Tag("extended")
  void aSelfManagingClusterIsRestored() throws Exception {
    for (int machine = 1; machine <= 3; machine++) {
      site.machine(machine).set("balsa-join", "10.0.0.1:2380,10.0.0.2:2380,10.0.0.3:2380");
    }
    startWithGreeting("balsa", 1, 2, 3);
    site.follow("backup.md", "Take a backup");
    site.ctl(M1, "del greeting");
    site.follow("backup.md", "Restore a cluster");
    assertEquals("hello", value(M3, "greeting"));
    site.awaitOutput(M3, "member list", "(.*, false\\n?){3}");
    assertVoters(M3, "m1", "m2", "m3");
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void etcdIsReplacedInPlaceAndTheMoveIsFinished() throws Exception {
    startWithGreeting("etcd", 1, 2, 3);
    String members = site.ctl(M1, "member list");
    site.follow("migration.md", "Replace etcd in place");
    String printed = site.follow("migration.md", "Finish the move");
    assertTrue(printed.contains("finished"), printed);
    assertEquals("hello", value(M3, "greeting"));
    assertEquals(members, site.ctl(M1, "member list"));
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void etcdReturnsWithWhatWasWrittenSince() throws Exception {
    startWithGreeting("etcd", 1, 2, 3);
    site.follow("migration.md", "Replace etcd in place");
    site.ctl(M1, "put greeting again");
    site.follow("migration.md", "Go back to etcd");
    assertEquals("again", value(M3, "greeting"));
  }

  @Test
  @Tag("extended")
  @Needs({Program.ETCD, Program.ETCDCTL})
  void aBackupIsRestoredIntoEtcd() throws Exception {
    Machine machine = site.machine(1);
    Files.writeString(machine.root().resolve("secret"), "0123456789abcdef".repeat(4));
    machine.set("balsa-join-secret-file", "secret");
    startWithGreeting("balsa", 1);
    site.follow("migration.md", "Restore a backup into etcd");
    assertEquals("hello", value(M1, "greeting"));
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void aBalsaMemberReplacesAMemberOfARunningEtcd() throws Exception {
    startWithGreeting("etcd", 1, 2, 3);
    site.follow("migration.md", "Add Balsa members to an etcd cluster");
    assertEquals("hello", value(M4, "greeting"));
    assertVoters(M4, "m1", "m2", "m4");
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void aStoppedEtcdIsCopied() throws Exception {
    startWithGreeting("etcd", 1);
    site.follow("migration.md", "Copy a stopped etcd");
    assertEquals("hello", value(M1, "greeting"));
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void anEtcdIsMirrored() throws Exception {
    startWithGreeting("etcd", 1);
    site.start("balsa", 4);
    site.follow("migration.md", "Mirror a cluster");
    assertEquals("hello", value(M4, "greeting"));
  }

  @Test
  @Tag("extended")
  void aLostMemberIsReplaced() throws Exception {
    startWithGreeting("balsa", 1, 2, 3);
    site.machine(3).close();
    site.ctl(M1, "put greeting again");
    site.start("balsa", 4); // as the package does when it is installed
    site.follow("operations.md", "Replace a member");
    assertEquals("again", value(M4, "greeting"));
    assertVoters(M4, "m1", "m2", "m4");
  }

  @Test
  @Tag("extended")
  void aSelfManagingMemberGetsANewDisk() throws Exception {
    for (int machine = 1; machine <= 3; machine++) {
      site.machine(machine).set("balsa-join", "10.0.0.1:2380,10.0.0.2:2380,10.0.0.3:2380");
    }
    startWithGreeting("balsa", 1, 2, 3);
    String members = site.ctl(M1, "member list");

    site.follow("operations.md", "Replace a disk");

    assertEquals("hello", value(M3, "greeting"));
    assertVoters(M3, "m1", "m2", "m3");
    assertFalse(members.equals(site.ctl(M3, "member list")), "m3 has kept its ID");
  }

  @Test
  @Tag("extended")
  void aFullHeapAcceptsWritesAgain() throws Exception {
    site.machine(1).set("balsa-heap-share-bytes", "1000000");
    site.machine(1).set("auto-compaction-retention", "72h");
    startWithGreeting("balsa", 1);
    for (int i = 0; i < 10; i++) {
      String key = i + "k".repeat(30_000);
      site.ctl(M1, "put " + key + " x");
      site.ctl(M1, "del " + key);
    }
    writeUpToTheGoodRevision("x");
    for (int length = 30_000; length >= 300; length /= 10) {
      putUntilTheHeapIsFull("k".repeat(length));
    }
    site.awaitOutput(M1, "cluster status", "(?s).*ALARM.*");

    site.follow("operations.md", "The heap is full");

    assertEquals("hello", value(M1, "greeting"));
    assertEquals("ok", value(M1, "probe"));
  }

  private void putUntilTheHeapIsFull(String suffix) {
    AssertionError full =
        assertThrows(
            AssertionError.class,
            () -> {
              for (int i = 0; i < 1_000; i++) {
                String put = "balsactl --endpoints 10.0.0.1:2379 put " + i + suffix + " x";
                site.run(new Runbook.Command(1, put, ""));
              }
            });
    assertTrue(full.getMessage().contains("heap share exceeded"), full::getMessage);
  }

  @Test
  @Tag("extended")
  void aDamagedMemberIsRebuilt() throws Exception {
    startWithGreeting("balsa", 1, 2, 3);
    String members = site.ctl(M1, "member list");
    site.follow("operations.md", "Rebuild a damaged member");
    assertEquals("hello", value(M2, "greeting"));
    assertVoters(M2, "m1", "m2", "m3");
    assertFalse(members.equals(site.ctl(M2, "member list")), "m2 has kept its ID");
  }

  @Test
  @Tag("extended")
  void theLastMemberContinuesAlone() throws Exception {
    startWithGreeting("balsa", 1, 2, 3);
    site.machine(2).close();
    site.machine(3).close();
    site.follow("operations.md", "Recover from the loss of a majority");
    site.ctl(M1, "put later yes");
    site.eventually(1, "systemctl restart balsa");
    assertEquals("hello\nyes", value(M1, "--from-key greeting"));
    assertVoters(M1, "m1");
  }

  @Test
  @Tag("extended")
  void allMembersMoveToNewAddresses() throws Exception {
    startWithGreeting("balsa", 1, 2, 3);
    site.follow("operations.md", "Change the addresses of all members");
    assertEquals("hello", value("10.0.1.2", "greeting"));
    assertVoters("10.0.1.2", "m1", "m2");
  }

  @Test
  @Tag("extended")
  void aFullStoreAcceptsWritesAgainAndItsDataAreIntact() throws Exception {
    site.start("balsa", 1);
    byte[] incompressible = new byte[100_000];
    new Random(1).nextBytes(incompressible);
    writeUpToTheGoodRevision(
        "x" + Base64.getEncoder().encodeToString(incompressible).replace('/', '-'));
    site.machine(1).set("quota-backend-bytes", "1000000");
    site.eventually(1, "systemctl restart balsa");
    Runbook.Command put = new Runbook.Command(1, "balsactl --endpoints 10.0.0.1:2379 put a b", "");
    AssertionError full = assertThrows(AssertionError.class, () -> site.run(put));
    assertTrue(full.getMessage().contains("database space exceeded"), full::getMessage);
    site.follow("operations.md", "The store is full");
    assertEquals("OK\n", site.run(put));
    String printed = site.follow("operations.md", "Check a member's data");
    assertTrue(printed.contains(" ok "), printed);
  }

  @Test
  @Tag("extended")
  void threeListedMembersFormAClusterWithUsers() throws Exception {
    site.follow("install.md", "Three members");
    assertVoters(M1, "m1", "m2", "m3");
    site.follow("security.md", "Users and permissions");
    assertEquals("1", value(M3, "--user alice:alicepw app/a"));
  }

  @Test
  @Tag("extended")
  @Needs(Program.OPENSSL)
  void aServerRequiresClientCertificates() throws Exception {
    String printed = site.follow("security.md", "TLS");
    assertTrue(printed.endsWith("OK\n"), printed);
  }

  @Test
  @Tag("extended")
  @Needs(Program.OPENSSL)
  void aSecuredClusterServesOnlyItsUsers() throws Exception {
    site.follow("security.md", "Create the certificates");
    for (int number = 1; number <= 3; number++) {
      site.start("balsa", number);
      Machine machine = site.machine(number);
      for (String file : List.of("ca.pem", "member.pem", "member.key")) {
        Files.copy(
            site.machine(Runbook.WORKSTATION).root().resolve(file),
            machine.root().resolve("etc/balsa").resolve(file));
      }
      machine.unset("initial-cluster");
      machine.useOwnUrls("https");
    }

    site.follow("security.md", "Start the members");

    assertEquals("OK", site.ctl(M3, "--cacert ca.pem --user root:rootpw put a b"));
    Runbook.Command anonymous =
        new Runbook.Command(
            Runbook.WORKSTATION, "balsactl --endpoints 10.0.0.3:2379 --cacert ca.pem get a", "");
    AssertionError refused = assertThrows(AssertionError.class, () -> site.run(anonymous));
    assertTrue(refused.getMessage().contains("user name is empty"), refused::getMessage);
  }

  @Test
  @Tag("extended")
  @Timeout(900) // fifteen server starts, one after another
  @Needs(Program.OPENSSL)
  void encryptionIsEnabledReKeyedAndDisabledWhileAClientWrites() throws Exception {
    startWithGreeting("balsa", 1, 2, 3);
    AtomicBoolean done = new AtomicBoolean();
    FutureTask<Integer> writer =
        new FutureTask<>(
            () -> {
              int written = 0;
              while (!done.get()) {
                site.ctl(M1 + ":2379," + M2 + ":2379," + M3, "put load/" + written++ + " x");
                Site.pause();
              }
              return written;
            });
    new Thread(writer, "writer").start();
    try {
      site.follow("encryption.md", "Enable");
      assertTrue(isEncrypted(3));
      site.follow("credentials.md", "The encryption key");
      for (int machine = 1; machine <= 3; machine++) {
        // encryption.md calls the current key key-1.txt.
        site.eventually(machine, "cp /etc/balsa/key-2.txt /etc/balsa/key-1.txt");
      }
      site.follow("encryption.md", "Disable");
      assertFalse(isEncrypted(3));
      for (int machine = 1; machine <= 3; machine++) {
        site.machine(machine).unset("balsa-encryption-previous-key-file");
        site.machine(machine).unset("balsa-encryption-key-file");
      }
      site.follow("encryption.md", "Keys in a KMS, Vault or TPM");
      assertTrue(isEncrypted(3));
    } finally {
      done.set(true);
    }
    long written = writer.get(Machine.TIMEOUT_SECONDS, SECONDS);
    assertEquals(written, value(M3, "--prefix load/").lines().count());
    assertEquals("hello", value(M3, "greeting"));
  }

  private boolean isEncrypted(int machine) throws Exception {
    return Files.exists(
        site.machine(machine).root().resolve("var/lib/balsa/member/encryption-keys"));
  }
}
