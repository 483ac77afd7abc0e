package dev.balsa.server.member;

/** Whether a member can apply the entry that finishes a move from etcd. */
public enum MoveReadiness {
  READY,
  RUNS_ETCD,
  NO_ANSWER
}
