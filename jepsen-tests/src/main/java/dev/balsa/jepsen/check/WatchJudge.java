package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.ByteText;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.RecordedEvent;
import dev.balsa.jepsen.history.RecordedMessage;
import dev.balsa.jepsen.history.WatchStart;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Follows a watch message by message and describes the first violation.
 *
 * <p>Its only state is a revision, {@code next}: everything before it has been reported, or did not
 * have to be.
 */
final class WatchJudge {

  /** A violated guarantee, and how the message violates it. */
  record Broken(String promise, String how) {}

  private static final String CONTENT = "an event tells what happened";

  private final WatchStart watch;
  private final Timeline timeline;
  private final Compactions compactions;

  /** Changes after the end of the timeline that other watches reported, by key and revision. */
  private final Map<String, RecordedEvent> deliveredToOthers;

  private boolean created;
  private boolean over;
  private boolean continues;
  private long next;
  private long lastDelivered;
  private final Set<String> deliveredAtLast = new HashSet<>();
  private final Set<String> everDelivered = new HashSet<>();

  WatchJudge(
      WatchStart watch,
      Timeline timeline,
      Compactions compactions,
      Map<String, RecordedEvent> deliveredToOthers) {
    this.watch = watch;
    this.timeline = timeline;
    this.compactions = compactions;
    this.deliveredToOthers = deliveredToOthers;
    this.next = watch.startRevision();
  }

  /** Judges a message; null if it is correct. */
  Broken judge(RecordedMessage message) {
    if (over) {
      return message.kind() == RecordedMessage.Kind.ENDED
          ? null
          : new Broken("nothing comes after the end", "the watch had already ended");
    }
    if (!created
        && (message.kind() == RecordedMessage.Kind.EVENTS
            || message.kind() == RecordedMessage.Kind.PROGRESS)) {
      return new Broken("created comes first", "the watch had not been created");
    }
    return switch (message.kind()) {
      case CREATED -> create(message);
      case EVENTS -> events(message);
      case PROGRESS -> progress(message);
      case CANCELED -> cancel(message);
      case ENDED -> {
        over = true;
        yield null;
      }
    };
  }

  private Broken create(RecordedMessage message) {
    if (created) {
      return new Broken("created comes once", "the watch had already been created");
    }
    created = true;
    if (watch.startRevision() == 0) {
      next = message.revision() + 1;
    }
    return null;
  }

  private Broken events(RecordedMessage message) {
    for (RecordedEvent event : message.events()) {
      Broken broken = place(event, message);
      broken = broken == null ? content(event, message) : broken;
      if (broken != null) {
        return broken;
      }
      deliveredAtLast.add(event.kv().key());
    }
    continues = message.fragment();
    if (continues && !watch.fragment()) {
      return new Broken(
          "atomic", "a message was split, though the watch did not ask for fragments");
    }
    return continues ? null : finishRevision();
  }

  /** Ordered, unique, atomic, reliable: whether this event may be next. */
  private Broken place(RecordedEvent event, RecordedMessage message) {
    long revision = event.revision();
    if (revision > message.revision()) {
      return new Broken(
          "the header is not behind the events",
          "an event of revision " + revision + " under a header of " + message.revision());
    }
    if (revision < next) {
      boolean again = deliveredAtLast.contains(event.kv().key()) && revision == lastDelivered;
      if (revision < watch.startRevision()) {
        return new Broken(
            "nothing before the start", "the watch started at " + watch.startRevision());
      }
      if (revision == lastDelivered && !again) {
        return new Broken("atomic", "revision " + revision + " came in two messages");
      }
      return wasDelivered(event)
          ? new Broken("unique", "the event of revision " + revision + " was already delivered")
          : new Broken("ordered", "revision " + revision + " comes after " + (next - 1));
    }
    if (revision > lastDelivered) {
      Broken skipped = finishRevision();
      skipped = skipped == null ? missing(next, revision - 1) : skipped;
      if (skipped != null) {
        return skipped;
      }
      next = revision;
      lastDelivered = revision;
      deliveredAtLast.clear();
    } else if (deliveredAtLast.contains(event.kv().key())) {
      return new Broken("unique", "the same key appears twice at revision " + revision);
    }
    return null;
  }

