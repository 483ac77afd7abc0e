package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;

/** One stage in the life of a {@link Joiner}. Called on its agent's thread. */
interface Phase {

  /** What this member says about itself now. */
  Report report();

  /** The pause between two surveys; {@link Long#MAX_VALUE} for no surveys. */
  default long pauseNanos() {
    return Long.MAX_VALUE;
  }

  /** Peer URLs to ask besides those of the join list. */
  default Set<String> otherUrls() {
    return Set.of();
  }

  /** Whether to wait long for every address, because a slow member must not pass for dead. */
  default boolean isPatient() {
    return false;
  }

  /** Whether a survey lasts until each call has ended, however long that takes. */
  default boolean awaitsEveryCall() {
    return false;
  }

  /** Acts on a survey that began in this phase. */
  default void onSurvey(Survey.Result result) throws IOException {}

  /** Called a few times per second. */
  default void tick() throws IOException {}

  /**
   * Answers another member of this cluster's name.
   *
   * @param reply gets the verdict, once, on the agent's thread
   */
  default void onRequest(Request request, JoinSecret.Proof proof, Consumer<Reply.Builder> reply) {
    reply.accept(Reply.newBuilder());
  }
}
