package dev.balsa.client.engine.call;

/** A list that links its entries themselves, so that no change needs memory or a search. */
final class EntryList {

  private Entry first;
  private Entry last;
  private int size;

  /** Null if the list is empty. */
  Entry first() {
    return first;
  }

  int size() {
    return size;
  }

  /**
   * Inserts an entry, and removes it from the list in which it was.
   *
   * @param successor null for the end
   */
  void insertBefore(Entry successor, Entry entry) {
    unlink(entry);
    size++;
    entry.list = this;
    entry.next = successor;
    entry.previous = successor == null ? last : successor.previous;
    if (entry.previous == null) {
      first = entry;
    } else {
      entry.previous.next = entry;
    }
    if (successor == null) {
      last = entry;
    } else {
      successor.previous = entry;
    }
  }

  /** Removes an entry from its list, if it is in one. */
  static void unlink(Entry entry) {
    EntryList list = entry.list;
    if (list == null) {
      return;
    }
    if (entry.previous == null) {
      list.first = entry.next;
    } else {
      entry.previous.next = entry.next;
    }
    if (entry.next == null) {
      list.last = entry.previous;
    } else {
      entry.next.previous = entry.previous;
    }
    list.size--;
    entry.list = null;
    entry.previous = null;
    entry.next = null;
  }
}
