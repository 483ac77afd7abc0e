package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.cluster.join.TwinGuard;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.member.SnapshotGate;
import dev.balsa.server.member.hashes.StartupHashCheck;
import dev.balsa.server.member.maintenance.DirectoryMonitor;
import dev.balsa.server.member.membership.VoteNotices;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Waits until a member has published its name and client URLs to the cluster, and logs every few
 * seconds what it is waiting for: without this, a member that starts without a majority would be
 * silent.
 */
final class StartupMonitor {

  private static final Log LOG = Log.of(StartupMonitor.class);
  private static final long LOG_INTERVAL_SECONDS = 5;

  /** The alarms that say why this member cannot catch up or may not serve. */
  private static final List<String> OBSTACLES =
      List.of(DirectoryMonitor.NO_ROOM, SnapshotGate.ALARM, TwinGuard.NOTICE);

  private final Member member;
  private final CompletableFuture<?> mayServe;
  private final AddressCheck addresses;
  private final CompletableFuture<?> cancelled;

  /**
   * @param cancelled completes when the start is cancelled
   */
  StartupMonitor(
      Member member,
      CompletableFuture<?> mayServe,
      AddressCheck addresses,
      CompletableFuture<?> cancelled) {
    this.mayServe = mayServe;
    this.addresses = addresses;
    this.member = member;
    this.cancelled = cancelled;
  }

  /**
   * Returns when the member may serve clients.
   *
   * @param probes given the reason once the wait is long enough to be logged; an ordinary start
   *     does not pay for opening its ports twice
   * @throws StartException if it never will
   * @throws MemberRemovedException if the others report that this member was removed
   */
  void untilReady(WaitingProbes probes) throws IOException {
    boolean addressesChecked = false;
    try {
      for (long seconds = LOG_INTERVAL_SECONDS; !awaitOutcome(); seconds += LOG_INTERVAL_SECONDS) {
        if (!addressesChecked && !member.api().cluster().status().hasLeader()) {
          addresses.withoutLeader();
          addressesChecked = true;
        }
        probes.answer(this::reason);
        LOG.warnUnless(seconds < Log.START_PATIENCE.toSeconds(), reason());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while starting", e);
    } catch (ExecutionException e) {
      throw new StartException("cannot start: " + e.getCause().getMessage(), e.getCause());
    }
    if (member.failure().isDone()) {
      Throwable cause = member.failure().join();
      if (cause instanceof MemberRemovedException removed) {
        throw removed;
      } else if (cause instanceof RestartRequiredException restart) {
        throw restart;
      }
      throw new StartException("cannot start: " + cause.getMessage(), cause);
    }
    if (!mayServe.isDone()) {
      throw JoinSettings.isOn(addresses.config())
          ? new StartException("the start was cancelled: " + reason())
          : new StartException("the start was cancelled", new StartException(reason()));
    }
    addresses.whenReady();
  }

  /**
   * Returns when this member's data match those of every member that can be reached.
   *
   * @throws StartException if another member's data differ, or this member's data cannot be read
   */
  void untilCompared() throws IOException {
    LOG.info("starting initial corruption check");
    String self = Long.toHexString(member.api().cluster().memberId());
    List<Long> different;
    try {
      CompletableFuture<List<Long>> compared = StartupHashCheck.of(member.api(), member.peers());
      CompletableFuture.anyOf(compared, cancelled).get();
      if (!compared.isDone()) {
        throw new StartException("the start was cancelled");
      }
      different = compared.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while starting", e);
    } catch (ExecutionException e) {
      throw new StartException(
          self + " could not hash its data: " + e.getCause().getMessage(), e.getCause());
    }
    if (!different.isEmpty()) {
      throw new StartException(
          self
              + " found data inconsistency with peers "
              + different.stream().map(Long::toHexString).collect(Collectors.joining(", ")));
    }
    LOG.info("initial corruption checking passed; no corruption");
  }

  private boolean awaitOutcome() throws InterruptedException, ExecutionException {
    try {
      CompletableFuture.anyOf(mayServe, member.failure(), cancelled)
          .get(LOG_INTERVAL_SECONDS, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException waiting) {
      return false;
    }
  }

  /** Returns the peer URLs under which the others try to reach this member. */
  private String advertised() {
    return member.api().cluster().members().stream()
        .filter(each -> each.id() == member.api().cluster().memberId())
        .flatMap(each -> each.peerUrls().stream())
        .collect(Collectors.joining(" "));
  }

  /** Returns the reason why this member is not ready. Any thread. */
  String reason() {
    return member.api().cluster().health().toReport(id -> false).getNoticesList().stream()
        .filter(notice -> OBSTACLES.contains(notice.getKind()))
        .map(Notice::getText)
        .findFirst()
        .orElseGet(
            () ->
                reason(
                        member.api().cluster().status(),
                        member.unreachable(),
                        member::refusalBy,
                        member.unableToConnect(),
                        advertised())
                    + lackOfVote());
  }

  /** A member without a vote may have given it away when it stopped, which surprises its owner. */
  private String lackOfVote() {
    ClusterView cluster = member.api().cluster();
    return VoteNotices.lackOfVote(cluster.members(), cluster.memberId())
        .filter(_ -> !cluster.status().hasLeader())
        .map(
            text ->
                "; %s. Start them; if they are lost for good, start one survivor once with --force-new-cluster"
                    .formatted(text))
        .orElse("");
  }

  /**
   * Returns the reason why a member is not ready, as far as it can tell.
   *
   * @param missing members that it cannot reach, or that reject it
   * @param cannotReachUs members that it reaches but that cannot reach it
   * @param advertised the URLs under which the others try to reach it
   */
  static String reason(
      ConsensusStatus status,
      List<MemberInfo> missing,
      Function<MemberInfo, String> refusal,
      List<MemberInfo> cannotReachUs,
      String advertised) {
    String unreachable =
        missing.stream()
            .filter(each -> refusal.apply(each).isEmpty())
            .map(StartupMonitor::named)
            .collect(Collectors.joining(", "));
    String refusing =
        missing.stream()
            .filter(each -> !refusal.apply(each).isEmpty())
            .map(each -> "refused by " + named(each) + ": " + refusal.apply(each))
            .collect(Collectors.joining("; "));
    String oneWay =
        cannotReachUs.isEmpty()
            ? ""
            : cannotReachUs.stream().map(StartupMonitor::name).collect(Collectors.joining(", "))
                + " cannot reach this member at its advertised peer URL "
                + advertised;
    // A new member has no member list before a leader has reached it.
    String noObstacle =
        advertised.isEmpty() && !status.hasLeader()
            ? "check that the others can reach its advertised peer URL"
            : "all members can be reached";
    String others =
        missing.isEmpty() && cannotReachUs.isEmpty()
            ? noObstacle
            : Stream.of(
                    unreachable.isEmpty() ? "" : "cannot reach " + unreachable, refusing, oneWay)
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining("; "));
    if (status.hasLeader()) {
      return "clients are not served yet: catching up with the leader; " + others;
    }
    // The others may well have a leader that cannot reach this member.
    return "clients are not served yet: this member has not heard from a leader; " + others;
  }

  private static String named(MemberInfo member) {
    return name(member) + " at " + String.join(" ", member.peerUrls());
  }

  private static String name(MemberInfo member) {
    return member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
  }
}
