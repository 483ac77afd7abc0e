package dev.balsa.embedded;

/** Kills an instance that has joined a cluster, which has no {@link Faults}. */
public final class Crash {

  private Crash() {}

  /** Stops the member without a hand-over, and then its application's client. */
  public static void of(EmbeddedBalsa instance) {
    instance.member(0).lifecycle().stop(server -> server.abort(() -> {}));
    instance.client().close();
  }
}
