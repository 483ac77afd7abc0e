package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.programs.ChildJvm;
import dev.balsa.tools.bench.load.ProcessUsage;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server's processor time right after its start. Limits are relative to the time that the same
 * machine needs at that moment to start an empty Java program.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
@Tag("extended")
class FirstSecondsTest {

  private static final Path PROGRAM =
      Path.of("../../server/bin/balsa").toAbsolutePath().normalize();

  private static final int MEMBERS = 3;
  private static final int EMPTY_STARTS = 10;

  /** For each member; on a busy machine, members retry longer until they are connected. */
  private static final double MAX_START_WITH_TLS = 80;

  private static final double MAX_TRANSACTION = 8;

  /** Processor time of all ended child processes, in ticks: field numbers in {@code stat}. */
  private static final int CHILDREN_USER = 13;

  private static final int CHILDREN_SYSTEM = 14;
  private static final double TICKS_PER_SECOND = 100;

  @TempDir Path directory;

  private static double emptyStartSeconds() throws IOException, InterruptedException {
    double before = childrenSeconds();
    for (int i = 0; i < EMPTY_STARTS; i++) {
      Process java =
          new ProcessBuilder(ChildJvm.with("-XX:+UseSerialGC").commandWithoutClass("-version"))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      assertEquals(0, java.waitFor());
    }
    return (childrenSeconds() - before) / EMPTY_STARTS;
  }

  private static double childrenSeconds() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[CHILDREN_USER]) + Long.parseLong(fields[CHILDREN_SYSTEM]))
        / TICKS_PER_SECOND;
  }

  @Test
  void threeMembersWithTlsStartWithinTheirCpuBudget() throws Exception {
    double unit = emptyStartSeconds();
    try (ServerGroup trio =
        new ServerGroup(PROGRAM + " --auto-tls --peer-auto-tls", MEMBERS, directory)) {
      var unused = trio.start();
      double each = ProcessUsage.now(trio.pids()).serverCpuSeconds() / MEMBERS;
      assertTrue(each < MAX_START_WITH_TLS * unit, () -> each + " s, an empty Java " + unit + " s");
      trio.stop();
    }
  }

  @Test
  void theFirstTransactionStaysWithinItsCpuBudget() throws Exception {
    double unit = emptyStartSeconds();
    try (ServerGroup server = new ServerGroup(PROGRAM.toString(), 1, directory)) {
      var unused = server.start();
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(server.endpoints().get(0)).usePlaintext().build();
      try {
        ByteString key = ByteString.copyFromUtf8("first");
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(key).build();
        TxnRequest txn =
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
        ProcessUsage before = ProcessUsage.now(server.pids());
        assertTrue(KVGrpc.newBlockingStub(channel).txn(txn).getSucceeded());
        double taken = ProcessUsage.now(server.pids()).since(before).serverCpuSeconds();
        assertTrue(taken < MAX_TRANSACTION * unit, () -> taken + " s, an empty Java " + unit);
      } finally {
        channel.shutdownNow();
      }
      server.stop();
    }
  }
}
