package dev.balsa.server.etcdcompat.peer;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.mvcc.HashKv;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.MoveReadiness;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.command.LeaseInternalRequest;
import dev.balsa.server.state.command.LeaseInternalResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends requests to another member that are not part of consensus, in etcd's protocol. Any thread.
 */
record PeerRequests(EtcdLink link, EtcdPeer peer, long timeoutMillis) implements PeerQueryService {

  private static final String PROTOBUF = "application/protobuf";
  private static final int NOT_FOUND = 404;
  private static final int PRECONDITION_FAILED = 412;

  /** Less than the default timeout of commands, so that the operator learns who is silent. */
  private static final long READINESS_MILLIS = 3_000;

  /**
   * With some kinds of keys, such as those of etcd's {@code --peer-auto-tls}, each side learns from
   * a failed handshake which TLS library to use.
   */
  private static final int TLS_ATTEMPTS = 3;

  private static final Log LOG = Log.of(PeerRequests.class);

  private void send(
      HttpMethod method,
      String path,
      String type,
      byte[] content,
      Consumer<PeerHttpClient.Response> whenDone) {
    send(
        new PeerHttpClient.OutboundRequest(
            method, path, link.self(), 0, type, content, timeoutMillis, ""),
        whenDone);
  }

  private void send(
      PeerHttpClient.OutboundRequest request, Consumer<PeerHttpClient.Response> whenDone) {
    boolean repeatable = request.method().equals(HttpMethod.GET) && UrlList.isSecure(peer.url());
    link.loop().execute(() -> attempt(request, whenDone, repeatable ? TLS_ATTEMPTS : 1));
  }

  private void attempt(
      PeerHttpClient.OutboundRequest request,
      Consumer<PeerHttpClient.Response> whenDone,
      int attempts) {
    link.calls()
        .send(
            peer.url(),
            request,
            new PeerHttpClient.ResponseHandler() {
              @Override
              public void onResponse(PeerHttpClient.Response response) {
                whenDone.accept(response);
              }

              @Override
              public void failed(Throwable cause, boolean connected) {
                if (attempts > 1 && connected && !(cause instanceof ReadTimeoutException)) {
                  attempt(request, whenDone, attempts - 1);
                } else {
                  whenDone.accept(null);
                }
              }
            });
  }

  @Override
  public void version(Consumer<String> whenKnown) {
    send(
        HttpMethod.GET,
        "/version",
        "",
        new byte[0],
        response -> whenKnown.accept(EtcdVersions.server(response)));
  }

  @Override
  public void moveReadiness(Consumer<MoveReadiness> whenKnown) {
    long millis = Math.max(READINESS_MILLIS, timeoutMillis / 2); // it opens a connection
    send(
        PeerHttpClient.OutboundRequest.get("/version", link.self(), millis),
        response -> whenKnown.accept(EtcdVersions.readiness(response, peer.id())));
  }

  @Override
  public void hashKv(long revision, HashReply reply) {
    byte[] content = ("{\"revision\":" + revision + "}").getBytes(StandardCharsets.UTF_8);
    send(
        HttpMethod.GET,
        "/members/hashkv",
        "application/json",
        content,
        response -> replyHash(response, revision, reply));
  }

  private static void replyHash(PeerHttpClient.Response response, long revision, HashReply reply) {
    if (response == null) {
      reply.failed(EtcdError.TIMEOUT);
    } else if (response.status() == PRECONDITION_FAILED) {
      reply.failed(EtcdError.CLUSTER_ID_MISMATCH);
    } else if (!response.isOk()) {
      reply.failed(
          response.text().contains("compacted") ? EtcdError.COMPACTED : EtcdError.FUTURE_REV);
    } else {
      HashKv hash;
      try {
        JsonObject json = JsonParser.parseString(response.text()).getAsJsonObject();
        long current = json.getAsJsonObject("header").get("revision").getAsLong();
        hash =
            new HashKv(
                (int) json.get("hash").getAsLong(),
                json.get("compact_revision").getAsLong(),
                revision == 0 ? current : revision,
                current);
      } catch (JsonParseException | IllegalStateException | NullPointerException e) {
        reply.failed(EtcdError.CORRUPT);
        return;
      }
      reply.hash(hash);
    }
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    byte[] content = LeaseKeepAliveRequest.newBuilder().setID(leaseId).build().toByteArray();
    send(HttpMethod.POST, "/leases", PROTOBUF, content, response -> replyRenewed(response, reply));
  }

