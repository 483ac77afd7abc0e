package dev.balsa.server.api.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.top.UsageSample;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.server.state.auth.TokenProvider;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the additional cost of a put for the audit log and for usage statistics. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class AuditBenchmark {

  private static final int LINES_PER_TURN = 64;

  private final byte[] request =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("registry/pods/default/shop-5d4f"))
          .setValue(ByteString.copyFrom("x".repeat(256).getBytes(UTF_8)))
          .build()
          .toByteArray();
  private final SocketAddress client =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000);
  private final List<Runnable> endOfTurn = new ArrayList<>();
  private final AuditedClient named =
      AuditedClient.of(
          Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, client).build(),
          endOfTurn::add);
  private int logged;
  private AuditLog log;
  private MethodAudit puts;
  private UsageMeter usage;

  @Setup
  public void open() {
    TokenProvider tokens =
        AuthConfig.DEFAULT.tokens().create(SystemEnvironment.SYSTEM_CLOCK, new Random(1));
    Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
    Authority authority = new Authority(AuthState.load(store, tokens), tokens, 4, new Random(2));
    log =
        new AuditLog(
            AuditFilter.WRITES,
            false,
            SystemEnvironment.SYSTEM_CLOCK,
            Channels.newChannel(OutputStream.nullOutputStream()));
    puts = log.of("etcdserverpb.KV", "Put", authority);
    usage = new UsageMeter(authority, System::nanoTime);
  }

  @TearDown
  public void close() {
    log.close();
  }

  @Benchmark
  public void log() {
    AuditedRequest.Answer response = line -> line.revision(57, true);
    puts.request(request, puts.caller(Credentials.NONE), named)
        .ended("OK", null, response, System.nanoTime(), 1_234_567);
    if (++logged % LINES_PER_TURN == 0) {
      endOfTurn.forEach(Runnable::run);
      endOfTurn.clear();
    }
  }

  @Benchmark
  public UsageSample sum() {
    UsageSample sample = usage.sample("Put", request, System.nanoTime());
    if (sample != null) {
      sample.stopWork(sample.startWork());
      sample.ended(Credentials.NONE, client);
    }
    return sample;
  }
}
