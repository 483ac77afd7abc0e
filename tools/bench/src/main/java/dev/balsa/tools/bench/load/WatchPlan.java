package dev.balsa.tools.bench.load;

/**
 * Describes the watchers.
 *
 * @param streams number of streams that they share; a connection carries several
 * @param singleKey whether every watcher watches its own key instead of the whole prefix
 * @param window limit of puts ahead of the slowest watcher if there is no rate
 * @param since the start revision, which must be after every put of the prefix; 0: the current one
 */
public record WatchPlan(long watchers, int streams, boolean singleKey, int window, long since) {

  /** Watchers that start at the current revision. */
  public WatchPlan(long watchers, int streams, boolean singleKey, int window) {
    this(watchers, streams, singleKey, window, 0);
  }
}
