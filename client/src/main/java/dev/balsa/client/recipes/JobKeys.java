package dev.balsa.client.recipes;

/** The keys of a job. Those other than the record and the queue mean nothing to older releases. */
record JobKeys(String name) {

  static final String INFIX = "/#job/";

  String prefix() {
    return name + INFIX;
  }

  /** Holds the {@link JobRecord}. Only the leader may replace it. */
  String record() {
    return prefix() + "record";
  }

  /** Holds the {@link JobState}. */
  String state() {
    return prefix() + "state";
  }

  /**
   * The prefix of an election's keys, of which the oldest is the leader's. A value is the name of
   * the instance, or empty if that runs an older release.
   */
  String queue() {
    return prefix() + "leader/";
  }

  /** Exists while the job is paused. */
  String paused() {
    return prefix() + "paused";
  }

  /** Exists from an operator's request for a run until that begins. */
  String runRequest() {
    return prefix() + "run";
  }

  /** Holds a due time that an operator wants skipped, until the leader has done so. */
  String skipRequest() {
    return prefix() + "skip";
  }

  /** Exists from when only instances with a disabled job were left until another one leads. */
  String disabled() {
    return prefix() + "disabled";
  }
}