  private static void replyRenewed(PeerHttpClient.Response response, LeaseReply reply) {
    if (response != null && response.status() == NOT_FOUND) {
      reply.lease(0, 0, 0, List.of());
    } else if (response == null || !response.isOk()) {
      reply.failed(EtcdError.NO_LEADER);
    } else {
      try {
        LeaseKeepAliveResponse renewed = LeaseKeepAliveResponse.parseFrom(response.content());
        long revision = renewed.getHeader().getRevision();
        reply.lease(revision, renewed.getTTL(), renewed.getTTL(), List.of());
      } catch (InvalidProtocolBufferException e) {
        reply.failed(EtcdError.NO_LEADER);
      }
    }
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    byte[] content =
        LeaseInternalRequest.newBuilder()
            .setLeaseTimeToLiveRequest(
                LeaseTimeToLiveRequest.newBuilder().setID(leaseId).setKeys(withKeys))
            .build()
            .toByteArray();
    send(
        HttpMethod.POST,
        "/leases/internal",
        PROTOBUF,
        content,
        response -> replyTimeToLive(response, reply));
  }

  private static void replyTimeToLive(PeerHttpClient.Response response, LeaseReply reply) {
    if (response != null && response.status() == NOT_FOUND) {
      reply.lease(0, -1, 0, List.of());
    } else if (response == null || !response.isOk()) {
      reply.failed(EtcdError.NO_LEADER);
    } else {
      try {
        LeaseTimeToLiveResponse lease =
            LeaseInternalResponse.parseFrom(response.content()).getLeaseTimeToLiveResponse();
        reply.lease(
            lease.getHeader().getRevision(),
            lease.getTTL(),
            lease.getGrantedTTL(),
            lease.getKeysList().stream().map(ByteString::toByteArray).toList());
      } catch (InvalidProtocolBufferException e) {
        reply.failed(EtcdError.NO_LEADER);
      }
    }
  }

  @Override
  public void promote(long learnerId, CommandReply reply) {
    promote(learnerId, "", reply);
  }

  /**
   * @param token required by etcd since 3.5 if authentication is enabled. Older releases do not
   *     support it here, and reject requests that are not sent to the leader
   */
  @Override
  public void promote(long learnerId, String token, CommandReply reply) {
    String path = "/members/promote/" + Long.toUnsignedString(learnerId);
    send(
        new PeerHttpClient.OutboundRequest(
            HttpMethod.POST, path, link.self(), 0, "", new byte[0], timeoutMillis, token),
        response -> reply.done(promoted(learnerId, response)));
  }

  private CommandOutcome promoted(long learnerId, PeerHttpClient.Response response) {
    if (response == null) {
      return new CommandOutcome.Failed(EtcdError.TIMEOUT);
    } else if (response.isOk()) {
      return new CommandOutcome.MembersChanged(learnerId, MemberJson.parsePage(response.text()));
    } else if (response.status() == NOT_FOUND) {
      return new CommandOutcome.Failed(EtcdError.MEMBER_NOT_FOUND);
    } else if (response.status() == PRECONDITION_FAILED) {
      return new CommandOutcome.Failed(
          response.text().contains("in sync")
              ? EtcdError.LEARNER_NOT_READY
              : EtcdError.MEMBER_NOT_LEARNER);
    }
    for (EtcdError error : EtcdError.values()) {
      if (response.text().strip().equals(error.text())) {
        return new CommandOutcome.Failed(error);
      }
    }
    LOG.warn(
        "leader failed to promote member",
        "status",
        response.status(),
        "response",
        response.text());
    return new CommandOutcome.Failed(EtcdError.NO_LEADER);
  }
}
