package dev.balsa.server.member.damage;

import java.util.List;
import java.util.Optional;

/**
 * Decides whether a running member with damaged files may stop. Checksums keep it from giving wrong
 * answers, and it can still vote and acknowledge, so it stays while the quorum needs it.
 */
public final class DamagePolicy {
  private DamagePolicy() {}

  /** How a voter appears to the damaged member. */
  public enum State {
    /** It answers, keeps up with the log, and knows of no damage. */
    SOUND,
    DAMAGED,
    /** It does not answer, or does not keep up. */
    ABSENT
  }

  /** A voter, with its name for messages. */
  public record Voter(long id, String name, State state) {}

  /**
   * What the damaged member sees.
   *
   * @param voters with the member itself, if it votes
   * @param swapping whether former voters still count for the quorum
   * @param paused whether an operator has paused membership changes
   */
  public record Observation(long self, List<Voter> voters, boolean swapping, boolean paused) {
    public Observation {
      voters = List.copyOf(voters);
    }
  }

  /** What the member has to wait for; empty if it may stop now. */
  public static Optional<String> obstacle(Observation seen) {
    List<Voter> others = seen.voters().stream().filter(each -> each.id() != seen.self()).toList();
    if (seen.swapping()) {
      return Optional.of("a vote is being moved");
    } else if (others.size() == seen.voters().size()) {
      return Optional.empty();
    } else if (others.isEmpty()) {
      return Optional.of("it is the only voter, so restore a backup");
    }
    long sound = others.stream().filter(each -> each.state() == State.SOUND).count();
    if (sound <= seen.voters().size() / 2) {
      return Optional.of("the other voters have no undamaged quorum");
    } else if (seen.paused()) {
      return Optional.of("membership changes are paused");
    }
    return others.stream()
        .filter(each -> each.state() == State.DAMAGED && each.id() < seen.self())
        .findFirst()
        .map(first -> first.name() + " is rebuilt first");
  }
}
