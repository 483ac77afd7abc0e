package dev.balsa.server.member.damage;

/**
 * What an operator has to do when the cluster cannot heal itself. Status, alarms and log take their
 * words from here, and Troubleshooting has an entry for each.
 */
public enum Remedy {
  BRING_BACK("bring back %s"),
  RESUME("run balsactl cluster resume"),
  UPGRADE("stop all members and upgrade them together, or first upgrade them to 0.3.0"),
  START_MEMBER(
      "start one more member with an empty data directory; if it cannot catch up, restore a"
          + " backup"),
  ADD_MEMBERS(
      "add members until most voters are undamaged; if they cannot catch up, restore a backup"),
  RECOVER("the best survivor is %s: start it once with --force-new-cluster"),
  RESTORE("no undamaged member answers: if there is none, restore a backup"),
  SAVE("save its data with balsactl snapshot save --last-copy before you restart it"),
  REPLACE_DISK("its disk needs replacing"),
  REBUILD("rebuild it with balsactl member rebuild"),
  DISARM("if balsactl endpoint hashkv --cluster shows one hash, run balsactl alarm disarm"),
  DECIDE_TIE(
      "choose the data to keep (balsactl endpoint hashkv --cluster shows which members agree),"
          + " stop all other members and move their data away, restart one that you keep with"
          + " --force-new-cluster if no leader remains, let the others join anew, and run balsactl"
          + " alarm disarm");

  private final String words;

  Remedy(String words) {
    this.words = words;
  }

  /** A remedy in the words for one cluster. */
  public record Advice(Remedy remedy, String text) {

    /** Whether the cluster has lost its quorum for good. */
    public boolean isRecovery() {
      return remedy == RECOVER || remedy == RESTORE;
    }
  }

  /** The words, with {@code %s} for the names of members. */
  public String words() {
    return words;
  }

  Advice advice() {
    return advice("");
  }

  Advice advice(String names) {
    return new Advice(this, words.replace("%s", names));
  }
}
