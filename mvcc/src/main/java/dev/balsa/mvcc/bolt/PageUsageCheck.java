package dev.balsa.mvcc.bolt;

import java.io.IOException;
import java.util.BitSet;
import java.util.function.LongConsumer;

/** Checks that every page of a file is used exactly once, with one bit per page. */
final class PageUsageCheck {

  private static final int PROGRESS_PAGES = 1 << 14;

  private final BoltFile file;
  private final long pages;
  private final LongConsumer progress;
  private final BitSet seen = new BitSet();
  private long count;

  PageUsageCheck(BoltFile file, long pages, LongConsumer progress) throws IOException {
    this.file = file;
    this.pages = pages;
    this.progress = progress;
    if (pages > Integer.MAX_VALUE) {
      throw file.damaged(0, "the file has too many pages to check: " + pages);
    }
  }

  void use(long first, int number) throws IOException {
    if (first < 0 || first + number > pages) {
      throw file.damaged(
          first, "the page is referenced, but the file has only " + pages + " pages");
    }
    for (int page = (int) first; page < first + number; page++) {
      if (seen.get(page)) {
        throw file.damaged(page, "the page is referenced twice");
      }
      seen.set(page);
      if (++count % PROGRESS_PAGES == 0) {
        progress.accept(count);
      }
    }
  }

  /**
   * Visits all pages of a tree. The recursion ends even in a damaged file, because no page is
   * visited twice.
   *
   * @return the number of records in the tree
   */
  long walk(BoltPage page) throws IOException {
    use(page.id(), file.pagesOf(page));
    if (page.isLeaf()) {
      return page.count();
    }
    long records = 0;
    for (int i = 0; i < page.count(); i++) {
      records += walk(file.load(page.child(i)));
    }
    return records;
  }

  void requireAllSeen() throws IOException {
    int missing = seen.nextClearBit(0);
    if (missing < pages) {
      throw file.damaged(missing, "the page is neither referenced nor free");
    }
  }
}
