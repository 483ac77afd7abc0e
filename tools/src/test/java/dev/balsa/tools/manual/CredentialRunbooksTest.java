package dev.balsa.tools.manual;

import static dev.balsa.tools.manual.Runbook.WORKSTATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.manual.Runbook.Command;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The part of {@link RunbooksTest} for the page "Replace a credential". Each test follows it on a
 * secured cluster of three under a {@link ClientLoad}, and then tries the old credential.
 */
@Tag("extended")
@Needs({Program.OPENSSL, Program.GO, Program.CURL})
@EnabledOnOs(value = OS.LINUX, disabledReason = "the runbooks are written for Linux")
class CredentialRunbooksTest {

  private static final List<Integer> MEMBERS = List.of(1, 2, 3);
  private static final String WRONG_PASSWORD = "authentication failed";

  private final Site site = new Site();
  @TempDir private Path directory;
  private ClientLoad load;

  @AfterEach
  void stopAll() {
    try (site) {
      if (load != null) {
        load.close();
      }
    }
  }

  /** Follows "Set up a secured cluster of three", on machines where the package has not run. */
  private void startUnderLoad(Map<String, String> moreSettings) throws Exception {
    Path goProgram = ClientLoad.buildGoProgram(directory);
    site.follow("security.md", "Create the certificates");
    copyToMembers("ca.pem member.pem member.key");
    for (int number : MEMBERS) {
      site.machine(number).useOwnUrls("https");
      site.machine(number).unset("initial-cluster");
    }
    for (Runbook.Step step : Runbook.of("security.md", "Start the members").steps()) {
      if (!(step instanceof Command command)) {
        site.take(step);
      } else if (!command.line().matches("(systemctl stop|rm|balsautl) .*")) {
        moreSettings.forEach(site.machine(step.machine())::set);
        site.take(step);
      }
    }
    site.setLogin("root:rootpw");
    for (String command :
        List.of(
            "user add alice:alicepw",
            "role add app",
            "role grant-permission app readwrite app/ --prefix",
            "user grant-role alice app")) {
      site.ctl("10.0.0.1", command);
    }
    Machine client = site.machine(WORKSTATION);
    String endpoints = "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379";
    load =
        new ClientLoad(
            goProgram,
            client.translate(endpoints),
            ClientLoad.Security.trusting(client.root().resolve("ca.pem")),
            "alice:alicepw");
    load.awaitProgress();
  }

  private String run(String line) throws Exception {
    return site.run(new Command(WORKSTATION, line, ""));
  }

  private void copyToMembers(String files) throws Exception {
    run("for m in 10.0.0.1 10.0.0.2 10.0.0.3; do scp " + files + " $m:/etc/balsa/; done");
  }

  /** Lets the clients work between any two steps, as they would while an operator types. */
  private void follow(String heading) throws Exception {
    for (Runbook.Step step : Runbook.of("credentials.md", heading).steps()) {
      site.take(step);
      if (step instanceof Command command && !command.line().contains("--no-block")) {
        load.awaitProgress();
      }
    }
  }

  private void assertNothingHasFailed() {
    load.awaitProgress();
    assertEquals(List.of(), load.problems());
  }

  private void assertFails(int machine, String line, String reason) {
    AssertionError failed =
        assertThrows(AssertionError.class, () -> site.run(new Command(machine, line, "")), line);
    String withoutLogs = failed.getMessage().split("the log of machine", 2)[0];
    assertTrue(withoutLogs.contains(reason), failed::getMessage);
  }

  private void assertAllMembersRefuse(String arguments, String reason) {
    for (int number : MEMBERS) {
      String line = "balsactl --endpoints 10.0.0." + number + ":2379 " + arguments;
      assertFails(WORKSTATION, line, reason);
    }
  }

  private void assertPeerPortsAcceptOnlyTheNewCertificate() throws Exception {
    for (int number : MEMBERS) {
      String curl = "curl -sS --noproxy '*' --cacert ca.pem https://10.0.0." + number + ":2380/";
      run(curl + " --cert member.pem --key member.key");
      assertFails(WORKSTATION, curl + " --cert leaked.pem --key leaked.key", "curl: (");
    }
  }

  @Test
  void theAuthorityIsReplaced() throws Exception {
    startUnderLoad(Map.of());
    run("cp member.pem leaked.pem && cp member.key leaked.key");
    site.onClientRestart(load::restartGoClient);
    follow("The certificate authority");
    assertNothingHasFailed();
    assertPeerPortsAcceptOnlyTheNewCertificate();
    site.awaitOutput("10.0.0.1", "cluster status", "(?s)(?!.*ALARM).*the failure of 1 voter.*");
  }

  @Test
  void theMembersCertificateIsReplacedAndRevoked() throws Exception {
    startUnderLoad(Map.of());
    run("cp member.pem leaked.pem && cp member.key leaked.key");
    follow("A member's certificate");
    assertNothingHasFailed();
    assertPeerPortsAcceptOnlyTheNewCertificate();
  }

