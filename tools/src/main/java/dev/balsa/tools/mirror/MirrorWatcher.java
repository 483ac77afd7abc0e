package dev.balsa.tools.mirror;

/** Receives a mirror's progress and decides when it stops. Called on the mirror's thread. */
public interface MirrorWatcher {

  /** Whether the mirror should stop now. */
  boolean isStopped();

  /** Receives a message for the operator. */
  void onMessage(String text);

  /** Receives the progress. Called often, so it must be cheap. */
  void progress(Progress progress);

  /**
   * The progress of a mirror.
   *
   * @param phase {@code copying} or {@code following}
   * @param changes number of keys that this run put or deleted
   * @param revision the last fully mirrored one, or that of the copy
   * @param left number of keys still to copy; 0 while following
   */
  record Progress(String phase, long changes, long revision, long left) {}
}
