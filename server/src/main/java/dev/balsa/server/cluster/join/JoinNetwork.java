package dev.balsa.server.cluster.join;

import java.util.List;
import java.util.function.Consumer;

/**
 * DNS and the calls to other members. No method blocks. Callbacks may come on any thread, late, or
 * never.
 */
public interface JoinNetwork {

  /**
   * The join list at one moment.
   *
   * @param urls the peer URL of each address
   * @param unresolved the names without an address
   */
  record Resolution(List<String> urls, List<String> unresolved) {
    public Resolution {
      urls = List.copyOf(urls);
      unresolved = List.copyOf(unresolved);
    }
  }

  /** Whether the join list is one DNS name, which may get more addresses. */
  default boolean mayGrow() {
    return true;
  }

  /** Resolves the join list anew. */
  void resolve(Consumer<Resolution> whenDone);

  /**
   * Calls {@link Joiner#handle} of the member at a peer URL.
   *
   * @param onFailure gets the reason, for the operator
   */
  void call(
      String url,
      byte[] request,
      long timeoutMillis,
      Consumer<byte[]> onReply,
      Consumer<String> onFailure);
}
