package dev.balsa.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a real etcd on a log written by Balsa and checks that it serves the log's content. Skipped
 * with a message if etcd is not installed.
 */
@Needs({Program.ETCD, Program.ETCDCTL})
class RealEtcdReadsOurLogTest {

  private static final long NODE = 0x8e9e05c52164694dL;
  private static final int PUTS = 1000;

  @TempDir private Path temp;
  private String peer;

  @Test
  void aRealEtcdServesTheLogAndWeReadWhatItAdds() throws Exception {
    int[] ports = Ports.free(2);
    peer = Ports.url(ports[1]);
    Path walDir = temp.resolve("data/member/wal");
    WalConfig config = WalConfig.DEFAULT.withSegmentBytes(30_000);
    writeLog(walDir, config);

    Path data = temp.resolve("data");
    List<String> flags = List.of("--name=a", "--initial-cluster=a=" + peer);
    try (ServerProcess etcd = new ServerProcess(Path.of("etcd"), data, ports, Map.of(), flags)) {
      etcd.start();
      int port = etcd.clientPort();
      assertEquals("v1", Etcdctl.output(port, "get", "--print-value-only", "k1"));
      assertEquals("v1000", Etcdctl.output(port, "get", "--print-value-only", "k1000"));
      assertEquals("OK", Etcdctl.output(port, "put", "added", "by etcd"));
      etcd.terminate();
    }

    Recovered recovered = Wal.open(new FileDisk(), walDir, config);
    recovered.wal().close();
    assertEquals(List.of(), recovered.repairs());
    boolean added =
        recovered.entries().stream()
            .anyMatch(e -> new String(e.data(), StandardCharsets.ISO_8859_1).contains("by etcd"));
    assertTrue(added, () -> "entries up to " + recovered.entries().size());
  }

  private void writeLog(Path walDir, WalConfig config) throws IOException {
    byte[] metadata = new WalMetadata(NODE, 0x1234).encode();
    try (Wal wal = Wal.create(new FileDisk(), walDir, config, metadata)) {
      wal.append(new HardState(1, 0, 1), List.of(addSelf()), true);
      Entry leadersFirst = new Entry(2, 2, EntryType.NORMAL, new byte[0]);
      wal.append(new HardState(2, NODE, 2), List.of(leadersFirst), true);
      for (int i = 1; i <= PUTS; i++) {
        wal.append(new HardState(2, NODE, i + 1), List.of(put(i + 2, "k" + i, "v" + i)), i % 3 > 0);
      }
      wal.append(new HardState(2, NODE, PUTS + 2), List.of(), true);
    }
  }

  private Entry addSelf() {
    String json =
        "{\"id\":"
            + Long.toUnsignedString(NODE)
            + ",\"peerURLs\":[\""
            + peer
            + "\"],\"name\":\"a\"}";
    byte[] context = json.getBytes(StandardCharsets.UTF_8);
    ProtoWriter change = new ProtoWriter(new byte[200]);
    change.varintField(1, 0);
    change.varintField(2, 0);
    change.varintField(3, NODE);
    bytesField(change, 4, context);
    return new Entry(1, 1, EntryType.CONF_CHANGE, change.toByteArray());
  }

  /** {@code InternalRaftRequest{put{key, value}, header{ID}}}. */
  private static Entry put(long index, String key, String value) {
    ProtoWriter put = new ProtoWriter(new byte[100]);
    bytesField(put, 1, key.getBytes(StandardCharsets.UTF_8));
    bytesField(put, 2, value.getBytes(StandardCharsets.UTF_8));
    ProtoWriter request = new ProtoWriter(new byte[200]);
    bytesField(request, 4, put.toByteArray());
    byte[] header = {(byte) 0xa2, 0x06, 0x02, 0x08, (byte) ((index & 0x3f) | 1)};
    byte[] data = Arrays.copyOf(request.array(), request.length() + header.length);
    System.arraycopy(header, 0, data, request.length(), header.length);
    return new Entry(2, index, EntryType.NORMAL, data);
  }

  private static void bytesField(ProtoWriter out, int field, byte[] bytes) {
    out.bytesHeader(field, bytes.length);
    out.raw(bytes, bytes.length);
  }
}
