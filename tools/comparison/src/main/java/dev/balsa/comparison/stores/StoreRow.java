package dev.balsa.comparison.stores;

/** A row of the table, in the order of the measurements. */
enum StoreRow {
  START("from the start until each has written, s"),
  START_CPU("CPU time until then, s"),
  CLASSES("classes that one instance has loaded by then"),
  LAMBDAS("lambdas among them"),
  FIRST_PUTS("the first ten seconds, with 20 ms between puts: p50, ms"),
  MINUTE_PUT("after a minute of mixed load, one put on a follower, ms"),
  MINUTE_PUTS("then, with 256 in flight in each instance, puts a second"),
  MINUTE_P99("their p99, ms"),
  COMPILER("the C2 compilers' CPU time until they are nearly idle, s"),
  WARM_PUT("after that, one put on a follower, ms"),
  WARM_PUTS("puts a second"),
  WARM_P99("their p99, ms"),
  WARM_GETS("linearizable gets a second"),
  WARM_SHARED("puts through a map a second"),
  WARM_SHARED_P99("their p99, ms");

  private final String title;

  StoreRow(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
