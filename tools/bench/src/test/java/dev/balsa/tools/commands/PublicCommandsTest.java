package dev.balsa.tools.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.tools.balsactl.BalsaCtlRun;
import dev.balsa.tools.balsautl.BalsaUtl;
import dev.balsa.tools.bench.Bench;
import dev.balsa.tools.clients.ClientBench;
import dev.balsa.tools.clients.FailoverBench;
import dev.balsa.tools.localcluster.LocalCluster;
import dev.balsa.tools.waldump.WalDump;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Scripts for any earlier version of the tools work with this one. */
class PublicCommandsTest {

  @Test
  void everyCommandAndFlagThatWasOnceReleasedIsThere() throws IOException {
    SortedSet<String> now = names();
    assertEquals(
        List.of(),
        released().stream().filter(name -> !now.contains(name)).toList(),
        "scripts of users may have these");
  }

  /** Prints the current names, which are added to the list of released ones. */
  public static void main(String[] args) {
    names().forEach(System.out::println);
  }

  private static List<String> released() throws IOException {
    try (InputStream list = PublicCommandsTest.class.getResourceAsStream("public-commands.txt")) {
      return new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private static SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>();
    List.of(
            BalsaCtlRun.described(),
            BalsaUtl.commandLine(),
            WalDump.commandLine(new FileDisk()),
            Bench.command(),
            FailoverBench.command(),
            new CommandLine(new ClientBench()),
            LocalCluster.commandLine(InputStream.nullInputStream()))
        .forEach(tool -> add(tool.getCommandName(), tool, names));
    return names;
  }

  private static void add(String path, CommandLine command, SortedSet<String> names) {
    names.add(path);
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String name : option.names()) {
        names.add(path + " " + name);
      }
    }
    for (Map.Entry<String, CommandLine> each : command.getSubcommands().entrySet()) {
      add(path + " " + each.getKey(), each.getValue(), names);
    }
  }
}
