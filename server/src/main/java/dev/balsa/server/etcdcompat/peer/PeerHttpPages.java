package dev.balsa.server.etcdcompat.peer;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.command.LeaseInternalRequest;
import dev.balsa.server.state.command.LeaseInternalResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Serves the HTTP requests of etcd members that are not part of consensus. Each request is answered
 * once, on any thread.
 */
record PeerHttpPages(EtcdLink link, Consumer<Page> reply) {

  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final String PROTOBUF = "application/protobuf";
  private static final String PROMOTE = "/members/promote/";

  /** Maximum size of a request that is not part of consensus, as in etcd. */
  static final int MAX_BODY_BYTES = 64 << 10;

  /**
   * Delay before an error response that etcd does not treat as final: etcd retries at once, as long
   * as its client waits.
   */
  private static final long RETRY_DELAY_MILLIS = 500;

  /**
   * A response.
   *
   * @param allow the method that the path supports if the request used another one; else empty
   */
  record Page(HttpResponseStatus status, String type, byte[] content, String allow) {

    private static Page json(String text) {
      return new Page(HttpResponseStatus.OK, JSON, text.getBytes(StandardCharsets.UTF_8), "");
    }

    private static Page text(String text) {
      return new Page(HttpResponseStatus.OK, TEXT, text.getBytes(StandardCharsets.UTF_8), "");
    }

    static Page error(HttpResponseStatus status, String text) {
      return new Page(status, TEXT, (text + "\n").getBytes(StandardCharsets.UTF_8), "");
    }

    static Page notAllowed(HttpMethod allowed) {
      byte[] text = "Method Not Allowed\n".getBytes(StandardCharsets.UTF_8);
      return new Page(HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, text, allowed.name());
    }
  }

  void serve(HttpMethod method, String path, byte[] body) {
    PeerHost host = link.host();
    boolean isGet = method.equals(HttpMethod.GET);
    boolean isChange =
        path.equals("/leases") || path.equals("/leases/internal") || path.startsWith(PROMOTE);
    if (isChange && !method.equals(HttpMethod.POST)) {
      reply.accept(Page.notAllowed(HttpMethod.POST));
      return;
    }
    switch (path) {
      case "/members" -> serveGet(isGet, MemberJson.page(host.cluster().members()));
      case "/version" -> serveGet(isGet, versions(host).write(host.memberId()));
      case "/downgrade/enabled" ->
          serveGet(isGet, Boolean.toString(host.cluster().downgrade().enabled()));
      case "/raft/probing" ->
          reply.accept(
              Page.text(
                  "{\"OK\":true,\"Now\":\""
                      + Instant.ofEpochMilli(link.environment().clock().wallMillis())
                      + "\"}"));
      case "/members/hashkv" -> {
        if (isGet) {
          hash(host, body);
        } else {
          reply.accept(Page.notAllowed(HttpMethod.GET));
        }
      }
      case "/leases" -> renew(host, body);
      case "/leases/internal" -> timeToLive(host, body);
      default -> {
        if (path.startsWith(PROMOTE)) {
          promote(host, path.substring(PROMOTE.length()));
        } else {
          reply.accept(Page.error(HttpResponseStatus.NOT_FOUND, "404 page not found"));
        }
      }
    }
  }

  private void serveGet(boolean isGet, String json) {
    reply.accept(isGet ? Page.json(json) : Page.notAllowed(HttpMethod.GET));
  }

  private EtcdVersions versions(PeerHost host) {
    String cluster = host.cluster().version();
    return new EtcdVersions(
        host.version(), cluster == null ? "not_decided" : cluster, host.etcdMode().release());
  }

  private void hash(PeerHost host, byte[] body) {
    long revision;
    try {
      JsonElement request = JsonParser.parseString(new String(body, StandardCharsets.UTF_8));
      JsonElement at = request.getAsJsonObject().get("revision");
      revision = at == null ? 0 : at.getAsLong();
    } catch (JsonParseException
        | IllegalStateException
        | NumberFormatException
        | UnsupportedOperationException e) {
      reply.accept(Page.error(HttpResponseStatus.BAD_REQUEST, "error unmarshalling request"));
      return;
    }
    host.hashKv(
        revision,
        HashReply.of(
            hash -> reply.accept(Page.json(json(hash))),
            error -> reply.accept(Page.error(HttpResponseStatus.BAD_REQUEST, error.reason()))));
  }

