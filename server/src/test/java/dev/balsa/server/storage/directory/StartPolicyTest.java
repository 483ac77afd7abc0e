package dev.balsa.server.storage.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.storage.directory.StartFacts.Contents;
import dev.balsa.server.storage.directory.StartFacts.Etcd;
import dev.balsa.server.storage.directory.StartFacts.LogPlace;
import dev.balsa.server.storage.directory.StartFacts.LogState;
import dev.balsa.server.storage.directory.StartPolicy.Action;
import dev.balsa.server.storage.directory.StartPolicy.Decision;
import dev.balsa.server.storage.directory.StartPolicy.Flags;
import dev.balsa.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enumerates every state of the facts and flags. {@code StartRemediesTest} follows the advice. */
class StartPolicyTest {

  private static final MemberFiles FILES = MemberFiles.of(new MemoryDisk(), Path.of("/data"));

  /** Hands out the digits of a state's number. */
  private static final class Digits {
    private long rest;

    Digits(long number) {
      rest = number;
    }

    <T> T of(List<T> values) {
      T value = values.get((int) (rest % values.size()));
      rest /= values.size();
      return value;
    }

    boolean flag() {
      return of(List.of(false, true));
    }
  }

  /** Every order of the three indexes, with every answer about the members. */
  private static List<Optional<Contents>> contents() {
    List<Optional<Contents>> all = new ArrayList<>(List.of(Optional.empty()));
    for (long start : List.of(0L, 10L)) {
      for (long applied : List.of(0L, 5L, 20L, 21L)) {
        for (int bits = 0; bits < (applied == 0 ? 1 : 8); bits++) {
          all.add(
              Optional.of(
                  new Contents(
                      start, 20, applied, (bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0)));
        }
      }
    }
    return all;
  }

  @Test
  void everyStateKeepsTheInvariants() {
    List<Optional<Contents>> contents = contents();
    Set<Action> actions = EnumSet.noneOf(Action.class);
    Set<StartProblem> problems = EnumSet.noneOf(StartProblem.class);
    for (long state = 0; ; state++) {
      Digits digits = new Digits(state);
      StartFacts named =
          new StartFacts(
              digits.flag(),
              digits.flag(),
              digits.of(List.of(0, ClusterFormat.LATEST + 1)),
              digits.flag(),
              digits.flag(),
              digits.of(List.of("", "its log is damaged")),
              digits.of(List.of(Etcd.values())),
              digits.of(List.of(LogState.values())),
              digits.of(List.of(LogPlace.values())),
              digits.flag(),
              digits.flag(),
              Optional.empty());
      Flags flags = new Flags(digits.flag(), digits.flag(), digits.flag());
      if (digits.rest > 0) {
        System.out.println("start policy: " + state * contents.size() + " states");
        break;
      }
      for (Optional<Contents> read : contents) {
        StartFacts found = read.map(named::with).orElse(named);
        Decision decision = StartPolicy.decide(found, flags);
        String broken = brokenInvariant(found, flags, decision);
        assertEquals("", broken, () -> decision + " for " + found + " and " + flags);
        actions.add(decision.action());
        decision.problem().ifPresent(problems::add);
      }
    }
    assertEquals(EnumSet.allOf(Action.class), actions);
    assertEquals(EnumSet.allOf(StartProblem.class), problems);
  }

  private static String brokenInvariant(StartFacts found, Flags flags, Decision decision) {
    Action action = decision.action();
    boolean stops = action == Action.REFUSE || action == Action.AWAIT_REBUILD;
    boolean unusable =
        found.isFile() || found.unfinished() || found.format() > ClusterFormat.LATEST;
    if (stops != decision.problem().isPresent()) {
      return "every refusal names a problem";
    } else if (unusable && action != Action.REFUSE) {
      return "an unusable directory is left alone";
    } else if (action == Action.RESUME && !isSound(found, flags)) {
      return "a member runs only with an undamaged store and its own complete log";
    } else if (action == Action.FOUND && !StartPolicy.isVacant(found)) {
      return "no new log begins beside data";
    } else if (action == Action.AWAIT_REBUILD && !flags.join()) {
      return "only a self-managing cluster rebuilds a member";
    } else if (action == Action.AWAIT_REBUILD && hasHarmlessCause(found)) {
      return "what a mount or flag explains is no damage";
    } else if (decision.problem().filter(ADVISING_LOSS::contains).isPresent()
        && hasHarmlessCause(found)) {
      return "no step that can lose data is advised while a harmless cause fits";
    }
    return "";
  }

  private static final Set<StartProblem> ADVISING_LOSS =
      Stream.of(StartProblem.values())
          .filter(problem -> problem.text(FILES).matches(".*(a backup|(with|set) --force).*"))
          .collect(Collectors.toUnmodifiableSet());

  private static boolean isSound(StartFacts found, Flags flags) {
    return found.hasLog()
        && !found.moveOrdered()
        && found.damage().isEmpty()
        && found.etcd() == Etcd.NONE
        && (!found.duplicate() || flags.force())
        && found
            .contents()
            .map(
                read ->
                    !read.strangers()
                        && !read.removed()
                        && read.logStart() <= read.applied()
                        && read.applied() <= read.logEnd())
            .orElse(true);
  }

  /** Whether one of two directories has nothing, or they are of two clusters. */
  private static boolean hasHarmlessCause(StartFacts found) {
    boolean halfMounted =
        found.logPlace() != LogPlace.IN_MEMBER
            && (found.log() == LogState.NOTHING || !found.storeUsed());
    boolean strangers = found.hasLog() && found.contents().filter(Contents::strangers).isPresent();
    return found.damage().isEmpty() && (halfMounted || strangers);
  }
}