  private boolean wasDelivered(RecordedEvent event) {
    return everDelivered.contains(event.revision() + " " + event.kv().key());
  }

  /** Checks that the last reported revision is complete. */
  private Broken finishRevision() {
    if (deliveredAtLast.isEmpty() || lastDelivered < next) {
      return null;
    }
    for (KeyVersion kv :
        timeline.changes(lastDelivered, lastDelivered).getOrDefault(lastDelivered, List.of())) {
      if (concerns(kv) && !deliveredAtLast.contains(kv.key())) {
        return new Broken("atomic", "an event of revision " + lastDelivered + " is missing: " + kv);
      }
    }
    deliveredAtLast.forEach(key -> everDelivered.add(lastDelivered + " " + key));
    next = lastDelivered + 1;
    return null;
  }

  private Broken missing(long from, long to) {
    for (List<KeyVersion> changes : timeline.changes(from, to).values()) {
      for (KeyVersion kv : changes) {
        if (concerns(kv)) {
          return new Broken("reliable", "revision " + kv.modRevision() + " was skipped: " + kv);
        }
      }
    }
    return null;
  }

  private boolean concerns(KeyVersion kv) {
    return ByteText.covers(watch.key(), watch.end(), kv.key())
        && !(kv.version() == 0 ? watch.noDelete() : watch.noPut());
  }

  private Broken content(RecordedEvent event, RecordedMessage message) {
    KeyVersion kv = event.kv();
    if (!ByteText.covers(watch.key(), watch.end(), kv.key())) {
      return new Broken("only what was asked for", "the key is not in the interval");
    }
    if (event.delete() ? watch.noDelete() : watch.noPut()) {
      return new Broken("filters", "the watch filters out such events");
    }
    if (event.revision() > timeline.lastRevision()) {
      RecordedEvent other = deliveredToOthers.putIfAbsent(event.revision() + " " + kv.key(), event);
      boolean same = other == null || (other.delete() == event.delete() && other.kv().equals(kv));
      return same ? null : new Broken(CONTENT, "another watch received " + other.kv());
    }
    KeyVersion truth = timeline.newest(kv.key(), event.revision());
    boolean right =
        truth != null
            && truth.modRevision() == event.revision()
            && (event.delete() ? truth.version() == 0 : truth.equals(kv));
    if (!right && event.revision() > timeline.firstRevision) {
      return new Broken(CONTENT, "the actual change is " + Objects.toString(truth, "nothing"));
    }
    return previous(event, message);
  }

  private Broken previous(RecordedEvent event, RecordedMessage message) {
    long before = event.revision() - 1;
    KeyVersion expected = watch.prevKv() ? timeline.at(event.kv().key(), before) : null;
    boolean same =
        event.prev() == null
            ? expected == null || compactions.mayHide(before, message.time())
            : event.prev().equals(expected);
    return same || event.revision() <= timeline.firstRevision
        ? null
        : new Broken(
            "prev_kv is the version before", "that is " + Objects.toString(expected, "nothing"));
  }

  private Broken progress(RecordedMessage message) {
    if (message.revision() < Math.max(lastDelivered, watch.startRevision() - 1)) {
      return new Broken(
          "bookmarkable",
          "progress "
              + message.revision()
              + " is behind the delivered events or the start revision");
    }
    Broken overtaken = missing(next, message.revision());
    if (overtaken != null) {
      return new Broken("bookmarkable", "progress overtakes events: " + overtaken.how());
    }
    next = Math.max(next, message.revision() + 1);
    return null;
  }

  private Broken cancel(RecordedMessage message) {
    over = true;
    long compacted = message.compactRevision();
    if (compacted <= 0) {
      return null;
    }
    if (next >= compacted) {
      return new Broken(
          "canceled only if it needs what is gone",
          "it needs revisions from "
              + next
              + " on, which compaction "
              + compacted
              + " did not remove");
    }
    return compactions.mayHaveReached(compacted, message.time())
        ? null
        : new Broken(
            "canceled only if it needs what is gone", "no compaction had reached that revision");
  }

  /** At rest: whether everything up to the last revision was reported. */
  Broken atRest(long revision) {
    return over || !created ? null : missing(next, Math.min(revision, timeline.lastRevision()));
  }
}
