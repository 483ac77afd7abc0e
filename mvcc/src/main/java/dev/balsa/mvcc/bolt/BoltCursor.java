package dev.balsa.mvcc.bolt;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Iterates over the records of one tree in order, keeping one page per level in memory. Also checks
 * that keys ascend across pages, and that a page contains only keys in the range given by its
 * parent.
 */
public final class BoltCursor {

  /** More than any valid file can have: this limit stops at a cycle of pages. */
  static final int MAX_LEVELS = 64;

  private final BoltFile file;
  private final boolean bucketsExpected;
  private final Deque<Place> path = new ArrayDeque<>();
  private byte[] lastKey;

  /** A page and the cursor's position in it. */
  private static final class Place {
    private final BoltPage page;

    /** Exclusive upper bound for the keys of this page; null for none. */
    private final byte[] end;

    private int at;

    Place(BoltPage page, byte[] end, int at) {
      this.page = page;
      this.end = end;
      this.at = at;
    }
  }

  BoltCursor(BoltFile file, BoltPage root, boolean bucketsExpected, byte[] from)
      throws IOException {
    this.file = file;
    this.bucketsExpected = bucketsExpected;
    if (root == null) {
      return;
    }
    Place place = enter(root, null, null, from);
    while (!place.page.isLeaf()) {
      place = descend(place, from);
    }
    place.at--;
  }

  static BoltCursor empty() throws IOException {
    return new BoltCursor(null, null, false, null);
  }

  /**
   * Moves to the next record; false after the last one.
   *
   * @throws BoltDamagedException if a page on the way is damaged
   */
  public boolean next() throws IOException {
    while (!path.isEmpty()) {
      Place place = path.peek();
      if (++place.at < place.page.count()) {
        if (place.page.isLeaf()) {
          accept(place);
          return true;
        }
        Place child = descend(place, null);
        child.at--;
      } else {
        path.pop();
      }
    }
    return false;
  }

  private Place descend(Place parent, byte[] from) throws IOException {
    BoltPage page = parent.page;
    byte[] start = page.key(parent.at);
    byte[] end = parent.at + 1 < page.count() ? page.key(parent.at + 1) : parent.end;
    return enter(file.load(page.child(parent.at)), start, end, from);
  }

  /** Enters a page at its first element, or at the one for {@code from}. */
  private Place enter(BoltPage page, byte[] start, byte[] end, byte[] from) throws IOException {
    if (path.size() == MAX_LEVELS) {
      throw page.damaged("the tree is more than " + MAX_LEVELS + " levels deep");
    }
    if (page.count() == 0 && start != null) {
      throw page.damaged("the page is empty, but its parent refers to it");
    }
    if (start != null && Arrays.compareUnsigned(page.key(0), start) < 0) {
      throw page.damaged("the page has keys below the lower bound in its parent");
    }
    if (page.count() > 0
        && end != null
        && Arrays.compareUnsigned(page.key(page.count() - 1), end) >= 0) {
      throw page.damaged("the page has keys that belong to the next page");
    }
    int at = 0;
    if (from != null) {
      at = page.isLeaf() ? page.firstAtLeast(from) : page.childFor(from);
    }
    Place place = new Place(page, end, at);
    path.push(place);
    return place;
  }

  private void accept(Place place) throws IOException {
    BoltPage page = place.page;
    byte[] key = page.key(place.at);
    if (lastKey != null && Arrays.compareUnsigned(lastKey, key) >= 0) {
      throw page.damaged("the keys overlap those of the previous page");
    }
    if (page.isBucket(place.at) && !bucketsExpected) {
      throw page.damaged("the page has a bucket where records are expected");
    }
    lastKey = key;
  }

  /** The key of the current record; must not be modified. */
  public byte[] key() {
    return lastKey;
  }

  /** A copy of the current record's value. */
  public byte[] value() {
    Place place = path.element();
    return place.page.value(place.at);
  }

  boolean isBucket() {
    Place place = path.element();
    return place.page.isBucket(place.at);
  }

  long pageId() {
    return path.element().page.id();
  }

  /** The exception to throw if the current record is invalid. */
  public IOException damaged(String reason) {
    return path.element().page.damaged(reason);
  }
}
