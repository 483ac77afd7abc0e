package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Every command reaches an embedded member, over each kind of endpoint that the manual shows. */
class EveryCommandTest {

  /**
   * Command lines in the order of their run, each with words of its output. After {@code =>} it
   * succeeds, after {@code !>} it fails for a reason that only the member knows, and after {@code
   * ^C} it runs until it is interrupted.
   */
  private static final String LINES =
      """
      put app/a 1 => OK
      get app/a => 1
      txn => SUCCESS
      del app/a => 1
      history app/a => deleted
      diff app/a --from 2 => app/a
      undo app/a --to 2 --yes => restored
      undo app/b --from-server $PLAIN --yes => restored
      tree => app/  2
      top --once => requests
      top --once --cluster => requests
      console ^C /console/?token=
      watch app/a --rev 2 ^C DELETE
      make-mirror $OTHER --dest-secret-file $SECRET --prefix app/ --until-equal => equal
      lease grant 100 => granted
      lease list => found 1 leases
      lease timetolive 1 => already expired
      lease keep-alive 1 --once !> not found
      lease revoke 1 !> not found
      lock door ^C door/
      elect chair ann ^C ann
      job list => LAST SUCCESS
      job status none !> there is no job
      job run none !> there is no job
      job skip none !> there is no job
      job pause none !> there is no job
      job resume none !> there is no job
      job delete none !> there is no job
      group list => PARTITIONS
      group status none !> no live instance
      queue list => BACKLOG
      queue status none !> no queue
      queue dead-letters none !> no queue
      queue retry none uid !> none
      queue delete none uid !> none
      cluster status => Voters:
      cluster set-voters 1 => is set to 1
      cluster pause => paused
      cluster resume => resumed
      cluster shrink-to none !> no member has the name
      cluster finish-upgrade => format
      member list => started
      member add other --learner --peer-urls $PEER !> exist
      member update 1 --peer-urls http://127.0.0.1:1 !> not found
      member promote 1 !> not found
      member remove 1 !> not found
      member rebuild --name none !> no such member
      endpoint health --cluster => is healthy
      endpoint status --cluster => true
      endpoint hashkv --cluster => 127.0.0.1
      move-leader 1 !> bad leader transferee
      alarm list =>
      alarm disarm =>
      compaction 2 => compacted revision 2
      defrag => Finished
      verify => ok
      snapshot save $DIR/backup.db => Snapshot saved
      role add app => created
      role grant-permission app read app/ => updated
      role get app => app/
      role list => app
      role revoke-permission app app/ => revoked
      user add ann:pw => created
      user grant-role ann app => granted
      user get ann => app
      user list => ann
      user passwd ann --interactive=false => updated
      user revoke-role ann app => revoked
      user delete ann => deleted
      role delete app => deleted
      downgrade validate 9.9 !> version
      downgrade enable 9.9 !> version
      downgrade cancel => success
      finish-move --yes => Nothing to finish
      check perf --prefix app/ !> app/
      auth status => Authentication Status
      auth disable => Disabled
      auth enable => Enabled
      """;

  private static final List<String> WITHOUT_SERVER =
      List.of("completion", "options", "help", "version");

  @TempDir private Path directory;

  private final Map<String, String> variables = new HashMap<>();
  private final int peerPort = Ports.free();

  @Test
  void theListHasEveryCommand() {
    List<String> missing =
        leaves(BalsaCtlRun.described())
            .filter(name -> !WITHOUT_SERVER.contains(name))
            .filter(name -> LINES.lines().noneMatch(line -> line.startsWith(name + " ")))
            .toList();
    assertEquals(List.of(), missing);
  }

