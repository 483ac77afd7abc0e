package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.DirectoryStore;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import dev.balsa.wal.disk.ForwardingDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No tool takes the work of a running member for damage. */
class BesideRunningMemberTest extends OwnDirectory {
  private final Path data = directory.resolve("data");

  @Test
  void aBackupThatIsReplacedDuringTheVerificationIsNoDamage() throws IOException {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Path older = backups.resolve(new BackupName(1, Instant.ofEpochSecond(60), 1, false).text());
    Path newer = backups.resolve(new BackupName(1, Instant.ofEpochSecond(120), 1, false).text());
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
        var out = Files.newOutputStream(older)) {
      balsa.client().maintenance().snapshot(out).await();
    }
    for (int listings = 1; listings <= 4; listings++) {
      AtomicInteger left = new AtomicInteger(listings);
      Disk replacing =
          new ForwardingDisk(new FileDisk()) {
            @Override
            public List<String> list(Path listed) throws IOException {
              List<String> names = super.list(listed);
              if (left.decrementAndGet() == 0) {
                Files.move(older, newer);
              }
              return names;
            }
          };
      ArchiveVerify verify =
          new ArchiveVerify(
              new DirectoryStore(replacing, backups),
              Identities.NONE,
              new PrintWriter(new StringWriter()));
      assertEquals(1, verify.run().size());
      assertTrue(verify.isIntact(), "replaced after listing " + listings);
      Files.move(newer, older);
    }
  }

  @Test
  @Tag("extended")
  @Needs({Program.MOUNT, Program.UNSHARE})
  void aCheckThroughAReadOnlyMountNoticesTheMember() throws Exception {
    try (BalsaServer running = SingleServer.onFreePort(data).start()) {
      assumeTrue(onReadOnlyMount("true").waitFor() == 0, "needs a mount namespace");
      String output = check();
      assertTrue(output.contains("a server is running on"), output);
      assertFalse(running.hasEnded());
    }
    String output = check();
    assertTrue(output.contains("the store has applied the log"), output);
  }

  private String check() throws IOException {
    List<String> java = ChildJvm.with().command(BalsaUtl.class, "check", data);
    Process check = onReadOnlyMount(java.toArray(String[]::new));
    return new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private Process onReadOnlyMount(String... command) throws IOException {
    String script = "mount --bind -o ro \"$0\" \"$0\"; exec \"$@\"";
    Stream<String> prefix =
        Stream.of("unshare", "--map-root-user", "--mount", "sh", "-ec", script, data.toString());
    return new ProcessBuilder(Stream.concat(prefix, Stream.of(command)).toList())
        .redirectErrorStream(true)
        .start();
  }
}
