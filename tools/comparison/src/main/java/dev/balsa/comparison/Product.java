package dev.balsa.comparison;

import java.util.Locale;

/** A system that is compared. */
enum Product {
  BALSA("Balsa, embedded"),
  ZOOKEEPER("ZooKeeper + Curator"),
  HAZELCAST("Hazelcast CP (no disk)");

  private final String title;

  Product(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
