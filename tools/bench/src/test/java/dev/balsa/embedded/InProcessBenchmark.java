package dev.balsa.embedded;

import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.Kv;
import dev.balsa.client.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Compares the client of an embedded member with plain RocksDB, on the same keys and disk. For CPU
 * time, add {@code -prof dev.balsa.tools.microbench.CpuTimeProfiler}; for more readers, {@code -t}.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class InProcessBenchmark {

  private static final int WRITERS = 8;
  private static final Duration STALENESS = Duration.ofSeconds(1);

  /** The keys and the value that both stores hold. */
  @State(Scope.Benchmark)
  public static class Data {
    @Param("100000")
    public int keys;

    @Param("256")
    public int bytes;

    private byte[][] names;
    private byte[] value;

    @Setup
    public void create() {
      names = new byte[keys][];
      for (int i = 0; i < keys; i++) {
        names[i] = ("orders/" + (10_000_000 + i)).getBytes(StandardCharsets.UTF_8);
      }
      value = new byte[bytes];
      new Random(1).nextBytes(value);
    }

    private byte[] anyKey() {
      return names[ThreadLocalRandom.current().nextInt(keys)];
    }
  }

  /** A single member in a directory. */
  @State(Scope.Benchmark)
  public static class Balsa {
    private Path directory;
    private EmbeddedBalsa balsa;
    private Kv kv;

    @Setup
    public void start(Data data) throws IOException {
      directory = Files.createTempDirectory("balsa-microbench");
      balsa = EmbeddedBalsa.builder().directory(directory).start();
      kv = balsa.client().kv();
      List<Reply<?>> puts = new ArrayList<>();
      for (byte[] key : data.names) {
        puts.add(kv.put(Bytes.wrap(key), Bytes.wrap(data.value)));
      }
      puts.forEach(Reply::await);
    }

    @TearDown
    public void stop() throws IOException {
      balsa.close();
      FileTree.delete(directory);
    }
  }

  /** RocksDB with its default options. */
  @State(Scope.Benchmark)
  public static class Rocks {
    private Path directory;
    private Options options;
    private WriteOptions durable;
    private RocksDB db;

    @Setup
    public void open(Data data) throws IOException, RocksDBException {
      RocksDB.loadLibrary();
      directory = Files.createTempDirectory("balsa-microbench");
      options = new Options().setCreateIfMissing(true);
      durable = new WriteOptions().setSync(true);
      db = RocksDB.open(options, directory.toString());
      for (byte[] key : data.names) {
        db.put(key, data.value);
      }
    }

    @TearDown
    public void close() throws IOException {
      db.close();
      durable.close();
      options.close();
      FileTree.delete(directory);
    }
  }

  @Benchmark
  public Object getBalsa(Data data, Balsa store) {
    return store.kv.get(Bytes.wrap(data.anyKey())).await();
  }

  @Benchmark
  public Object getBalsaSerializable(Data data, Balsa store) {
    return store.kv.get(Get.key(Bytes.wrap(data.anyKey())).serializable()).await();
  }

  @Benchmark
  public Object getBalsaBounded(Data data, Balsa store) {
    return store.kv.get(Get.key(Bytes.wrap(data.anyKey())).maxStaleness(STALENESS)).await();
  }

  @Benchmark
  public Object getRocks(Data data, Rocks store) throws RocksDBException {
    return store.db.get(data.anyKey());
  }

  @Benchmark
  @Threads(WRITERS)
  public Object putBalsa(Data data, Balsa store) {
    return store.kv.put(Bytes.wrap(data.anyKey()), Bytes.wrap(data.value)).await();
  }

  @Benchmark
  @Threads(WRITERS)
  public void putRocks(Data data, Rocks store) throws RocksDBException {
    store.db.put(store.durable, data.anyKey(), data.value);
  }
}
