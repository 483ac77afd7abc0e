package dev.balsa.jepsen.requests;

import static dev.balsa.jepsen.requests.Command.ctl;
import static dev.balsa.jepsen.requests.Command.utl;

import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Backups and restores, and the commands of {@code balsautl} for a stopped member. */
record BackupSteps(Dice dice, StoreModel model, boolean hasScheduledBackups) {

  Step any() {
    return dice.oneIn(2)
        ? stoppedMember()
        : hasScheduledBackups && dice.oneIn(2) ? archive() : save();
  }

  private Step save() {
    Command save = ctl("snapshot save");
    Command inspect = utl(dice.of(List.of("snapshot status", "snapshot verify", "hashkv")));
    Command restore = utl("snapshot restore");
    return new Step(
        List.of(save, inspect, restore),
        session -> {
          Members members = session.members;
          Path file = members.scratch("snapshot.db");
          try {
            save.plus(file).run(members, session.route().member());
            inspect.plus(file).run(members, null);
            restore(session, restore.plus(file));
          } finally {
            Files.deleteIfExists(file);
          }
        });
  }

  /** Restores the present state from the scheduled backups, once it is archived. */
  private Step archive() {
    Command list = utl("snapshot list", "--write-out=json");
    Command restore = utl("snapshot restore");
    return new Step(
        List.of(list, restore),
        session -> {
          Members members = session.members;
          for (int member : members.running()) {
            session.requireCurrent(members.connection(member));
          }
          Instant applied = Instant.now().plusSeconds(1);
          Command listing = list.plus("--backup-dir", members.backups());
          while (!reachesBeyond(applied, listing.run(members, null, "no backup"))) {
            session.adopt(key -> false); // its writes have no effect, but are archived
          }
          restore(session, restore.plus("--backup-dir", members.backups()));
        });
  }

  private static boolean reachesBeyond(Instant moment, Path listing) throws IOException {
    return Pattern.compile("\"until\":\"([^\"]+)")
        .matcher(Files.readString(listing))
        .results()
        .anyMatch(until -> Instant.parse(until.group(1)).isAfter(moment));
  }

  private static void restore(Session session, Command command)
      throws IOException, InterruptedException {
    Members members = session.members;
    Path data = members.scratch("restored");
    int[] ports = Ports.free(2);
    String peer = Ports.url(ports[1]);
    try {
      command
          .plus("--bump-revision=0", "--data-dir", data, "--initial-advertise-peer-urls", peer)
          .plus("--initial-cluster", "default=" + peer)
          .run(members, null);
      try (ServerProcess process = members.startAlone(data, ports);
          Connection connection = members.connect(process)) {
        session.audit(connection);
      }
    } finally {
      Scratch.delete(data);
    }
  }

  private Step stoppedMember() {
    Command command = dice.of(List.of(utl("check"), utl("hashkv"), utl("defrag", "--data-dir")));
    return new Step(
        List.of(command),
        session -> {
          Members members = session.members;
          int member = dice.of(members.running());
          members.terminate(member);
          command.plus(members.data(member)).run(members, null);
          members.start();
          session.requireCurrent(members.connection(member));
        });
  }
}
