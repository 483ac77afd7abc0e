package dev.balsa.tools.days;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Depth;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/**
 * Balsa serves what etcd and the previous release serve to other people's clients. {@code
 * -Dbalsa.previous=DIRECTORY} names a built checkout of that release.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class OrdinaryDaysTest {

  @Test
  @Tag("extended")
  void jetcdLosesNothingInARestart() {
    assertServed(
        List.of(
            "--clients=jetcd",
            "--days=restart",
            "--members=1",
            "--without-etcd",
            "--flag=--bcrypt-cost=4",
            "--workloads=many-watches,bursts,catch-up,large-values,leases,locks,steady-writes"));
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void jetcdIsServedOnOrdinaryDays() {
    assertServedOnOrdinaryDays(Library.JETCD);
  }

  @Test
  @Tag("extended")
  @Needs({Program.ETCD, Program.GO})
  void theGoClientIsServedOnOrdinaryDays() {
    assertServedOnOrdinaryDays(Library.GO);
  }

  @Test
  @Tag("extended")
  @Needs({Program.ETCD, Program.PYTHON3_ETCD3GW})
  void etcd3gwIsServedOnOrdinaryDays() {
    assertServedOnOrdinaryDays(Library.ETCD3GW);
  }

  @Test
  @Tag("extended")
  @Needs({Program.ETCD, Program.PYTHON3_ETCD3})
  void pythonEtcd3IsServedOnOrdinaryDays() {
    assertServedOnOrdinaryDays(Library.PYTHON_ETCD3);
  }

  @Test
  @Tag("extended")
  void anApplicationWithEmbeddedMembersIsServed() {
    assertServedOnOrdinaryDays(Library.IN_PROCESS);
  }

  private static void assertServedOnOrdinaryDays(Library library) {
    List<String> arguments = new ArrayList<>(List.of("--quick", "--clients=" + library));
    String previous = System.getProperty("balsa.previous", "");
    if (!previous.isEmpty()) {
      arguments.add("--earlier=" + previous);
    }
    if (!Depth.isShort() || library == Library.IN_PROCESS) {
      assertServed(arguments);
      return;
    }
    assertAll(daysOfShortRun(library).stream().map(day -> () -> assertServedOn(day, arguments)));
  }

  /** etcd's own client has every day. The seed deals the days with an event to the other three. */
  private static List<Day> daysOfShortRun(Library library) {
    int place = List.of(Library.JETCD, Library.ETCD3GW, Library.PYTHON_ETCD3).indexOf(library);
    if (place < 0) {
      return List.of(Day.values());
    }
    List<Day> events = List.copyOf(EnumSet.complementOf(EnumSet.of(Day.QUIET)));
    return List.of(Day.QUIET, events.get(Math.floorMod(Depth.seed(1) + place, events.size())));
  }

  private static void assertServedOn(Day day, List<String> common) {
    List<String> arguments = new ArrayList<>(common);
    arguments.add("--days=" + day);
    if (day == Day.UPGRADE) {
      // A release without the password cache takes minutes to log in all clients.
      arguments.add("--flag=--bcrypt-cost=4");
    }
    System.out.println("ordinary-days " + String.join(" ", arguments));
    assertServed(arguments);
  }

  private static void assertServed(List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    CommandLine command =
        new CommandLine(new OrdinaryDays(Path.of("../.."))).setOut(writer).setErr(writer);
    assertEquals(0, command.execute(arguments.toArray(String[]::new)), output::toString);
  }
}
