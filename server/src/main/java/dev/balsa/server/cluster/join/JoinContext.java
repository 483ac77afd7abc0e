package dev.balsa.server.cluster.join;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.server.cluster.join.JoinProto.Envelope;
import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.MemberFiles;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * What the phases of a {@link Joiner} work with.
 *
 * @param process random for each start
 */
record JoinContext(
    JoinConfig config,
    Environment environment,
    JoinNetwork network,
    JoinFile file,
    long process,
    Driver driver) {

  static final String REQUEST = "join request";

  /** A piece of work on the agent's thread. */
  @FunctionalInterface
  interface Task {
    void run() throws IOException;
  }

  /** Takes a value on the agent's thread. */
  @FunctionalInterface
  interface Handler<T> {
    void accept(T value) throws IOException;
  }

  /** The agent that runs the phases. Only {@link #post} may be called from other threads. */
  interface Driver {
    void post(Task task);

    /** Begins the next survey without the usual pause. */
    void surveySoon();

    /** The same, and abandons the survey that is under way. */
    void surveyAnew();

    /** Publishes why the member cannot start yet. */
    void waitFor(String reason);

    /** Lets the member start. */
    void start(Identity identity, Phase next);

    /** Ends the start without a member. */
    void fail(IOException cause);
  }

  /**
   * The outcome of a call.
   *
   * @param reply null if there is none
   * @param error why there is none
   */
  record Answer(String url, Reply reply, JoinSecret.Proof proof, String error) {

    static Answer failure(String url, String error) {
      return new Answer(url, null, null, error);
    }

    Report report() {
      return reply.getFrom();
    }
  }

  long now() {
    return environment.clock().nanoTime();
  }

  MemberFiles directories() {
    return new MemberFiles(environment.disk(), config.dataDir(), config.walDir());
  }

  DataMoves moves() {
    return new DataMoves(directories());
  }

  /** The part of this member's report that is the same in all phases. */
  Report.Builder report(long id) {
    Stored stored = file.content();
    Report.Builder report = Report.newBuilder().addAllRecoveries(stored.getRecoveriesList());
    if (stored.hasRestore()) {
      report.setRestore(stored.getRestore());
    }
    return report
        .setClusterName(config.clusterName())
        .setProcess(process)
        .setVoters(config.voters())
        .setSelf(
            Peer.newBuilder()
                .setId(id)
                .setName(config.name())
                .addAllUrls(config.peerUrls())
                .setZone(config.zone())
                .setMayFound(config.mayFound())
                .setEphemeral(config.ephemeral())
                .setRaisesRevision(true));
  }

  /** Whether the state of this member may depend on a message with this proof. */
  boolean trusts(JoinSecret.Proof proof) {
    return switch (proof) {
      case VALID, NOT_NEEDED -> true;
      case MISSING -> !config.isClosed() && !file.content().getRequiresProof();
      case WRONG -> false;
    };
  }

  /** Calls another member. The handler runs on the agent's thread, or never. */
  void call(String url, Request.Builder request, long timeoutMillis, Handler<Answer> handler) {
    long nonce = environment.secrets("join-nonce").nextLong();
    Consumer<Answer> deliver = answer -> driver.post(() -> handler.accept(answer));
    network.call(
        url,
        seal(REQUEST, request.setNonce(nonce).build().toByteArray()),
        timeoutMillis,
        bytes -> deliver.accept(open(url, nonce, bytes)),
        error -> deliver.accept(Answer.failure(url, error)));
  }

  byte[] sealReply(long nonce, Reply reply) {
    return seal(replyPurpose(nonce), reply.toByteArray());
  }

  private byte[] seal(String purpose, byte[] body) {
    return Envelope.newBuilder()
        .setBody(ByteString.copyFrom(body))
        .setProof(ByteString.copyFrom(config.secret().prove(purpose, body)))
        .build()
        .toByteArray();
  }

  JoinSecret.Proof check(String purpose, Envelope envelope) {
    return config
        .secret()
        .check(purpose, envelope.getBody().toByteArray(), envelope.getProof().toByteArray());
  }

  private Answer open(String url, long nonce, byte[] bytes) {
    try {
      Envelope envelope = Envelope.parseFrom(bytes);
      Reply reply = Reply.parseFrom(envelope.getBody());
      Reports.validate(reply.getFrom());
      return new Answer(url, reply, check(replyPurpose(nonce), envelope), "");
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return Answer.failure(url, "malformed reply: " + e.getMessage());
    }
  }

  private static String replyPurpose(long nonce) {
    return "join reply " + Long.toHexString(nonce);
  }
}
