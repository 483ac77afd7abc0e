package dev.balsa.tools.balsactl;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.wal.WalMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lists the cluster's members and changes them idempotently. Not thread-safe. */
record ClusterChange(BalsaCtl ctl) {

  /** Members refuse changes until all others have been connected for five seconds. */
  private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A member that does not answer within this time counts as down. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

  /** Reads the member list with a quorum. */
  private MemberListResponse list() {
    return ctl.client()
        .raw()
        .read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build())
        .await();
  }

  private MemberListResponse listOrFail() {
    try {
      return list();
    } catch (NotAllowedException | InvalidRequestException refused) {
      throw refused;
    } catch (BalsaException unavailable) {
      throw new UserError(
          UserError.FAILED,
          "cannot reach a quorum at "
              + String.join(",", ctl.flags().endpoints())
              + " ("
              + unavailable.getMessage()
              + "): bring the other members back first");
    }
  }

  /** The member that a log belongs to, or the one with this name. */
  Member find(Optional<WalMetadata> identity, String name) {
    if (identity.isEmpty() && name == null) {
      throw new UserError(
          UserError.BAD_ARGS, "cannot identify the member from its data directory: specify --name");
    }
    MemberListResponse response = listOrFail();
    if (identity.isPresent() && identity.get().clusterId() != response.getHeader().getClusterId()) {
      throw new UserError(UserError.FAILED, "the data directory belongs to another cluster");
    }
    for (Member each : response.getMembersList()) {
      boolean owns = identity.isPresent() && each.getID() == identity.get().nodeId();
      if (owns && name != null && !each.getName().equals(name)) {
        throw new UserError(
            UserError.FAILED,
            "the directory belongs to member " + each.getName() + "; " + otherMachineHint(name));
      }
    }
    return response.getMembersList().stream()
        .filter(each -> identity.isEmpty() || each.getID() == identity.get().nodeId())
        .filter(each -> name == null || each.getName().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new UserError(
                    UserError.FAILED,
                    "the cluster has no such member: add it with balsactl member add"));
  }

  /** The advice for a directory that may be another member's. */
  static String otherMachineHint(String name) {
    return "if member " + name + " is on another machine, omit --data-dir";
  }

  void requireStopped(Member member) {
    if (status(member).isPresent()) {
      throw new UserError(
          UserError.FAILED,
          "member " + member.getName() + " is still running: if it is damaged, stop it first");
    }
  }

  /**
   * Refuses if the other members alone are no quorum: this member is removed and comes back empty.
   */
  void requireQuorum(Member member) {
    List<Member> voters =
        list().getMembersList().stream().filter(each -> !each.getIsLearner()).toList();
    int needed = voters.size() / 2 + 1;
    long healthy =
        voters.stream()
            .filter(each -> each.getID() != member.getID())
            .filter(each -> status(each).filter(status -> status.getLeader() != 0).isPresent())
            .count();
    if (healthy < needed) {
      throw new UserError(
          UserError.FAILED,
          "the cluster would lose its quorum (other healthy voters: "
              + healthy
              + ", required: "
              + needed
              + "). Bring the other voters back first");
    }
  }

  /** A member's status, from the first of its addresses that answers. */
  private Optional<StatusResponse> status(Member member) {
    for (String url : member.getClientURLsList()) {
      try (BalsaClient client = ctl.flags().connect(List.of(url), ctl.terminal())) {
        StatusResponse status =
            client
                .raw()
                .readAt(
                    url,
                    MaintenanceGrpc.getStatusMethod(),
                    StatusRequest.getDefaultInstance(),
                    STATUS_TIMEOUT)
                .await();
        if (status.getHeader().getMemberId() == member.getID()) {
          return Optional.of(status);
        }
      } catch (BalsaException unreachable) {
        ctl.terminal().printError("Cannot reach " + url + ": " + unreachable.getMessage());
      }
    }
    return Optional.empty();
  }

  /** Removes a member if it is there. */
  void remove(long id) {
    retryUntilDone(
        () -> list().getMembersList().stream().noneMatch(each -> each.getID() == id),
        () -> {
          var unused =
              ctl.client()
                  .raw()
                  .write(
                      ClusterGrpc.getMemberRemoveMethod(),
                      MemberRemoveRequest.newBuilder().setID(id).build())
                  .await();
        });
  }

  /** Adds a member unless its addresses belong to one; returns all members. */
  List<Member> add(RebuildPlan plan) {
    List<String> urls = List.of(plan.peerUrls().split(",", -1));
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addAllPeerURLs(urls).setIsLearner(plan.learner()).build();
    retryUntilDone(
        () ->
            list().getMembersList().stream()
                .anyMatch(each -> List.copyOf(each.getPeerURLsList()).equals(urls)),
        () -> {
          var unused = ctl.client().raw().write(ClusterGrpc.getMemberAddMethod(), request).await();
        });
    return list().getMembersList();
  }

  /** Repeats a change until it has taken effect; the reason for a refusal may be temporary. */
  private void retryUntilDone(BooleanSupplier done, Runnable change) {
    long end = System.nanoTime() + RETRY_TIMEOUT_NANOS;
    while (true) {
      try {
        if (done.getAsBoolean()) {
          return;
        }
        change.run();
      } catch (NotAllowedException | InvalidRequestException permanent) {
        throw permanent;
      } catch (BalsaException retryable) {
        if (System.nanoTime() - end >= 0) {
          throw retryable;
        }
        ctl.terminal().printError("Retrying: " + retryable.getMessage());
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
