package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.HistoryPage;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.RevisionReader;
import dev.balsa.mvcc.View;
import java.util.function.Supplier;

/** The hub's view of the store, which always reads its latest state. */
interface WatchHistory {

  long revision();

  /** Changes below this revision cannot be read. */
  long compactRevision();

  /** As {@link View#history}. */
  HistoryPage read(
      KeyRange range, long from, long to, int maxRevisions, int maxBytes, long maxRevisionBytes);

  /** As {@link RevisionReader#open}. */
  Parts open(long revision, boolean withPrevious);

  /** As {@link RevisionReader}. */
  interface Parts {
    RevisionReader.Part events(KeyRange range, long from);

    KeyValue previous(Event event);

    void close();
  }

  /** As {@link View#previousUnlessRemoved}. */
  KeyValue previousUnlessRemoved(Event event);

  /** Returns the history of a store. */
  static WatchHistory of(Supplier<View> view) {
    return new WatchHistory() {
      @Override
      public long revision() {
        return view.get().revision();
      }

      @Override
      public long compactRevision() {
        return view.get().compactRevision();
      }

      @Override
      public HistoryPage read(
          KeyRange range,
          long from,
          long to,
          int maxRevisions,
          int maxBytes,
          long maxRevisionBytes) {
        return view.get().history(range, from, to, maxRevisions, maxBytes, maxRevisionBytes);
      }

      @Override
      public Parts open(long revision, boolean withPrevious) {
        RevisionReader reader = RevisionReader.open(view.get(), revision, withPrevious);
        return reader == null ? null : new StoredParts(reader);
      }

      @Override
      public KeyValue previousUnlessRemoved(Event event) {
        return view.get().previousUnlessRemoved(event);
      }
    };
  }

  /** A revision in a store. */
  record StoredParts(RevisionReader reader) implements Parts {
    @Override
    public RevisionReader.Part events(KeyRange range, long from) {
      return reader.events(range, from);
    }

    @Override
    public KeyValue previous(Event event) {
      return reader.previous(event);
    }

    @Override
    public void close() {
      reader.close();
    }
  }
}
