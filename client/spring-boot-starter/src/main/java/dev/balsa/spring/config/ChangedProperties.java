package dev.balsa.spring.config;

import dev.balsa.spring.config.imports.Redaction;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Copies changed properties from one bean to another of the same class.
 *
 * @param root the prefix of the bean
 * @param names the changed properties
 * @param rejected the properties that keep their old values
 */
record ChangedProperties(
    ConfigurationPropertyName root,
    Set<ConfigurationPropertyName> names,
    RejectedProperties rejected) {

  void copy(Object from, Object to) {
    BeanProperty.of(to).forEach(property -> copyIfChanged(from, to, property));
  }

  /**
   * Copies only the properties with a setter, because the others of a bean that is bound through
   * its constructor are meant to be constant. Returns the changed properties that have none.
   */
  List<ConfigurationPropertyName> copyWritable(Object from, Object to) {
    List<BeanProperty> writable = BeanProperty.of(to).filter(BeanProperty::isWritable).toList();
    writable.forEach(property -> copyIfChanged(from, to, property));
    return names.stream()
        .filter(name -> writable.stream().noneMatch(each -> covers(each.under(root), name)))
        .toList();
  }

  private void copyIfChanged(Object from, Object to, BeanProperty property) {
    ConfigurationPropertyName name = property.under(root);
    if (names.stream().anyMatch(each -> covers(name, each))) {
      try {
        copy(from, to, name, property);
      } catch (RuntimeException e) { // a setter that checks its argument
        rejected.add(name, null, Redaction.reason(e));
      }
    }
  }

  private static boolean covers(
      ConfigurationPropertyName property, ConfigurationPropertyName changed) {
    return Stream.of(property, asVariable(property))
        .anyMatch(name -> name.equals(changed) || name.isAncestorOf(changed));
  }

  /** Environment variables have an underscore where the property has a dot or a dash. */
  private static ConfigurationPropertyName asVariable(ConfigurationPropertyName name) {
    return ConfigurationPropertyName.adapt(name.toString().replace('-', '.'), '.');
  }

  @SuppressWarnings("unchecked")
  private void copy(Object from, Object to, ConfigurationPropertyName name, BeanProperty property) {
    if (!property.isReadable()) {
      rejected.add(name, null, "it has a setter, but no getter or field with the same name");
      return;
    }
    Object next = property.read(from);
    Object now = property.read(to);
    if (isNested(property, next, now)) { // the application may keep a reference to the nested bean
      new ChangedProperties(name, names, rejected).copy(next, now);
    } else if (rejected.concerns(name) && !keepRejectedEntries(name, next, now)) {
      return;
    } else if (property.isWritable()) {
      property.write(to, next);
    } else if (now instanceof Map<?, ?> map && next instanceof Map<?, ?> content) {
      ((Map<Object, Object>) map).putAll(content); // readers never miss an entry that remains
      map.keySet().retainAll(content.keySet());
    } else if (now instanceof Collection<?> elements && next instanceof Collection<?> content) {
      elements.clear();
      ((Collection<Object>) elements).addAll(content);
    }
  }

  private static boolean isNested(BeanProperty property, Object next, Object now) {
    return next != null
        && now != null
        && next.getClass() == now.getClass()
        && !BeanUtils.isSimpleValueType(now.getClass())
        && !(now instanceof Map || now instanceof Collection)
        && (!property.isWritable() || BeanProperty.of(now).anyMatch(BeanProperty::isWritable));
  }

  /**
   * If the property is a map, restores the old values of its rejected entries; returns whether it
   * is a map.
   */
  @SuppressWarnings("unchecked")
  private boolean keepRejectedEntries(ConfigurationPropertyName name, Object next, Object now) {
    if (!(next instanceof Map<?, ?> map && now instanceof Map<?, ?> before)
        || rejected.concernsAllOf(name)) {
      return false;
    }
    before.forEach(
        (key, value) -> {
          if (rejected.concerns(name.append("[" + key + "]"))) {
            ((Map<Object, Object>) map).put(key, value);
          }
        });
    return true;
  }
}
