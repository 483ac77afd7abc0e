package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;

/** The keys of a job. */
record JobKeys(String name) {

  static final String INFIX = "/#job/";
  static final String SWITCHED_OFF = "switched off";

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
   * the instance.
   */
  String queue() {
    return prefix() + "leader/";
  }

  /** The key of an instance: in the queue, or among the bystanders. */
  String ofInstance(boolean enabled, long lease, long number) {
    String prefix = enabled ? queue() : bystanders();
    return prefix + suffix(lease, number);
  }

  /** The end of the key of an instance. */
  static String suffix(long lease, long number) {
    return Long.toHexString(lease) + "-" + Long.toHexString(number);
  }

  /** Whether this is the key of an instance of any job under this lease. */
  static boolean isOfInstance(String key, long lease) {
    return key.contains(INFIX) && key.contains("/" + Long.toHexString(lease) + "-");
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

  /** The prefix of the keys of the instances on which the job is disabled. */
  String bystanders() {
    return prefix() + "bystanders/";
  }

  /**
   * Exists from when the job seemed disabled everywhere until an instance leads it again. It holds
   * {@link #SWITCHED_OFF} if that is certain, and is empty otherwise.
   */
  String disabled() {
    return prefix() + "disabled";
  }

  Txn register(JobRecord first, JobState noted) {
    return Txn.when(Compare.absent(record()))
        .then(Put.of(record(), first.text()), Put.of(state(), noted.json()));
  }

  Txn resign(KeyValue candidate) {
    return Txn.when(Compare.modRevision(candidate.keyText()).equalTo(candidate.modRevision()))
        .then(Delete.key(candidate.key()));
  }

  Txn markDisabled(long recordRevision, boolean switchedOff) {
    return Txn.when(noCandidate(), Compare.modRevision(record()).equalTo(recordRevision))
        .then(Put.of(disabled(), switchedOff ? SWITCHED_OFF : ""));
  }

  Txn delete() {
    return Txn.when(noCandidate()).then(Delete.prefix(prefix()));
  }

  private Compare noCandidate() {
    return Compare.lease(KeyRange.prefix(queue())).equalTo(0);
  }
}
