package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.logging.LogTap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The log message about a missing class archive, derived from Linux's list of mapped files. */
class ClassArchiveTest {

  private static final String OF_THE_JDK =
      """
      800000000-800bcd000 rw-p 00001000 fe:00 123 /usr/lib/jvm/java-25/lib/server/classes.jsa
      7f0000000000-7f0000001000 r--p 00000000 fe:00 124 /opt/balsa/lib/balsa-server.jar
      """;

  private static List<String> saidOf(String mappings) {
    try (LogTap tap = new LogTap(ClassArchive.class.getName())) {
      ClassArchive.logIfUnused(mappings);
      return List.copyOf(tap.lines);
    }
  }

  @Test
  void aStartWithoutAnArchiveLogsTheCommandThatMakesOneOnce() {
    List<String> said = saidOf(OF_THE_JDK);
    assertEquals(1, said.size(), said::toString);
    assertTrue(said.get(0).contains("balsa archive-classes"), said::toString);
  }

  @Test
  void aStartFromAnArchiveIsNotWorthALine() {
    for (String archive : List.of("own.jsa", "server-25.0.1-42.aot")) {
      String mapped = "801000000-801bcd000 rw-p 00001000 fe:00 125 /opt/balsa/archives/";
      assertEquals(List.of(), saidOf(OF_THE_JDK + mapped + archive + "\n"), archive);
    }
  }
}
