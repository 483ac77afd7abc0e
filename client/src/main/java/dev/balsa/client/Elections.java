package dev.balsa.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Leader elections among clients of the cluster. They use the key layout of etcd's election recipe,
 * so etcd's clients can take part. Each campaign is a candidate of its own, also under the same
 * lease. Thread-safe.
 *
 * <pre>{@code
 * Leadership mine = client.elections().campaign("boss", lease, "10.0.0.7:8080").await();
 * client.kv().commit(Txn.when(mine.held()).then(Put.of("state", "by me"))).await();
 * Observation all = client.elections().observe("boss", leader -> show(leader));
 * mine.resign().await();
 * }</pre>
 */
public final class Elections {

  private final QueueWatches queues;

  Elections(QueueWatches queues) {
    this.queues = queues;
  }

  /**
   * Campaigns for leadership and waits until the election is won. The leadership ends with the
   * lease.
   *
   * @param proposal a value that observers see, such as the leader's address
   */
  public Reply<Leadership> campaign(String election, Lease lease, String proposal) {
    return campaign(election, lease, Bytes.of(proposal));
  }

  /**
   * Campaigns for leadership and waits until the election is won. The leadership ends with the
   * lease.
   */
  public Reply<Leadership> campaign(String election, Lease lease, Bytes proposal) {
    return ticket(election, lease, proposal)
        .acquire(WaitLimit.FOREVER, first -> new Leadership(queues.kv, first));
  }

  private void claim(String election) {
    queues.kv.claims.addRecipe("election", election, election + "/");
  }

  private QueueTicket ticket(String election, Lease lease, Bytes proposal) {
    claim(election);
    return new QueueTicket(queues, election, lease, QueuePolicy.exclusive(), proposal, false);
  }

  /**
   * Campaigns for leadership and waits for other candidates for a limited time. If the election is
   * not won by then, the result is empty and the client no longer takes part in it. If its requests
   * time out in an outage, the reply fails. To run a task whenever this client is the leader, see
   * {@link dev.balsa.client.recipes.LeaderWork}.
   */
  public Reply<Optional<Leadership>> tryCampaign(
      String election, Lease lease, String proposal, Duration timeout) {
    return ticket(election, lease, Bytes.of(proposal))
        .acquire(
            WaitLimit.of(timeout, queues.engine),
            first -> Optional.ofNullable(first).map(it -> new Leadership(queues.kv, it)));
  }

  /** Returns the leader's key, whose value is its proposal; empty if there is no leader. */
  public Reply<Optional<KeyValue>> leader(String election) {
    claim(election);
    return (Reply<Optional<KeyValue>>)
        QueueKeys.first(queues.kv, Bytes.of(election + "/")).thenApply(GetResult::first);
  }

  /**
   * Reports the current leader to an observer: now, and whenever the leader or its proposal
   * changes; empty while there is no leader. Changes in quick succession may be reported as one.
   */
  public Observation observe(String election, Consumer<Optional<KeyValue>> observer) {
    claim(election);
    return new Observation(queues.engine, this, queues.watches, election, observer).begin();
  }
}
