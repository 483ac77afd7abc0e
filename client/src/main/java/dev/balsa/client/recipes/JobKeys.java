package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;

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

  Txn register(JobRecord first, JobState noted) {
    return Txn.when(Compare.absent(record()))
        .then(Put.of(record(), first.text()), Put.of(state(), noted.json()));
  }

  Txn resign(KeyValue candidate) {
    return Txn.when(Compare.modRevision(candidate.keyText()).equalTo(candidate.modRevision()))
        .then(Delete.key(candidate.key()));
  }

  Txn markDisabled(long recordRevision) {
    Compare noCandidate = Compare.lease(KeyRange.prefix(queue())).equalTo(0);
    return Txn.when(noCandidate, Compare.modRevision(record()).equalTo(recordRevision))
        .then(Put.of(disabled(), ""));
  }
}
