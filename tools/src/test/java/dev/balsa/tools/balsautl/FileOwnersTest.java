package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.SingleServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What root's tools write into the directory of a service belongs to the service's user. */
@Needs({Program.ETCD, Program.ETCDCTL})
class FileOwnersTest extends OwnDirectory {

  private static final int SERVICE = 4_242;

  private final Path home = directory.resolve("service");
  private final Path data = home.resolve("default");
  private final Path backup = directory.resolve("backup.db");

  @BeforeEach
  void takeOverAnEtcd() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can change owners");
    try (ServerProcess etcd =
        ServerProcess.etcd(data, "--heartbeat-interval=10", "--election-timeout=100")) {
      Etcdctl.output(etcd.clientPort(), "snapshot", "save", backup.toString());
      etcd.terminate();
    }
    SingleServer.onFreePort(data).start().close();
    for (Path path : all()) {
      Files.setAttribute(path, "unix:uid", SERVICE);
    }
  }

  private List<Path> all() throws IOException {
    try (Stream<Path> paths = Files.walk(home)) {
      return paths.toList();
    }
  }

  private void assertTheServiceOwnsAll() throws IOException {
    for (Path path : all()) {
      assertEquals(SERVICE, Files.getAttribute(path, "unix:uid"), path.toString());
    }
  }

  @Test
  void convertingBackLeavesFilesThatEtcdCanOpenAndSaysWhatToStart() throws IOException {
    String printed = UtlRun.ok("convert-to-etcd --data-dir", data);
    assertTheServiceOwnsAll();
    assertTrue(printed.contains("start etcd 3.4 on it"), printed);
  }

  @Test
  void defragmentingRestoringAndMovingAsideKeepTheOwner() throws IOException {
    UtlRun.ok("defrag --data-dir", data);
    assertTheServiceOwnsAll();
    UtlRun.ok("snapshot restore", backup, "--data-dir", home.resolve("new/restored"));
    assertTheServiceOwnsAll();
    assertEquals(
        List.of(data.resolve("removed-ab")),
        StoppedMemberDirectories.in(data, null).setAside(0xab));
    assertTheServiceOwnsAll();
  }
}
