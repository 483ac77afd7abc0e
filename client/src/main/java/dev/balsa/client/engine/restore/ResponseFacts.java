package dev.balsa.client.engine.restore;

import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.Event;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.StalenessBound;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.api.WatchResponse;
import java.util.List;

/**
 * What a response reveals about the cluster's history.
 *
 * @param linearizable whether the header's revision is at least that of every earlier response
 * @param latest the most recent change among the returned keys; null if there are none
 */
public record ResponseFacts(ResponseHeader header, boolean linearizable, KeyState latest) {

  /** Returns null for responses that are about neither keys nor leases. */
  public static ResponseFacts of(Object request, Object response) {
    if (response instanceof PutResponse put) {
      return new ResponseFacts(put.getHeader(), true, null);
    } else if (response instanceof RangeResponse range && request instanceof RangeRequest asked) {
      boolean linearizable = !asked.getSerializable() && StalenessBound.nanosOf(asked) <= 0;
      return new ResponseFacts(range.getHeader(), linearizable, later(null, range));
    } else if (response instanceof TxnResponse txn && request instanceof TxnRequest asked) {
      KeyState latest = null;
      for (ResponseOp each : txn.getResponsesList()) {
        latest = later(latest, each.getResponseRange());
      }
      return new ResponseFacts(txn.getHeader(), isLinearizable(asked), latest);
    } else if (response instanceof DeleteRangeResponse delete) {
      return new ResponseFacts(delete.getHeader(), true, null);
    } else if (response instanceof LeaseGrantResponse grant) {
      return new ResponseFacts(grant.getHeader(), true, null);
    } else if (response instanceof LeaseTimeToLiveResponse left) {
      return new ResponseFacts(left.getHeader(), false, null);
    }
    return null;
  }

  public static ResponseFacts of(WatchResponse response) {
    return new ResponseFacts(response.getHeader(), false, last(response.getEventsList()));
  }

  /** Nested transactions may put and delete a key in one revision, which no read can confirm. */
  private static KeyState last(List<Event> events) {
    KeyState last = events.isEmpty() ? null : KeyState.of(events.get(events.size() - 1));
    for (int i = events.size() - 2; i >= 0 && last.deleted(); i--) {
      dev.balsa.api.KeyValue earlier = events.get(i).getKv();
      if (earlier.getModRevision() != last.revision()) {
        break;
      } else if (earlier.getKey().equals(last.key())) {
        return null;
      }
    }
    return last;
  }

  private static KeyState later(KeyState known, RangeResponse range) {
    dev.balsa.api.KeyValue latest = null;
    long revision = known == null ? 0 : known.revision();
    for (dev.balsa.api.KeyValue each : range.getKvsList()) {
      if (each.getModRevision() > revision) {
        latest = each;
        revision = each.getModRevision();
      }
    }
    return latest == null ? known : KeyState.of(latest);
  }

  /** Errs towards false: it looks neither at the other branch nor into nested transactions. */
  private static boolean isLinearizable(TxnRequest txn) {
    for (RequestOp each : txn.getSuccessList()) {
      if (each.hasRequestPut()
          || each.hasRequestDeleteRange()
          || (each.hasRequestRange() && !each.getRequestRange().getSerializable())) {
        return true;
      }
    }
    return false;
  }
}
