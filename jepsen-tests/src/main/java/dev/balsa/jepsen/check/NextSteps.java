package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The possible next steps at a position of the search, most likely first.
 *
 * <p>Revisions guide the search: a revision that an answer claims was created by that operation,
 * and only after every operation that answered with the previous revision is in the order. So there
 * is a choice only at revisions that no answer claims. Those were created by an operation of
 * unknown outcome or by the expiry of a lease.
 *
 * <p>Steps that change no key (the expiry of a lease without keys, an unanswered grant or
 * compaction) can be placed right before the first operation that observes them. So they are
 * offered only when a candidate for the next step depends on them.
 */
final class NextSteps {

  private final SearchPosition position;
  private final Evidence evidence;
  private final Bindings bindings;
  private final Set<Long> claimed = new HashSet<>();
  private final Set<Long> granted = new HashSet<>();
  private final Set<Long> grantedAgain = new HashSet<>();
  private final Map<Long, Long> lastUse = new HashMap<>();

  NextSteps(SearchPosition position, Problem problem, Evidence evidence) {
    this.position = position;
    this.evidence = evidence;
    this.bindings = new Bindings(problem, evidence);
    for (SearchEntry entry : position.settled.all()) {
      if (entry.kind == SearchEntry.Kind.WRITE) {
        claimed.add(entry.slot);
      }
      if (entry.reply != null) {
        noteLeases(entry);
      }
    }
    for (var operation : problem.open()) {
      if (operation.request() instanceof Request.Grant grant) {
        grantedAgain.add(grant.id());
      }
    }
  }

  private void noteLeases(SearchEntry entry) {
    Set<Long> leases = new HashSet<>();
    if (entry.reply instanceof RecordedReply.Grant grant) {
      if (!granted.add(grant.id())) {
        grantedAgain.add(grant.id());
      }
    } else if (entry.request() instanceof Request.Put
        || entry.request() instanceof Request.Revoke) {
      leasesOf(entry.request(), leases);
    }
    leases.forEach(lease -> lastUse.merge(lease, entry.slot, Math::max));
  }

  List<SearchStep> choices() {
    long revision = position.model.revision();
    boolean complete = position.settled.at(revision) == 0;
    List<SearchStep> steps = new ArrayList<>();
    Demand demand = new Demand();
    for (SearchEntry entry : position.settled.window()) {
      boolean nextRevision = entry.slot == revision + 1 && complete;
      boolean thisRevision = entry.slot == revision && entry.kind == SearchEntry.Kind.OTHER;
      boolean revocation = entry.request() instanceof Request.Revoke;
      if (thisRevision || (nextRevision && (entry.kind == SearchEntry.Kind.WRITE || revocation))) {
        steps.add(SearchStep.settled(entry));
      }
      demand.of(entry);
    }
    long limit = position.settled.limit();
    if (complete && !claimed.contains(revision + 1) && position.settled.needsMoreThan(revision)) {
      writersOfNextRevision(limit, demand).forEach(candidate -> steps.add(candidate.step()));
    }
    addSilent(steps, limit, demand);
    return steps;
  }

  /** What the candidates for the next step depend on, apart from keys. */
  private static final class Demand {
    private final Set<Long> leasesPresent = new LinkedHashSet<>();
    private final Set<Long> leasesAbsent = new LinkedHashSet<>();
    private boolean compaction;

    void of(SearchEntry entry) {
      String refusal = entry.operation.refusal();
      boolean absent =
          Refusals.LEASE_NOT_FOUND.equals(refusal)
              || (refusal == null && entry.request() instanceof Request.Grant);
      leasesOf(entry.request(), absent ? leasesAbsent : leasesPresent);
      compaction |= Refusals.COMPACTED.equals(refusal);
    }
  }

  static void leasesOf(Request request, Set<Long> leases) {
    switch (request) {
      case Request.Put put when put.lease() != 0 -> leases.add(put.lease());
      case Request.Grant grant -> leases.add(grant.id());
      case Request.Revoke revoke -> leases.add(revoke.id());
      case Request.Txn txn -> {
        txn.success().forEach(inner -> leasesOf(inner, leases));
        txn.failure().forEach(inner -> leasesOf(inner, leases));
      }
      case Request.Put _,
          Request.Range _,
          Request.Delete _,
          Request.Compact _,
          Request.KeepAlive _,
          Request.TimeToLive _ -> {}
    }
  }

