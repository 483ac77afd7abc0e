package dev.balsa.spring.config;

import dev.balsa.spring.BalsaConnectionDetails;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The settings that decide which store an import reads, and as whom. They are needed before the
 * store is read, so nothing that comes later may give the beans other values.
 */
final class ImportSettings {

  private static final String MEMBER = "balsa.embedded";

  /** Only beans read these properties of the member. */
  private static final Set<ConfigurationPropertyName> READ_LATER =
      Set.of(name(MEMBER + ".prometheus"), name(MEMBER + ".snapshot-directory"));

  private final Binder properties;

  ImportSettings(Binder properties) {
    this.properties = properties;
  }

  /** Leaves {@code ${random.uuid}} unresolved, because it differs each time that it is read. */
  static ImportSettings of(ConfigurableEnvironment environment) {
    return new ImportSettings(
        Binder.get(
            new EnvironmentCopy(
                environment,
                source ->
                    source
                        .getName()
                        .equals(RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME))));
  }

  /** Returns the settings that stored values change, which would fail the next start. */
  static List<String> changedByStore(ConfigurableEnvironment environment) {
    return of(new EnvironmentCopy(environment, StorePropertySource.class::isInstance))
        .differences(of(environment))
        .map(Object::toString)
        .toList();
  }

  /** Throws if the beans would get other values. The message omits them: they may be secrets. */
  void requireSameIn(ConfigurableEnvironment environment) {
    List<String> changed =
        differences(of(environment)).map(name -> name + origin(environment, name)).toList();
    if (!changed.isEmpty()) {
      throw new IllegalStateException(
          "the balsa: import needs these settings before it reads the store, but they changed afterwards: "
              + String.join(", ", changed)
              + ". Move them to application.yml, the environment or the command line, together with"
              + " the values of their placeholders and the property that activates their profile");
    }
  }

  private Stream<ConfigurationPropertyName> differences(ImportSettings later) {
    return Stream.concat(names(), later.names())
        .map(ImportSettings::name)
        .distinct()
        .filter(name -> !READ_LATER.contains(name) && !value(name).equals(later.value(name)));
  }

  private Stream<String> names() {
    List<String> names =
        new ArrayList<>(
            List.of(
                "balsa.namespace",
                "balsa.user",
                "balsa.password",
                "balsa.ssl.bundle",
                "balsa.zone"));
    // The server of a test replaces both the endpoints and the member.
    if (!properties
        .bind(BalsaConnectionDetails.EARLY_PROPERTY, BalsaConnectionDetails.class)
        .isBound()) {
      names.add("balsa.endpoints");
      properties
          .bind(MEMBER, Bindable.mapOf(String.class, String.class))
          .orElse(Map.of())
          .keySet()
          .forEach(key -> names.add(MEMBER + "." + key.replaceFirst("\\.\\d+$", "")));
    }
    return names.stream();
  }

  /** A list is the same whether it is written with commas or with indexes. */
  private List<String> value(ConfigurationPropertyName name) {
    return properties.bind(name, Bindable.listOf(String.class)).orElse(List.of());
  }

  private static String origin(
      ConfigurableEnvironment environment, ConfigurationPropertyName name) {
    return StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false)
        .flatMap(
            source -> Stream.of(name, name.append("[0]")).map(source::getConfigurationProperty))
        .filter(Objects::nonNull)
        .findFirst()
        .map(property -> " (from " + property.getOrigin() + ")")
        .orElse("");
  }

  private static ConfigurationPropertyName name(String written) {
    return ConfigurationPropertyName.adapt(written, '.');
  }
}
