package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.ChildJvm;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.memory.JvmHeap;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Large results for an application that has filled most of its heap. */
@Timeout(120)
class CrowdedHostTest {

  @ParameterizedTest
  @ValueSource(strings = {"-XX:-DisableExplicitGC", "-XX:+DisableExplicitGC"})
  void aResultIsRefusedBesideLiveDataButNotBesideASoftCache(String option) throws Exception {
    Process jvm =
        ChildJvm.quick("-Xmx96m", "-XX:+UseSerialGC", option)
            .process(Host.class)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      assertEquals(
          "TOO_LARGE TOO_LARGE GRANTED ",
          new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    } finally {
      jvm.destroyForcibly();
    }
  }

  /** Holds 80 MiB, first strongly and then softly. */
  static final class Host {
    private final PiecewiseResponses responses =
        new PiecewiseResponses(
            task -> false, SystemEnvironment.SYSTEM_CLOCK, Accounts.ofHeap(JvmHeap.maxBytes()));

    private Host() {}

    public static void main(String[] args) {
      Host host = new Host();
      SoftReference<byte[][]> cache = host.askBesideLiveData();
      try {
        host.ask(40);
      } finally {
        Reference.reachabilityFence(cache);
      }
      System.out.flush();
    }

    private SoftReference<byte[][]> askBesideLiveData() {
      byte[][] data = new byte[1_280][64 << 10];
      ask(16);
      ask(40);
      return new SoftReference<>(data);
    }

    private void ask(long mebibytes) {
      PiecewiseResponses.Reservation answer = responses.reserve(mebibytes << 20);
      if (answer == PiecewiseResponses.Reservation.GRANTED) {
        responses.release(mebibytes << 20);
      }
      System.out.print(answer + " ");
    }
  }
}
