package dev.balsa.spring.config.imports;

import static dev.balsa.spring.config.imports.PlaceholderReferences.name;

import dev.balsa.spring.BalsaConnectionDetails;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * The settings that decide which store an import reads, and as whom, at one moment of the start.
 *
 * @param values of the settings that are set; a list is the same whether it is written with commas
 *     or with indexes
 */
record ImportSettings(Map<ConfigurationPropertyName, List<String>> values) {

  private static final ConfigurationPropertyName ENDPOINTS = name("balsa.endpoints");
  private static final ConfigurationPropertyName MEMBER = name("balsa.embedded");
  private static final ConfigurationPropertyName TEST_SERVER =
      name(BalsaConnectionDetails.EARLY_PROPERTY);

  /** Each of these asks for a member. */
  private static final List<ConfigurationPropertyName> ENABLING =
      ofMember("join", "directory", "temporary-directory", "flags.data-dir");

  /** Only beans read these properties of the member. */
  private static final List<ConfigurationPropertyName> READ_LATER =
      ofMember("prometheus", "snapshot-directory");

  /** A member that ignored one of these would be in another cluster, or less protected. */
  private static final List<ConfigurationPropertyName> ESSENTIAL =
      ofMember(
          "port",
          "client-port",
          "cluster-name",
          "voters",
          "join-secret",
          "join-secret-value",
          "encryption-key",
          "tls",
          "flags");

  /** Leaves {@code ${random.uuid}} unresolved, because it differs each time that it is read. */
  static ImportSettings of(List<PropertySource<?>> sources) {
    String random = RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME;
    Binder properties =
        new SettingsSources(sources.stream().filter(s -> !s.getName().equals(random)).toList())
            .binder();
    Map<ConfigurationPropertyName, List<String>> values = new LinkedHashMap<>();
    List<ConfigurationPropertyName> names = new ArrayList<>();
    Stream.of("namespace", "namespace-without-separator", "user", "password", "ssl.bundle", "zone")
        .forEach(each -> names.add(name("balsa." + each)));
    properties
        .bind("balsa.ssl.bundle", String.class)
        .ifBound(
            bundle ->
                Stream.of("spring.ssl.bundle.pem.", "spring.ssl.bundle.jks.")
                    .forEach(type -> names.addAll(below(name(type + bundle), properties))));
    // The server of a test replaces both the endpoints and the member.
    if (properties.bind(TEST_SERVER, Bindable.of(BalsaConnectionDetails.class)).isBound()) {
      values.put(TEST_SERVER, List.of("set"));
    } else {
      names.addAll(List.of(ENDPOINTS, name("balsa.secret-file"), name("balsa.secret")));
      names.addAll(ENABLING); // by name, because a variable has no dashes
      names.addAll(below(MEMBER, properties));
      names.removeAll(READ_LATER);
    }
    for (ConfigurationPropertyName name : names) {
      properties
          .bind(name, Bindable.listOf(String.class))
          .ifBound(value -> values.put(name, value));
    }
    values.values().removeIf(List::isEmpty);
    return new ImportSettings(values);
  }

  private static List<ConfigurationPropertyName> below(
      ConfigurationPropertyName parent, Binder properties) {
    return properties
        .bind(parent, Bindable.mapOf(String.class, String.class))
        .orElse(Map.of())
        .keySet()
        .stream()
        .map(key -> name(parent + "." + key.replaceFirst("\\.\\d+$", "")))
        .toList();
  }

  List<ConfigurationPropertyName> differences(ImportSettings later) {
    return List.copyOf(Properties.differences(values, later.values));
  }

  boolean namesServers() {
    return values.keySet().stream().anyMatch(ImportSettings::selectsServers);
  }

  boolean describesMember() {
    return ENABLING.stream().anyMatch(values::containsKey);
  }

  /** Whether a setting of the member has a placeholder whose value is not known yet. */
  boolean memberLacksValue() {
    return values.entrySet().stream()
        .filter(each -> isOfMember(each.getKey()))
        .flatMap(each -> each.getValue().stream())
        .anyMatch(value -> value.replace("${random.", "").contains("${"));
  }

  static boolean isOfMember(ConfigurationPropertyName name) {
    return MEMBER.isAncestorOf(name);
  }

  static boolean isEssentialToMember(ConfigurationPropertyName name) {
    return Stream.concat(ENABLING.stream(), ESSENTIAL.stream())
        .anyMatch(each -> LoadingProperties.covers(each, name));
  }

  static boolean selectsServers(ConfigurationPropertyName name) {
    return name.equals(ENDPOINTS) || name.equals(TEST_SERVER);
  }

  /** Returns the names with their origins, and without their values, which may be secrets. */
  static String describe(
      List<ConfigurationPropertyName> names, ConfigurableEnvironment environment) {
    return names.stream()
        .map(name -> name + origin(environment, name))
        .collect(Collectors.joining(", "));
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

  private static List<ConfigurationPropertyName> ofMember(String... names) {
    return Stream.of(names).map(MEMBER::append).toList();
  }
}