  @Test
  void theJwtKeyIsReplaced() throws Exception {
    run("openssl ecparam -name prime256v1 -genkey -noout -out jwt.key");
    run("openssl pkey -in jwt.key -pubout > jwt.pub");
    copyToMembers("jwt.key jwt.pub");
    String keys = "pub-key=/etc/balsa/jwt.pub,priv-key=/etc/balsa/jwt.key";
    startUnderLoad(Map.of("auth-token", "jwt,sign-method=ES256,ttl=1h," + keys));
    String answer =
        run(
            "curl -sS --noproxy '*' --cacert ca.pem https://10.0.0.1:2379/v3/auth/authenticate"
                + " -d '{\"name\":\"root\",\"password\":\"rootpw\"}'");
    String asRoot = "--auth-jwt-token " + answer.replaceFirst("(?s).*\"token\":\"(.*?)\".*", "$1");
    site.ctl("10.0.0.2", asRoot + " user list");

    follow("The JWT key");

    assertNothingHasFailed();
    assertAllMembersRefuse(asRoot + " user add mallory:pw", "invalid auth token");
  }

  @Test
  void aUsersPasswordIsReplacedByASecondUserWhereasChangingItFailsRequests() throws Exception {
    startUnderLoad(Map.of());
    site.onClientRestart(() -> load.restartAs("alice2:newpw"));
    follow("A user's password");
    assertNothingHasFailed();
    assertAllMembersRefuse("--user alice:alicepw get app/go", WRONG_PASSWORD);

    site.setNewPassword("thirdpw");
    run("balsactl --endpoints 10.0.0.1:2379 user passwd alice2");
    for (String client : List.of("Java", "Go")) {
      Eventually.contains(client + " failed", () -> load.problems().toString());
    }
    load.restartAs("alice2:thirdpw");
  }

  @Test
  void rootsPasswordIsReplacedAlsoIfItIsLost() throws Exception {
    startUnderLoad(Map.of());
    site.setNewPassword("secondpw");
    follow("Root's password");
    assertAllMembersRefuse("--user root:rootpw user list", WRONG_PASSWORD);
    site.ctl("10.0.0.2", "--user root:secondpw user list");

    site.setNewPassword("thirdpw");
    follow("A lost root password");

    assertNothingHasFailed();
    assertAllMembersRefuse("--user root:secondpw user list", WRONG_PASSWORD);
    site.setLogin("root:thirdpw");
    site.awaitOutput("10.0.0.1", "cluster status", "(?s).*the failure of 1 voter.*");
  }

  @Test
  void aLostRootPasswordIsReplacedWithoutTls() throws Exception {
    site.machine(1).set("root-password", "lost");
    site.start("balsa", 1);
    site.setNewPassword("found");
    site.follow("credentials.md", "A lost root password");
    assertEquals("root", site.ctl("10.0.0.1", "--user root:found user list"));
  }

  @Test
  void theEncryptionKeyIsReplaced() throws Exception {
    run("openssl rand -base64 32 > key-1.txt");
    copyToMembers("key-1.txt");
    startUnderLoad(
        Map.of(
            "balsa-encryption-key-file",
            "/etc/balsa/key-1.txt",
            "balsa-backup-unencrypted",
            "true"));
    follow("The encryption key");
    assertNothingHasFailed();

    site.eventually(3, "systemctl stop balsa");
    String check = "balsautl check /var/lib/balsa --balsa-encryption-key-file /etc/balsa/";
    assertFails(3, check + "key-1.txt", "is encrypted with the key");
    site.run(new Command(3, check + "key-2.txt", ""));
  }

  @Test
  void theCredentialsForS3AreReplaced() throws Exception {
    String url = site.machine(WORKSTATION).translate("http://10.0.0.8:9000");
    try (BucketServer s3 = new BucketServer(directory, url)) {
      s3.accept("OLD", "NEW");
      run(
          "printf '[default]\\naws_access_key_id = OLD_ID\\naws_secret_access_key = OLD_SECRET\\n'"
              + " > aws-credentials");
      copyToMembers("aws-credentials");
      for (int number : MEMBERS) {
        site.machine(number).export("AWS_SHARED_CREDENTIALS_FILE", "/etc/balsa/aws-credentials");
      }
      startUnderLoad(
          Map.of(
              "balsa-backup-dir",
                  "s3://bucket/prefix?endpoint=http://10.0.0.8:9000&region=us-east-1",
              "balsa-backup-lag", "1s"));
      awaitNewObjects(s3);

      follow("The credentials for S3");
      awaitNewObjects(s3);
      s3.accept("NEW");

      awaitNewObjects(s3);
      assertNothingHasFailed();
    }
  }

  private static void awaitNewObjects(BucketServer s3) throws Exception {
    Set<Path> before = Eventually.succeeds(UncheckedIOException.class, s3::objects);
    Eventually.until(
        "a new object",
        () -> !before.containsAll(Eventually.succeeds(UncheckedIOException.class, s3::objects)));
  }
}