  private static Stream<String> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command.getCommandSpec().qualifiedName().replace("balsactl ", ""))
        : command.getSubcommands().values().stream().flatMap(EveryCommandTest::leaves);
  }

  @Test
  @Tag("extended")
  void withDefaultSettings() throws IOException {
    runAll(member("data", peerPort));
  }

  @Test
  @Tag("extended")
  void withASecret() throws IOException {
    variables.put("ETCDCTL_SECRET_FILE", secret().toString());
    runAll(member("data", peerPort).joinSecret(secret()));
  }

  @Test
  @Tag("extended")
  void withASecretAndUsers() throws IOException {
    variables.put("ETCDCTL_SECRET_FILE", secret().toString());
    variables.put("ETCDCTL_USER", "root:pw");
    runAll(member("data", peerPort).joinSecret(secret()).flag("root-password", "pw"));
  }

  @Test
  @Tag("extended")
  @EnabledOnOs(OS.LINUX)
  void overAUnixSocket() throws IOException {
    String socket = "unix://" + directory.resolve("balsa.sock");
    variables.put("ETCDCTL_ENDPOINTS", socket);
    variables.put("ETCDCTL_SECRET_FILE", secret().toString()); // --cluster goes to the ports
    runAll(
        member("data", peerPort)
            .joinSecret(secret())
            .flag("listen-client-urls", "https://127.0.0.1:" + Ports.free() + "," + socket));
  }

  @Test
  @Tag("extended")
  @Needs(Program.OPENSSL)
  void withACertificateThatNamesTheUser() throws Exception {
    String openssl =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -out root.pem -subj /CN=root"
            + " -addext subjectAltName=IP:127.0.0.1";
    ProcessBuilder making = new ProcessBuilder(openssl.split(" ", -1));
    making.directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD);
    assertEquals(0, making.start().waitFor());
    String certificate = directory.resolve("root.pem").toString();
    String key = directory.resolve("root.key").toString();
    variables.putAll(
        Map.of("ETCDCTL_CACERT", certificate, "ETCDCTL_CERT", certificate, "ETCDCTL_KEY", key));
    runAll(
        member("data", peerPort)
            .flag("listen-client-urls", "https://127.0.0.1:" + Ports.free())
            .flag("cert-file", certificate)
            .flag("key-file", key)
            .flag("trusted-ca-file", certificate)
            .flag("client-cert-auth", "true")
            .flag("root-password", "pw"));
  }

  private Path secret() throws IOException {
    Path file = directory.resolve("secret");
    return Files.exists(file) ? file : Files.writeString(file, "0123456789abcdef".repeat(4));
  }

  private EmbeddedBalsa.Builder member(String name, int port) {
    return EmbeddedBalsa.builder()
        .join("127.0.0.1:" + port)
        .directory(directory.resolve(name))
        .voters(1)
        .flag("bcrypt-cost", "4");
  }

  private void runAll(EmbeddedBalsa.Builder builder) throws IOException {
    try (EmbeddedBalsa balsa = builder.start();
        EmbeddedBalsa other = member("other", Ports.free()).joinSecret(secret()).start();
        EmbeddedBalsa plain = EmbeddedBalsa.builder().listen().start()) {
      plain.client().kv().put("app/b", "2").await();
      if (!variables.containsKey("ETCDCTL_USER")
          && !variables.containsKey("ETCDCTL_CERT")) { // for auth enable
        balsa.client().auth().addUser("root", "pw").await();
        balsa.client().auth().grantRole("root", "root").await();
      }
      Ctl ctl = new Ctl(variables.getOrDefault("ETCDCTL_ENDPOINTS", balsa.endpoints().getFirst()));
      String lines =
          LINES
              .replace("$DIR", directory.toString())
              .replace("$SECRET", secret().toString())
              .replace("$PEER", "http://127.0.0.1:" + peerPort)
              .replace("$OTHER", other.endpoints().getFirst())
              .replace("$PLAIN", plain.endpoints().getFirst());
      List<String> wrong = new ArrayList<>();
      lines.lines().forEach(line -> run(ctl, line, wrong));
      assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }
  }

  private void run(Ctl ctl, String line, List<String> wrong) {
    String[] parts = line.split(" (=>|!>|\\^C) ?", 2);
    String input = line.startsWith("txn") ? "\n\n\n" : "pw\n";
    Ctl.Running running = ctl.start(variables, input, parts[0].split(" ", -1));
    boolean endless = line.contains(" ^C ");
    if (endless) {
      Eventually.value(
          line, running::printed, out -> out.contains(parts[1]) || running.exit().isDone());
    }
    Output output = endless ? running.interrupt() : running.end();
    if ((output.exit() != 0) != line.contains(" !> ")
        || !(output.out() + output.err()).contains(parts[1])) {
      wrong.add(line + ": " + output);
    }
  }
}