  private static String json(HashKv hash) {
    JsonObject header = new JsonObject();
    header.addProperty("revision", hash.currentRevision());
    JsonObject json = new JsonObject();
    json.add("header", header);
    json.addProperty("hash", Integer.toUnsignedLong(hash.hash()));
    json.addProperty("compact_revision", hash.compactRevision());
    json.addProperty("hash_revision", hash.hashRevision());
    return json.toString();
  }

  /** Handles the result of a lease request that was sent to this member as the leader. */
  private abstract class LeaseHandler implements LeaseReply {
    @Override
    public void failed(EtcdError error) {
      reply.accept(Page.error(HttpResponseStatus.REQUEST_TIMEOUT, error.text()));
    }

    void notFound() {
      reply.accept(Page.error(HttpResponseStatus.NOT_FOUND, "lease not found"));
    }

    void found(Message response) {
      reply.accept(new Page(HttpResponseStatus.OK, PROTOBUF, response.toByteArray(), ""));
    }
  }

  private void renew(PeerHost host, byte[] body) {
    long id;
    try {
      id = LeaseKeepAliveRequest.parseFrom(body).getID();
    } catch (InvalidProtocolBufferException e) {
      reply.accept(Page.error(HttpResponseStatus.BAD_REQUEST, "error unmarshalling request"));
      return;
    }
    host.keepAlive(
        id,
        new LeaseHandler() {
          @Override
          public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
            if (ttl <= 0) {
              notFound();
            } else {
              found(LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttl).build());
            }
          }
        });
  }

  private void timeToLive(PeerHost host, byte[] body) {
    LeaseTimeToLiveRequest request;
    try {
      request = LeaseInternalRequest.parseFrom(body).getLeaseTimeToLiveRequest();
    } catch (InvalidProtocolBufferException e) {
      reply.accept(Page.error(HttpResponseStatus.BAD_REQUEST, "error unmarshalling request"));
      return;
    }
    host.timeToLive(
        request.getID(),
        request.getKeys(),
        new LeaseHandler() {
          @Override
          public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
            if (ttl < 0) {
              notFound();
              return;
            }
            LeaseTimeToLiveResponse.Builder lease =
                LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                    .setID(request.getID())
                    .setTTL(ttl)
                    .setGrantedTTL(granted);
            keys.forEach(key -> lease.addKeys(ByteString.copyFrom(key)));
            found(LeaseInternalResponse.newBuilder().setLeaseTimeToLiveResponse(lease).build());
          }
        });
  }

  private void promote(PeerHost host, String id) {
    long learner;
    try {
      learner = Long.parseUnsignedLong(id);
    } catch (NumberFormatException e) {
      reply.accept(
          Page.error(HttpResponseStatus.NOT_FOUND, "member " + id + " not found in cluster"));
      return;
    }
    host.promote(
        learner,
        outcome -> {
          Page response = promoted(outcome);
          if (response.status().code() < HttpResponseStatus.INTERNAL_SERVER_ERROR.code()) {
            reply.accept(response);
          } else {
            link.later(() -> reply.accept(response), RETRY_DELAY_MILLIS);
          }
        });
  }

  private static Page promoted(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.MembersChanged changed) {
      return Page.json(MemberJson.page(changed.members()));
    }
    EtcdError error =
        outcome instanceof CommandOutcome.Failed failed ? failed.error() : EtcdError.TIMEOUT;
    // etcd compares the error text; for any other text it retries until its client gives up.
    return switch (error) {
      case MEMBER_NOT_FOUND -> Page.error(HttpResponseStatus.NOT_FOUND, "membership: ID not found");
      case MEMBER_NOT_LEARNER ->
          Page.error(
              HttpResponseStatus.PRECONDITION_FAILED,
              "membership: can only promote a learner member");
      case LEARNER_NOT_READY -> Page.error(HttpResponseStatus.PRECONDITION_FAILED, error.text());
      case TIMEOUT -> Page.error(HttpResponseStatus.REQUEST_TIMEOUT, error.text());
      default -> Page.error(HttpResponseStatus.INTERNAL_SERVER_ERROR, error.text());
    };
  }
}
