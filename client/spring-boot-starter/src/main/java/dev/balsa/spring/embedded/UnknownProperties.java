package dev.balsa.spring.embedded;

import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.embedded.KnownProperties.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds properties under {@code balsa} that nothing reads. Spring ignores them, so a misspelt
 * directory, key or endpoint would leave its default in force. For the starter's own packages.
 *
 * <p>Spring's {@code ignoreUnknownFields} does not do: several classes share the prefix, it exempts
 * variables and system properties, and it runs after an import has started the member.
 */
public final class UnknownProperties {

  /** System properties that the client reads itself, or that builds pass on to their tests. */
  private static final List<ConfigurationPropertyName> OF_THE_JVM =
      Stream.of("dns.bypass-cache", "debug", "version", "previous")
          .map(KnownProperties.ROOT::append)
          .toList();

  /** The variables that Kubernetes sets for a Service whose name begins with balsa. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(".*_(SERVICE_(HOST|PORT.*)|PORT_\\d+_(TCP|UDP|SCTP).*)");

  /** Without its section, such a variable would leave a member alone, or its data plain. */
  private static final Pattern OF_THE_MEMBER = Pattern.compile("BALSA_(JOIN|ENCRYPTION_.*)");

  private final KnownProperties known = new KnownProperties();
  private final List<IterableConfigurationPropertySource> sources;

  private UnknownProperties(Binder binder) {
    sources = sourcesOf(binder);
  }

  /**
   * Checks all sources of a binder.
   *
   * @throws IllegalArgumentException with the names of the unknown properties, but no values
   */
  static void refuse(Binder binder) {
    Map<String, String> problems = in(binder);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", problems.values()));
    }
  }

  /** Returns a message for each unknown property, by its name. */
  public static Map<String, String> in(Binder binder) {
    return new UnknownProperties(binder).problems();
  }

  /** A binder shows its sources only to a handler. */
  private static List<IterableConfigurationPropertySource> sourcesOf(Binder binder) {
    List<IterableConfigurationPropertySource> found = new ArrayList<>();
    BindHandler collector =
        new BindHandler() {
          @Override
          public <T> Bindable<T> onStart(
              ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            StreamSupport.stream(context.getSources().spliterator(), false)
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .forEach(source -> found.add((IterableConfigurationPropertySource) source));
            return null; // binds nothing
          }
        };
    binder.bind(KnownProperties.ROOT, Bindable.of(String.class), collector);
    return found;
  }

  private Map<String, String> problems() {
    Map<String, String> problems = new TreeMap<>();
    for (IterableConfigurationPropertySource source : sources) {
      Spelling spelling =
          source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
              ? Spelling.VARIABLE
              : Spelling.PROPERTY;
      source.stream()
          .filter(name -> KnownProperties.ROOT.isAncestorOf(name) && !known.has(name, spelling))
          .map(source::getConfigurationProperty)
          .filter(Objects::nonNull)
          .filter(
              property ->
                  spelling == Spelling.VARIABLE
                      ? isMisspelt(property)
                      : isMistake(property, source))
          .forEach(
              property ->
                  problems.putIfAbsent(
                      spelling.of(property.getName()), describe(property, spelling)));
    }
    return problems;
  }

  private boolean isMistake(
      ConfigurationProperty property, IterableConfigurationPropertySource source) {
    ConfigurationPropertyName name = property.getName();
    Object value = property.getValue();
    boolean ofTheJvm =
        OF_THE_JVM.contains(name)
            && source.getUnderlyingSource() instanceof PropertySource<?> underlying
            && underlying
                .getName()
                .equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    // The starter passes its own objects on as properties.
    boolean internal =
        value.getClass().getName().startsWith("dev.balsa.")
            || Stream.of(MemberHolder.SLICE_PROPERTY, BalsaConnectionDetails.EARLY_PROPERTY)
                .anyMatch(name.toString()::equals);
    boolean emptySection = known.isSection(name) && value.toString().isEmpty();
    return !ofTheJvm && !internal && !emptySection;
  }

  /**
   * Launchers, Kubernetes and the application's placeholders also have variables that begin with
   * BALSA_. So a variable counts only if it is in a section, or resembles a property.
   */
  private boolean isMisspelt(ConfigurationProperty property) {
    ConfigurationPropertyName name = property.getName();
    String variable = Spelling.VARIABLE.of(name);
    boolean serviceLink =
        SERVICE_LINK.matcher(variable).matches()
            || (variable.endsWith("_PORT")
                && property.getValue().toString().matches("(tcp|udp|sctp)://.*"));
    return (known.isInSection(name)
            || known.resembling(name).isPresent()
            || OF_THE_MEMBER.matcher(variable).matches())
        && !serviceLink
        && !isInPlaceholder(variable);
  }

  private boolean isInPlaceholder(String variable) {
    Pattern placeholder = Pattern.compile("\\$\\{" + Pattern.quote(variable) + "[:}]");
    return sources.stream()
        .flatMap(
            source ->
                source.stream()
                    .filter(KnownProperties.ROOT::isAncestorOf)
                    .map(source::getConfigurationProperty))
        .filter(Objects::nonNull)
        .map(each -> each.getValue().toString().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
        .anyMatch(value -> placeholder.matcher(value).find());
  }

  private String describe(ConfigurationProperty property, Spelling spelling) {
    String name = spelling.of(property.getName());
    return (spelling == Spelling.VARIABLE
            ? "unknown environment variable " + name
            : "unknown property " + name + " (from " + property.getOrigin() + ")")
        + known.advice(property.getName(), spelling);
  }
}
