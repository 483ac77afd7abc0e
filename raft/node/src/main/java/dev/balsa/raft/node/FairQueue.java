package dev.balsa.raft.node;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Queues proposals by connection, so that one with a long queue delays only itself. Uses deficit
 * round robin by cost; connections with few requests go before those with a backlog, as in FQ-CoDel
 * (RFC 8290). The connections of one client share its turn, so that it gains nothing by opening
 * more. The proposals of one connection stay in order. Node agent only.
 *
 * <p>It also detects contention: whether a client that uses far less than its share has asked
 * recently. Only then are small batches worth their cost, see {@link ProposalPacer}.
 */
final class FairQueue {

  /**
   * Fixed cost of a command, in bytes: writing and applying it takes as long as 2 KiB more data.
   */
  private static final long COST_OF_COMMAND = 2 << 10;

  /** The cost that a client may use in one round. */
  private static final long QUANTUM = 16 << 10;

  /** The minimum for each of its connections, because a round takes time, too. */
  private static final long MIN_QUANTUM = 512;

  /** After this much work the recorded use of all clients is halved: 50 ms of a busy member. */
  private static final long HALF_LIFE = 8 << 20;

  /** A client is light if it uses less than this part of an equal share. */
  private static final int LIGHT_PART = 4;

  /**
   * How long clients count as competing after a light one has asked, as work: half a second of a
   * busy member.
   */
  private static final long MEMORY = 64 << 20;

  /** A client's connections: all of them, and those that are queued. */
  private static final class Client {
    int connections;
    int queued;
  }

  /** One connection's proposals and its recent use. */
  private static final class Flow {
    final Client client;
    final ArrayDeque<Proposal> waiting = new ArrayDeque<>();
    long deficit;
    long used;

    /** Whether it is in one of the two queues. */
    boolean isQueued;

    Flow(Client client) {
      this.client = client;
    }

    long quantum() {
      return Math.max(MIN_QUANTUM, QUANTUM / client.queued);
    }
  }

  private final Map<RequestSource, Flow> flows = new LinkedHashMap<>();

  private final Map<Object, Client> clients = new LinkedHashMap<>();

  /**
   * Light clients that had nothing queued: served first, once. All of them together use only a part
   * of the member's capacity, so that the others make progress.
   */
  private final ArrayDeque<Flow> first = new ArrayDeque<>();

  /** All other clients, in round-robin order. */
  private final ArrayDeque<Flow> inTurn = new ArrayDeque<>();

  private long waitingCost;
  private long usedByAll;
  private long work;
  private long nextDecay = HALF_LIFE;
  private long competingUntil;

  /** The cost of writing and applying a proposal, in bytes. */
  static long costOf(Proposal proposal) {
    return COST_OF_COMMAND + proposal.data().length;
  }

  private Flow flowOf(RequestSource source) {
    Flow flow = flows.get(source);
    if (flow == null) {
      flow = new Flow(clients.computeIfAbsent(source.client(), unused -> new Client()));
      flow.client.connections++;
      flows.put(source, flow);
    }
    return flow;
  }

  /** Records a proposal that went past the queue into the log. */
  void passed(RequestSource source, long bytes) {
    use(flowOf(source), COST_OF_COMMAND + bytes);
  }

  /**
   * Adds a proposal.
   *
   * @param mustWait whether it has to wait even if the queue is empty
   */
  void add(RequestSource source, Proposal proposal, boolean mustWait) {
    Flow flow = flowOf(source);
    if (!flow.isQueued) {
      flow.isQueued = true;
      flow.client.queued++;
      flow.deficit = flow.quantum();
      long share = (usedByAll + waitingCost) / flows.size();
      // If many clients each send a request now and then, none of them is light.
      boolean light = share > QUANTUM && flow.used < share / LIGHT_PART;
      (light ? first : inTurn).add(flow);
      if (light && (mustWait || waitingCost > QUANTUM)) {
        competingUntil = work + MEMORY;
      }
    }
    flow.waiting.add(proposal);
    waitingCost += costOf(proposal);
  }

  /** The next proposal; null if there is none. */
  Proposal poll() {
    Proposal light = poll(first);
    return light != null ? light : poll(inTurn);
  }

  private Proposal poll(ArrayDeque<Flow> round) {
    for (Flow flow = round.peek(); flow != null; flow = round.peek()) {
      if (flow.waiting.isEmpty()) {
        round.poll();
        flow.isQueued = false;
        flow.client.queued--;
      } else if (flow.deficit <= 0) {
        flow.deficit += flow.quantum();
        inTurn.add(round.poll());
      } else {
        return take(flow);
      }
    }
    return null;
  }

  /** Removes all proposals that meet a condition. */
  void removeIf(Predicate<Proposal> condition) {
    for (Flow flow : flows.values()) {
      flow.waiting.removeIf(condition);
    }
    waitingCost =
        flows.values().stream()
            .flatMap(flow -> flow.waiting.stream())
            .mapToLong(FairQueue::costOf)
            .sum();
  }

  private Proposal take(Flow flow) {
    Proposal next = flow.waiting.poll();
    long cost = costOf(next);
    flow.deficit -= cost;
    waitingCost -= cost;
    use(flow, cost);
    return next;
  }

  private void use(Flow flow, long cost) {
    flow.used += cost;
    usedByAll += cost;
    work += cost;
    if (work >= nextDecay) {
      decay();
    }
  }

  /** Halves the recorded use, and drops idle clients that have used next to nothing. */
  private void decay() {
    nextDecay = work + HALF_LIFE;
    for (Iterator<Flow> each = flows.values().iterator(); each.hasNext(); ) {
      Flow flow = each.next();
      if (flow.used < QUANTUM && !flow.isQueued) {
        each.remove();
        flow.client.connections--;
      }
    }
    clients.values().removeIf(client -> client.connections == 0);
    usedByAll = 0;
    for (Flow flow : flows.values()) {
      flow.used /= 2;
      usedByAll += flow.used;
    }
  }

  /** Whether a client that uses far less than its share has met a queue recently. */
  boolean isContended() {
    return work < competingUntil;
  }
}
