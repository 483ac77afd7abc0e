package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.Writer;
import java.lang.Thread.State;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ServerMainTest {

  @Test
  void aBudgetThatIsTooSmallIsReportedLikeAnyInvalidFlag(@TempDir Path directory) throws Exception {
    ChildJvm.Result server =
        ChildJvm.quick()
            .run(ServerMain.class, "--data-dir=" + directory, "--balsa-memory-budget-bytes=128");
    assertTrue(server.output().contains("which is too little"), server.output());
    assertFalse(server.output().contains("Exception"), server.output());
    assertEquals(2, server.exitCode());
  }

  @Test
  @Needs(Program.MKFIFO)
  void threadsThatWaitForASlowLookupShareItsAnswerAndANewAddressIsStillFound(
      @TempDir Path directory) throws Exception {
    Path hosts = directory.resolve("hosts");
    String mkfifo = Program.MKFIFO.path().toString();
    assertEquals(0, new ProcessBuilder(mkfifo, hosts.toString()).start().waitFor());
    ChildJvm.Result server =
        ChildJvm.quick("-Djdk.net.hosts.file=" + hosts).run(SlowLookup.class, hosts);
    assertTrue(server.output().endsWith("127.0.0.2 127.0.0.2 127.0.0.3"), server.output());
  }

  /** The hosts file is a pipe, so the first lookup lasts until its answer is written. */
  static final class SlowLookup {
    private SlowLookup() {}

    public static void main(String[] args) throws Exception {
      ServerMain.main(new String[] {"--version"});
      Path hosts = Path.of(args[0]);
      FutureTask<String> first = new FutureTask<>(SlowLookup::address);
      FutureTask<String> second = new FutureTask<>(SlowLookup::address);
      new Thread(first).start();
      try (Writer answer = Files.newBufferedWriter(hosts)) {
        Thread waiter = new Thread(second);
        waiter.start();
        Eventually.until("the second lookup to wait", () -> waiter.getState() != State.RUNNABLE);
        Files.delete(hosts);
        Files.writeString(hosts, "127.0.0.3 peer.test\n");
        answer.write("127.0.0.2 peer.test\n");
      }
      System.err.print(first.get() + " " + second.get() + " ");
      System.err.print(
          Eventually.value("the new address", SlowLookup::address, "127.0.0.3"::equals));
    }

    private static String address() throws UnknownHostException {
      return InetAddress.getAllByName("peer.test")[0].getHostAddress();
    }
  }
}
