package dev.balsa.tools.balsactl;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.env.EndpointConflict;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Calls servers, each over its own connection, and records which do not answer. */
final class EachMember {

  private final BalsaCtl ctl;
  private final List<String> endpoints;

  /** Those that belong to members without a vote, as far as that is known. */
  private final Set<String> learners = new HashSet<>();

  private final Duration timeout;
  private boolean failed;

  /**
   * @param cluster call all members of the cluster instead of the servers in the flags
   */
  EachMember(BalsaCtl ctl, boolean cluster) {
    this.ctl = ctl;
    timeout = ctl.flags().commandTimeout();
    endpoints = cluster ? members() : ctl.flags().endpoints();
  }

  private List<String> members() {
    List<String> urls = new ArrayList<>();
    for (Member each : memberList().getMembersList()) {
      urls.addAll(each.getClientURLsList());
      if (each.getIsLearner()) {
        learners.addAll(each.getClientURLsList());
      }
    }
    return urls;
  }

  /** Without a leader, the members that the server knows: this is when operators need them most. */
  private MemberListResponse memberList() {
    try {
      return memberList(true);
    } catch (BalsaException e) {
      MemberListResponse known;
      try {
        known = memberList(false);
      } catch (BalsaException fallbackFailure) {
        throw CtlCommand.failed("failed to fetch endpoints from etcd cluster member list", e);
      }
      ctl.terminal().printError("cannot reach a leader; using this server's own member list");
      return known;
    }
  }

  private MemberListResponse memberList(boolean linearizable) {
    return ctl.client()
        .raw()
        .read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(linearizable).build())
        .await();
  }

  /**
   * Sends one request to each server; a failure is printed, and the remaining servers are still
   * called.
   */
  <A> Map<String, A> queryAll(String action, Function<Asking, A> request) {
    Map<String, A> responses = new LinkedHashMap<>();
    for (String endpoint : endpoints) {
      try (BalsaClient client = ctl.flags().connect(List.of(endpoint), ctl.terminal())) {
        responses.put(endpoint, request.apply(target(client, endpoint)));
      } catch (BalsaException e) {
        failed = true;
        ctl.terminal()
            .printError(
                "Failed to "
                    + action
                    + " of endpoint "
                    + endpoint
                    + " ("
                    + BalsaCtl.explain(e)
                    + ")");
      }
    }
    return responses;
  }

  /**
   * Fails if the servers belong to different clusters, which their own connections cannot notice.
   * For commands that change something.
   */
  EachMember ofOneCluster() {
    if (ctl.flags().endpoints().size() > 1) {
      try {
        var unused = memberList(false); // these commands also work without a leader
      } catch (BalsaException e) {
        // Any other failure recurs at the server that causes it, and is reported there.
        if (EndpointConflict.of(ctl.client()).exists()) {
          throw e;
        }
      }
    }
    return this;
  }

  /** Visits each server, regardless of failures. */
  void visit(Consumer<Asking> visitor) {
    for (String endpoint : endpoints) {
      try (BalsaClient client = ctl.flags().connect(List.of(endpoint), ctl.terminal())) {
        visitor.accept(target(client, endpoint));
      }
    }
  }

  /** Asks all servers at once, so that several that are down take only one timeout. */
  <A> List<A> askAtOnce(Function<Asking, A> question) {
    List<BalsaClient> clients = new ArrayList<>();
    try {
      List<CompletableFuture<A>> answers = new ArrayList<>();
      for (String endpoint : endpoints) {
        BalsaClient client = ctl.flags().connect(List.of(endpoint), ctl.terminal());
        clients.add(client);
        answers.add(
            CompletableFuture.supplyAsync(
                () -> question.apply(target(client, endpoint)),
                task -> new Thread(task, "balsactl-" + endpoint).start()));
      }
      return answers.stream().map(CompletableFuture::join).toList();
    } finally {
      clients.forEach(BalsaClient::close);
    }
  }

  private Asking target(BalsaClient client, String endpoint) {
    return new Asking(client, endpoint, timeout, learners.contains(endpoint));
  }

  /** 1 if a server did not answer, else 0. */
  int exitCode() {
    return failed ? UserError.FAILED : 0;
  }

  /**
   * A server and the connection to it.
   *
   * @param client knows no other server
   * @param endpoint as the user has typed it
   * @param learner whether the server is known to have no vote
   */
  record Asking(BalsaClient client, String endpoint, Duration timeout, boolean learner) {

    Asking withTimeoutOfAtLeast(Duration minimum) {
      return timeout.compareTo(minimum) >= 0
          ? this
          : new Asking(client, endpoint, minimum, learner);
    }

    private String url() {
      return client.endpoints().get(0);
    }

    <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
      return client.raw().readAt(url(), method, request, timeout).await();
    }

    <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
      return client.raw().writeAt(url(), method, request, timeout).await();
    }
  }
}