  /**
   * An operation or expiry that may have created a revision.
   *
   * @param sinceNanos how long it has been possible: the shorter, the more likely
   */
  private record Candidate(SearchStep step, long sinceNanos) {}

  private List<Candidate> writersOfNextRevision(long limit, Demand demand) {
    long revision = position.model.revision() + 1;
    List<Candidate> candidates = new ArrayList<>();
    Set<Request> tried = new HashSet<>();
    for (int i = 0; i < position.openCount(); i++) {
      SearchEntry entry = position.open(i);
      if (entry != null && entry.invoked() <= limit) {
        leasesOf(entry.request(), demand.leasesPresent);
        if (bindings.allow(i, revision)
            && ReplyFacts.mayWrite(entry.request())
            && tried.add(entry.request())) {
          tryStep(SearchStep.open(entry, i), limit - entry.invoked(), candidates);
        }
      }
    }
    for (long lease : List.copyOf(position.model.leases())) {
      if (!position.model.keysOf(lease).isEmpty()
          && mayEnd(lease, revision)
          && evidence.mayExpire(lease, revision)) {
        tryStep(SearchStep.expiry(lease), evidence.overFor(lease, limit), candidates);
      }
    }
    candidates.sort(Comparator.comparingLong(Candidate::sinceNanos));
    return candidates;
  }

  /**
   * When all settled operations are in the order: the step that created the next revision,
   * according to the known facts; null if there are no facts, or no step fits.
   */
  SearchStep nextObservedStep() {
    List<Candidate> candidates =
        evidence.at(position.model.revision() + 1).isEmpty()
            ? List.of()
            : writersOfNextRevision(Long.MAX_VALUE, new Demand());
    return candidates.isEmpty() ? null : candidates.get(0).step();
  }

  private void tryStep(SearchStep step, long sinceNanos, List<Candidate> candidates) {
    SearchPosition.Mark mark = position.mark();
    long before = position.model.revision();
    if (position.take(step)) {
      Model model = position.model;
      if (model.revision() > before && evidence.allows(model, position.changed())) {
        candidates.add(new Candidate(step, sinceNanos));
      }
      position.backTo(mark);
    }
  }

  private void addSilent(List<SearchStep> steps, long limit, Demand demand) {
    Model model = position.model;
    boolean nameless = false;
    for (int i = 0; i < position.openCount(); i++) {
      SearchEntry entry = position.open(i);
      if (entry == null || entry.invoked() > limit) {
        continue;
      }
      boolean wanted =
          switch (entry.request()) {
            case Request.Compact _ -> demand.compaction;
            case Request.Revoke(long id) -> endsSilently(id, demand);
            case Request.Grant(long id, _) when id == 0 -> {
              if (!nameless) {
                addGrants(steps, entry, i, demand);
              }
              nameless = true;
              yield false;
            }
            case Request.Grant(long id, _) ->
                demand.leasesPresent.contains(id) && !model.hasLease(id);
            case Request.Range _,
                Request.Put _,
                Request.Delete _,
                Request.Txn _,
                Request.KeepAlive _,
                Request.TimeToLive _ ->
                false;
          };
      if (wanted) {
        steps.add(SearchStep.open(entry, i));
      }
    }
    for (long lease : demand.leasesAbsent) {
      if (endsSilently(lease, demand)) {
        steps.add(SearchStep.expiry(lease));
      }
    }
  }

  private boolean endsSilently(long lease, Demand demand) {
    Model model = position.model;
    return demand.leasesAbsent.contains(lease)
        && model.hasLease(lease)
        && model.keysOf(lease).isEmpty()
        && mayEnd(lease, model.revision());
  }

  /**
   * Whether the lease may expire at this revision: no later answer needs it, or its ID was granted
   * again.
   */
  private boolean mayEnd(long lease, long revision) {
    return grantedAgain.contains(lease) || lastUse.getOrDefault(lease, 0L) <= revision;
  }

  /** The server chose the ID: it may be any that appears in the history and does not exist now. */
  private void addGrants(List<SearchStep> steps, SearchEntry entry, int number, Demand demand) {
    for (long lease : demand.leasesPresent) {
      if (lease != 0 && !position.model.hasLease(lease)) {
        steps.add(SearchStep.openGrant(entry, number, lease));
      }
    }
  }
}
