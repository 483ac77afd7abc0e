package dev.balsa.server.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ListenAddressesTest {

  /** Prints the address for each peer URL, or why it cannot be used; opens no port. */
  public static void main(String[] urls) {
    for (String url : urls) {
      BalsaConfig config =
          CommandLine.parse(List.of("--listen-peer-urls=" + url), Map.of()).config();
      try {
        ListenAddresses.forPeers(config).stream()
            .map(ListenAddresses::format)
            .forEach(System.out::println);
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void withoutIpv6TheWildcardMeansIpv4AndOtherAddressesNameTheCause() throws Exception {
    Process jvm =
        ChildJvm.quick("-Djava.net.preferIPv4Stack=true")
            .process(
                ListenAddressesTest.class,
                "http://[::]:2380,http://0.0.0.0:2380",
                "http://[::1]:2380")
            .start();
    List<String> lines = new String(jvm.getInputStream().readAllBytes(), UTF_8).lines().toList();
    assertEquals(0, jvm.waitFor(), new String(jvm.getErrorStream().readAllBytes(), UTF_8));
    assertEquals(2, lines.size(), lines::toString);
    assertEquals("0.0.0.0:2380", lines.get(0));
    assertTrue(
        lines.get(1).startsWith("cannot listen on [::1]:2380: IPv6 is disabled"), lines::toString);
  }

  @Test
  void aFailureNamesTheReasonOfTheSystemThatALibraryHasWrapped() throws IOException {
    IOException wrapped = new IOException("Failed to bind", new BindException("Permission denied"));
    assertEquals(
        "cannot listen on [::1]:80: Permission denied",
        ListenAddresses.cannotListen(
                new InetSocketAddress(InetAddress.getAllByName("::1")[0], 80), wrapped)
            .getMessage());
  }
}
