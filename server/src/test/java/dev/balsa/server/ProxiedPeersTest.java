package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All peer traffic passes through nginx, which ends HTTP/2 as the proxy of a service mesh does. */
@Needs(Program.NGINX)
class ProxiedPeersTest extends ServerCluster {

  private final int[] proxyPorts = Ports.free(SIZE);
  private Process nginx;

  @Override
  void portsAreChosen() throws Exception {
    StringBuilder config =
        new StringBuilder(
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr notice;
            events {}
            http {
              access_log off;
              client_body_temp_path temp;
              proxy_temp_path temp;
              fastcgi_temp_path temp;
              scgi_temp_path temp;
              uwsgi_temp_path temp;
              client_max_body_size 0;
            """);
    for (int i = 0; i < SIZE; i++) {
      config.append("server { listen 127.0.0.1:").append(proxyPorts[i]).append(" http2;");
      config.append(" location / { grpc_pass 127.0.0.1:").append(peerPort(i)).append("; } }\n");
    }
    Path file = Files.writeString(directory.resolve("nginx.conf"), config.append("}\n"));
    nginx =
        new ProcessBuilder(
                Program.NGINX.path().toString(),
                "-e",
                "stderr",
                "-p",
                directory + "/",
                "-c",
                file.toString())
            .redirectErrorStream(true)
            .start();
    OutputLines output = new OutputLines(100);
    output.follow(nginx, line -> {}, () -> {});
    // nginx logs its version when its ports are open.
    assertTrue(output.await("nginx/", 1, 30), () -> "nginx did not start: " + output.all());
  }

  @Override
  public String peerUrl(int i) {
    return Ports.url(proxyPorts[i]);
  }

  @Override
  String listenPeerUrl(int i) {
    return super.peerUrl(i);
  }

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(MemberSettings.SNAPSHOT_COUNT, 10L)
        .set(MemberSettings.SNAPSHOT_CATCHUP_ENTRIES, 5L);
  }

  @AfterEach
  void stopNginx() throws InterruptedException {
    if (nginx != null) {
      nginx.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("extended")
  void aClusterFormsReplicatesAndSendsSnapshotsThroughAnHttp2Proxy() throws Exception {
    form();
    for (int i = 0; i < SIZE; i++) {
      String value = Integer.toString(i).repeat(600_000);
      put(i, "a", value);
      assertEquals(value, get((i + 1) % SIZE, "a"));
    }

    stop(2);
    for (int i = 0; i < 30; i++) {
      put(0, "b", "b" + i);
    }
    start(2);
    assertEquals("b29", get(2, "b"));
  }
}
