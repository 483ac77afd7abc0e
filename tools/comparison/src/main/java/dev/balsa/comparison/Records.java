package dev.balsa.comparison;

/** Records of 200 bytes in one of the systems, each of which holds a count. Thread-safe. */
interface Records {

  /** Returns the text of a record. */
  static String format(long count) {
    String digits = Long.toString(count);
    return digits + " ".repeat(200 - digits.length());
  }

  static long parse(String text) {
    return Long.parseLong(text.strip());
  }

  /** Creates a record with a count of 0, and fails if it exists. */
  void create(String id) throws Exception;

  /** Like {@link #create}, before the measurements. */
  default void prepare(String id) throws Exception {
    create(id);
  }

  /** Adds 1 atomically, in the quickest way that the system has. */
  void update(String id) throws Exception;

  /** Adds 1 in the way that the system has for transactions on several records. */
  default void transact(String id) throws Exception {
    update(id);
  }

  long count(String id) throws Exception;

  /** Removes the records whose IDs are this prefix plus a number below the limit. */
  void remove(String prefix, long limit) throws Exception;
}
