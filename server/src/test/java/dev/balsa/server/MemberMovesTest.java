package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A restarted pod keeps its name but has a new address. Needs permission to create a network
 * namespace.
 */
@Needs({Program.IP, Program.MOUNT, Program.UNSHARE})
class MemberMovesTest {

  /**
   * The JVM caches addresses for 30 s; without the cache, a member is found in a fraction of a
   * second.
   */
  private static final int REMEMBERED_MILLIS = 15_000;

  private static final String IN_A_NETWORK_OF_ITS_OWN =
      "ip link set lo up && mount --bind \"$1\" /etc/resolv.conf && shift && exec \"$@\"";

  @TempDir Path directory;

  private Process start(List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("output").toFile())
        .start();
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"), StandardCharsets.UTF_8);
  }

  @Test
  @Tag("extended")
  void otherMembersAndClientsFindAMemberThatCameBackAtAnotherAddress() throws Exception {
    Path names = Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    List<String> isolated =
        List.of("unshare", "--mount", "--net", "sh", "-c", IN_A_NETWORK_OF_ITS_OWN, "sh");
    List<String> probe = new java.util.ArrayList<>(isolated);
    probe.addAll(List.of(names.toString(), "true"));
    assumeTrue(start(probe).waitFor() == 0, this::outputOrNothing);

    List<String> command = new java.util.ArrayList<>(isolated);
    command.add(names.toString());
    command.addAll(
        ChildJvm.quick("-Dbalsa.dns.bypassCache=true").command(MovingMember.class, directory));
    assertEquals(0, start(command).waitFor(), this::outputOrNothing);
    assertFound("member");
    assertFound("client");
  }

  private String outputOrNothing() {
    try {
      return output();
    } catch (IOException e) {
      return e.toString();
    }
  }

  private void assertFound(String who) throws IOException {
    Matcher took = Pattern.compile("(?m)^" + who + " (\\d+)$").matcher(output());
    assertTrue(took.find(), output());
    int millis = Integer.parseInt(took.group(1));
    assertTrue(millis < REMEMBERED_MILLIS, who + " was found after " + millis + " ms");
  }
}
