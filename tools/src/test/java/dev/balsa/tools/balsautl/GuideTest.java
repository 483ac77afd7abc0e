package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.OnPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The commands in the operator's guide work as described. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU tools and further loopback addresses")
class GuideTest extends OwnDirectory {

  private static final Path GUIDE = Path.of("../server/docs/operations.md");

  private static final Path ENCRYPTION = Path.of("../server/docs/encryption.md");
  private static final long TIMEOUT_SECONDS = 480;

  /** How often the output contains the value of the first key. */
  private static final int HELLOS = 7;

  @Test
  void everyCommandOfTheGuideWorks() throws Exception {
    OnPath.assume("etcd", "etcdctl");
    String printed = new GuideScript(directory, TIMEOUT_SECONDS).run(script());
    assertEquals(HELLOS, count(printed, "greeting\nhello\n"), printed);
    assertEquals(1, count(printed, "app/limit\n5\napp/name\nshop\n"), printed);
    assertEquals(3, count(printed, "greeting\nhello from etcd\n"), printed);
    assertEquals(1, count(printed, "greeting\nhello from one of three\n"), printed);
    assertEquals(2, count(printed, "shop/name\ncorner\n"), printed);
  }

  private static int count(String text, String part) {
    return text.split(Pattern.quote(part), -1).length - 1;
  }

  private static String script() throws IOException {
    StringBuilder script = new StringBuilder("set -e\n").append("balsa --data-dir first.etcd &\n");
    for (String block : GuideScript.blocks(GUIDE)) {
      script.append(block);
      if (block.startsWith("etcdctl put app/limit")) {
        // After the commands that expect the revisions of a new server.
        script.append("etcdctl put greeting hello\n");
      }
      if (block.startsWith("etcdctl snapshot save")) {
        script.append("kill $! && wait\n"); // from here on, the guide's commands start the servers
      }
    }
    return script.toString();
  }

  /** A client writes all the time, and none of its acknowledged writes is lost. */
  @Test
  void encryptionIsEnabledReKeyedAndDisabledWhileAClientWrites() throws Exception {
    OnPath.assume("etcd", "etcdctl");
    String all = "--endpoints $a:2379,$b:2379,$c:2379 ";
    String client =
        """
        while :; do n=$((n + 1)); etcdctl %s put load $n >put.txt 2>&1 && echo $n >written; done &
        load=$!
        """
            .formatted(all);
    String commands = String.join("", GuideScript.blocks(ENCRYPTION));
    String greeting = "put greeting hello\n";
    assertTrue(commands.contains(greeting));
    String end =
        """
        kill $load; wait $load || true
        [ $(etcdctl %s get load --print-value-only) -ge $(cat written) ] && echo "all $(cat written)"
        """
            .formatted(all);
    String stopAll = "trap 'kill $(jobs -p); wait' EXIT\n";
    String script = "set -e\n" + stopAll + commands.replace(greeting, greeting + client) + end;
    String printed = new GuideScript(directory, TIMEOUT_SECONDS).run(script);
    assertEquals(2, count(printed, "greeting\nhello\n"), printed);
    assertEquals(1, count(printed, "\nall "), printed);
    assertEquals(3, count(printed, ", ok, "), printed);
  }
}
