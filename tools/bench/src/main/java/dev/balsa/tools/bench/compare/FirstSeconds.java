package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures startup: its duration, and the first request of each kind. */
final class FirstSeconds {
  private static final double MEBIBYTE = 1 << 20;
  private static final int TRIO = 3;

  private FirstSeconds() {}

  static List<ServerTurn.Reading> measure(String command, DataPlace disk)
      throws IOException, InterruptedException {
    List<ServerTurn.Reading> readings = new ArrayList<>();
    try (ScratchDirectory data = disk.fresh();
        ServerGroup server = new ServerGroup(command, 1, data.path())) {
      double wall = server.startUntilLogged(ServerGroup.READY);
      ProcessUsage used = ProcessUsage.now(server.pids());
      double memory = used.serverResidentBytes() / MEBIBYTE;
      readings.add(millis("start until it serves", used.serverCpuSeconds()));
      readings.add(millis("the same on the clock", wall));
      readings.add(new ServerTurn.Reading("resident memory then", "MiB", memory));
      FirstRequests.make(server.endpoints().get(0), server.pids().get(0))
          .forEach((request, seconds) -> readings.add(millis(request, seconds)));
      server.stop();
    }
    readings.add(millis("start with TLS for clients", start(disk, command + " --auto-tls", 1)));
    readings.add(
        millis(
            "start of three members with TLS at once, each",
            start(disk, command + " --auto-tls --peer-auto-tls", TRIO)));
    return readings;
  }

  private static ServerTurn.Reading millis(String name, double seconds) {
    return new ServerTurn.Reading(name, "ms", 1_000 * seconds);
  }

  private static double start(DataPlace disk, String command, int members)
      throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh();
        ServerGroup servers = new ServerGroup(command, members, data.path())) {
      var unused = servers.start();
      double seconds = ProcessUsage.now(servers.pids()).serverCpuSeconds();
      servers.stop();
      return seconds / members;
    }
  }
}
