package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.EtcdRelease;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.net.URI;
import java.util.List;

/**
 * Another member, with its streams in both directions. Used on the connections' thread only, except
 * where noted.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a task is only rejected when the link is closing
final class EtcdPeer {

  /** Maximum number of concurrent messages sent without a stream; the same as in etcd. */
  private static final int MAX_POSTS = 64;

  private static final long POST_MILLIS = 5_000;
  private static final long RETRY_MILLIS = 1_000;

  private static final long TAKEOVER_NANOS = 10_000_000_000L;
  private static final int SUSPICIOUS_TAKEOVERS = 6;
  private static final Log LOG = Log.of(EtcdPeer.class);

  private final long id;
  private final List<URI> urls;
  private final EtcdLink link;
  private final IncomingStream appendsIn = new IncomingStream(this, StreamKind.APPENDS);
  private final IncomingStream messagesIn = new IncomingStream(this, StreamKind.MESSAGES);
  private OutgoingStream appendsOut;
  private OutgoingStream messagesOut;
  private int url;
  private long listenedNanos;
  private int takeovers;
  private int posts;

  /** Written by the connections' thread only. */
  private volatile boolean connected;

  /** Whether the process that is connected is known to be Balsa. */
  private volatile boolean balsa;

  /** Written by the node agent only. */
  private volatile long connectedTicks;

  EtcdPeer(long id, List<URI> urls, EtcdLink link) {
    this.id = id;
    this.urls = List.copyOf(urls);
    this.link = link;
  }

  long id() {
    return id;
  }

  List<URI> urls() {
    return urls;
  }

  /** The URL in use. */
  URI url() {
    return urls.get(url);
  }

  void tryNextUrl() {
    url = (url + 1) % urls.size();
    updateConnected();
  }

  PeerIdentityHeaders self() {
    return link.self();
  }

  PeerDialer dialer() {
    return link.dialer();
  }

  long nanoTime() {
    return link.environment().clock().nanoTime();
  }

  void later(Runnable task, long millis) {
    link.later(task, millis);
  }

  /** Opens the incoming streams. */
  void open() {
    appendsIn.open();
    messagesIn.open();
  }

  /**
   * Starts an outgoing stream that the other member has requested; an older one of the same kind
   * ends.
   */
  void attachStream(StreamKind kind, Channel channel) {
    OutgoingStream stream = new OutgoingStream(channel, kind.frames(self().memberId(), id));
    OutgoingStream old = kind == StreamKind.APPENDS ? appendsOut : messagesOut;
    if (kind == StreamKind.APPENDS) {
      appendsOut = stream;
    } else {
      messagesOut = stream;
    }
    countTakeover(old);
    if (old != null) {
      old.close();
    }
    channel.closeFuture().addListener(closed -> link.loop().execute(this::updateConnected));
    updateConnected();
  }

  /**
   * Counts how often a new stream replaces an open one. If this happens repeatedly, two processes
   * run with the same data and end each other's streams.
   */
  private void countTakeover(OutgoingStream old) {
    long now = nanoTime();
    boolean soon = isOpen(old) && now - listenedNanos < TAKEOVER_NANOS;
    listenedNanos = now;
    takeovers = soon ? takeovers + 1 : 0;
    if (takeovers == SUSPICIOUS_TAKEOVERS) {
      LOG.warn(
          "peer keeps reopening the same stream; two processes may be running with its data",
          "remote-peer-id",
          Long.toHexString(id));
    }
  }

  private static boolean isOpen(OutgoingStream stream) {
    return stream != null && stream.isOpen();
  }

  /**
   * Updates whether messages can be exchanged in both directions. One stream is enough for that:
   * the member that opened it can send single messages in the other direction, and need not be
   * reachable itself.
   */
  void updateConnected() {
    boolean before = connected;
    connected = messagesIn.isReceiving() || isOpen(messagesOut);
    if (connected && !before) {
      balsa = false;
      requestVersion();
    }
  }

  private void requestVersion() {
    link.calls()
        .send(
            url(),
            PeerHttpClient.OutboundRequest.get("/version", self(), POST_MILLIS),
            response -> {
              if (response != null) {
                balsa = response.isOk() && EtcdVersions.isOfBalsa(response.text());
                compareRules(response.isOk() ? EtcdVersions.read(response.text()) : null);
              } else if (connected) {
                later(this::requestVersion, RETRY_MILLIS);
              }
            });
  }

  /**
   * Logs if the member applies transactions by other rules. That can happen if this member took
   * over an etcd's data while no other one could say which patch release the cluster ran.
   */
  private void compareRules(EtcdVersions versions) {
    String own = link.host().etcdMode().release();
    if (versions != null
        && !own.isEmpty()
        && !EtcdRelease.of(versions.rules()).equals(EtcdRelease.of(own))) {
      LOG.error(
          "a member checks the permissions of transactions by the rules of another etcd release, so"
              + " the members' data may differ: run the same patch release on every etcd; a Balsa"
              + " member learns its rules again when it is removed and added",
          "remote-peer-id",
          Long.toHexString(id),
          "remote-rules-of",
          versions.rules(),
          "local-rules-of",
          own);
    }
  }

  /** Whether an etcd may be connected; any thread. */
  boolean mayBeEtcd() {
    return connected && !balsa;
  }

  /** Whether there is a connection; any thread. */
  boolean isConnected() {
    return connected;
  }

  /** Ticks since the connection was established; any thread. */
  long connectedTicks() {
    return connectedTicks;
  }

  /** Called by the node agent on each tick. */
  void tick() {
    connectedTicks = connected ? connectedTicks + 1 : 0;
  }

  /** Sends a message. It may be lost, which Raft tolerates. */
  void send(Message message) {
    boolean hasEntries =
        message.type() == MessageType.APPEND || message.type() == MessageType.COMMIT;
    if (hasEntries && isOpen(appendsOut)) {
      sent(appendsOut.send(message), message);
    } else if (isOpen(messagesOut)) {
      sent(messagesOut.send(message), message);
    } else {
      post(message);
    }
  }

  private void sent(boolean accepted, Message message) {
    if (!accepted) {
      lost(message, false);
    }
  }

  private void lost(Message message, boolean mayHaveArrived) {
    PeerHost host = link.host();
    if (message.type() == MessageType.PROPOSE && !mayHaveArrived) {
      host.undelivered(message);
    }
    host.unreachable(id);
  }

  /** Sends a message in a request of its own, while no stream is open. */
  private void post(Message message) {
    if (posts >= MAX_POSTS) {
      lost(message, false);
      return;
    }
    posts++;
    PeerHttpClient.OutboundRequest request =
        new PeerHttpClient.OutboundRequest(
            HttpMethod.POST,
            "/raft",
            self(),
            0,
            "application/protobuf",
            RaftMessageCodec.write(message),
            POST_MILLIS,
            "");
    link.calls()
        .send(
            url(),
            request,
            new PeerHttpClient.ResponseHandler() {
              @Override
              public void onResponse(PeerHttpClient.Response response) {
                posts--;
                if (response.status() != HttpResponseStatus.NO_CONTENT.code()) {
                  link.host().unreachable(id);
                }
              }

              @Override
              public void failed(Throwable cause, boolean mayHaveArrived) {
                posts--;
                lost(message, mayHaveArrived);
              }
            });
  }

  /** Handles a message from this member. */
  void receive(Message message) {
    boolean unused = link.host().receive(message); // dropped if the queue is full
  }

  /** Reports that the member's process has probably ended. */
  void gone() {
    link.host().gone(id);
  }

  /** Handles a rejected request for a stream. */
  void refused(HttpResponse response) {
    String cluster = response.headers().get(PeerIdentityHeaders.CLUSTER);
    if (response.status().equals(HttpResponseStatus.GONE)) {
      link.host().reportedRemoved(id);
    } else if (response.status().equals(HttpResponseStatus.UPGRADE_REQUIRED)
        && Long.toHexString(self().clusterId()).equals(cluster)) {
      link.upgradeRequired();
    }
  }

  void close() {
    appendsIn.close();
    messagesIn.close();
    if (appendsOut != null) {
      appendsOut.close();
    }
    if (messagesOut != null) {
      messagesOut.close();
    }
    connected = false;
  }
}
