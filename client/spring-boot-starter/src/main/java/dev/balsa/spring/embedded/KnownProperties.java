package dev.balsa.spring.embedded;

import dev.balsa.api.EditDistance;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.session.HttpSessionProperties;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/** The starter's properties, as the components of the records that Spring binds. */
final class KnownProperties {

  static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("balsa");

  /** How a source writes names. */
  enum Spelling {
    PROPERTY,
    /** Has an underscore for each dot, and for all dashes or for none. */
    VARIABLE;

    String of(ConfigurationPropertyName name) {
      String dotted = join(name, Form.ORIGINAL, ".");
      return this == PROPERTY ? dotted : dotted.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }
  }

  private final Map<ConfigurationPropertyName, Class<?>> types = new TreeMap<>();

  KnownProperties() {
    add(ROOT, BalsaProperties.class);
    add(ConfigurationPropertyName.of(EmbeddedProperties.PREFIX), EmbeddedProperties.class);
    add(ConfigurationPropertyName.of(EmbeddedProperties.PREFIX), OperatorProperties.class);
    add(ConfigurationPropertyName.of(HttpSessionProperties.PREFIX), HttpSessionProperties.class);
  }

  private void add(ConfigurationPropertyName section, Class<?> type) {
    for (RecordComponent component : type.getRecordComponents()) {
      var name = section.append(DataObjectPropertyName.toDashedForm(component.getName()));
      if (component.getType().isRecord()) {
        add(name, component.getType());
      } else {
        types.put(name, component.getType());
      }
    }
  }

  /** Whether Spring binds this name: to a property, an element of a list, or a key of a map. */
  boolean has(ConfigurationPropertyName name, Spelling spelling) {
    return types.keySet().stream()
        .anyMatch(
            property -> {
              var undashed = ConfigurationPropertyName.of(property.toString().replace('-', '.'));
              Class<?> type = types.get(property);
              return binds(property, type, name)
                  || (spelling == Spelling.VARIABLE && binds(undashed, type, name));
            });
  }

  private static boolean binds(
      ConfigurationPropertyName property, Class<?> type, ConfigurationPropertyName name) {
    return property.equals(name)
        || (type == Map.class && property.isAncestorOf(name))
        || (type == List.class
            && property.isParentOf(name)
            && name.isNumericIndex(property.getNumberOfElements()));
  }

  /** Whether there are properties below this name, such as {@code balsa.embedded}. */
  boolean isSection(ConfigurationPropertyName name) {
    return types.keySet().stream().anyMatch(name::isAncestorOf);
  }

  /** Whether the name is in a section, or in a misspelt {@code balsa.embedded}. */
  boolean isInSection(ConfigurationPropertyName name) {
    return name.getNumberOfElements() > 2
        && (isSection(name.chop(2)) || EditDistance.between(last(name.chop(2)), "embedded") <= 2);
  }

  /** Returns the property from which a name differs by a typing error. */
  Optional<ConfigurationPropertyName> resembling(ConfigurationPropertyName name) {
    String letters = letters(name);
    return types.keySet().stream()
        .filter(property -> distance(property, name) <= 1 + letters.length() / 8)
        .min(Comparator.comparingInt(property -> distance(property, name)));
  }

  /** The keys of a map do not count. */
  private int distance(ConfigurationPropertyName property, ConfigurationPropertyName name) {
    boolean map = types.get(property) == Map.class;
    return EditDistance.between(
        letters(property), letters(map ? name.chop(property.getNumberOfElements()) : name));
  }

  /** Returns the end of a message about an unknown name. */
  String advice(ConfigurationPropertyName name, Spelling spelling) {
    ConfigurationPropertyName section = sectionOf(name);
    return resembling(name)
        .or(() -> resembling(ROOT.append("embedded").append(name.subName(1))))
        .or(() -> types.keySet().stream().filter(each -> last(each).equals(last(name))).findFirst())
        .map(meant -> "; did you mean " + spelling.of(meant) + "?")
        .orElseGet(
            () ->
                types.keySet().stream()
                    .filter(section::isAncestorOf)
                    .map(each -> each.getElement(section.getNumberOfElements(), Form.DASHED))
                    .distinct()
                    .collect(
                        Collectors.joining(", ", "; the properties of " + section + " are ", "")));
  }

  private ConfigurationPropertyName sectionOf(ConfigurationPropertyName name) {
    return isSection(name) ? name : sectionOf(name.getParent());
  }

  private static String last(ConfigurationPropertyName name) {
    return name.getLastElement(Form.UNIFORM);
  }

  private static String letters(ConfigurationPropertyName name) {
    return join(name.subName(1), Form.UNIFORM, "");
  }

  private static String join(ConfigurationPropertyName name, Form form, String separator) {
    return IntStream.range(0, name.getNumberOfElements())
        .mapToObj(index -> name.getElement(index, form))
        .collect(Collectors.joining(separator));
  }
}
