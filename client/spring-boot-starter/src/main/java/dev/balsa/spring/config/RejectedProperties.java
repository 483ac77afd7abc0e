package dev.balsa.spring.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.Origin;

/** Properties of a bean that keep their old values, because the new ones are invalid. */
final class RejectedProperties {

  private final Set<ConfigurationPropertyName> names = new HashSet<>();
  private final List<String> reasons = new ArrayList<>();

  /**
   * Adds a property, and the first reason why it was rejected.
   *
   * @param origin the origin of the value; null if unknown
   */
  void add(ConfigurationPropertyName name, Origin origin, String reason) {
    if (names.add(name)) {
      reasons.add(name + (origin == null ? "" : " from " + origin) + ": " + reason);
    }
  }

  /** Adds a reason that does not keep any property from changing. */
  void add(String reason) {
    reasons.add(reason);
  }

  /** The rejected properties, or the bean's prefix if no reason concerns a single one. */
  List<String> names(ConfigurationPropertyName root) {
    return names.isEmpty() && !reasons.isEmpty()
        ? List.of(root.toString())
        : names.stream().map(ConfigurationPropertyName::toString).toList();
  }

  /** Whether this property, one below it, or one above it was rejected. */
  boolean concerns(ConfigurationPropertyName property) {
    return concernsAllOf(property) || names.stream().anyMatch(property::isAncestorOf);
  }

  /** Whether this property, or one above it, was rejected. */
  boolean concernsAllOf(ConfigurationPropertyName property) {
    return names.stream().anyMatch(name -> name.equals(property) || name.isAncestorOf(property));
  }

  /** A line for the log for each reason. */
  List<String> reasons() {
    return reasons;
  }
}
