package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.springframework.core.env.ConfigurableEnvironment;

/** The property sources of an application, which a refresh of its configuration uses again. */
final class OpenSources {

  /**
   * The property with this object, through which {@link FailedStartListener} and {@link
   * StoreResolver} find each other: Spring Boot creates both, and for each application anew.
   */
  static final String PROPERTY = "balsa.open-sources";

  private final List<StorePropertySource> sources = new CopyOnWriteArrayList<>();

  /** Receives the changes of sources that a refresh adds; null until the application has beans. */
  private volatile Consumer<Set<String>> listener;

  static Optional<OpenSources> in(ConfigurableEnvironment environment) {
    return DefaultProperties.get(environment, PROPERTY, OpenSources.class);
  }

  /** Notes that the application has started, so that each further load is a refresh. */
  void started(Consumer<Set<String>> changed) {
    listener = changed;
  }

  /** Returns the source that the started application has for a prefix. It is always up to date. */
  Optional<StorePropertySource> running(String prefix) {
    return sources.stream().filter(each -> listener != null && each.follows(prefix)).findFirst();
  }

  /** Returns the source, whose changes reach the beans if the application has started. */
  StorePropertySource loaded(StorePropertySource source) {
    Consumer<Set<String>> changed = listener;
    if (changed != null) {
      source.follow(changed);
    }
    return source;
  }

  void add(StorePropertySource source) {
    sources.add(source);
  }

  List<StorePropertySource> all() {
    return List.copyOf(sources);
  }

  void close() {
    sources.forEach(StorePropertySource::close);
  }
}
