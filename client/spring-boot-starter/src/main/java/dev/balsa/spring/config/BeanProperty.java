package dev.balsa.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * A property as Spring Boot binds it: unlike a JavaBean's, its accessors need not be public.
 *
 * @param getter null if there is none; the field of that name is then read
 * @param setter null if there is none
 */
record BeanProperty(Class<?> owner, String name, Method getter, Method setter) {

  static Stream<BeanProperty> of(Object bean) {
    Class<?> type = ClassUtils.getUserClass(bean);
    Map<String, Method> getters = new HashMap<>();
    Map<String, Method> setters = new HashMap<>();
    for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, BeanProperty::isAccessor)) {
      ReflectionUtils.makeAccessible(method);
      (method.getParameterCount() == 0 ? getters : setters).putIfAbsent(nameOf(method), method);
    }
    return Stream.concat(getters.keySet().stream(), setters.keySet().stream())
        .distinct()
        .sorted()
        .map(name -> new BeanProperty(type, name, getters.get(name), setters.get(name)));
  }

  private static boolean isAccessor(Method method) {
    return method.getParameterCount() <= 1
        && method.getName().matches(method.getParameterCount() == 0 ? "(get|is).+" : "set.+")
        && !method.isBridge()
        && method.getDeclaringClass() != Object.class
        && (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0;
  }

  private static String nameOf(Method method) {
    return StringUtils.uncapitalizeAsProperty(method.getName().replaceFirst("^(get|is|set)", ""));
  }

  /** Its name in the configuration. */
  ConfigurationPropertyName under(ConfigurationPropertyName root) {
    return root.append(
        ConfigurationPropertyName.adapt(DataObjectPropertyName.toDashedForm(name), '.'));
  }

  boolean isReadable() {
    return getter != null || ReflectionUtils.findField(owner, name) != null;
  }

  boolean isWritable() {
    return setter != null;
  }

  Object read(Object bean) {
    if (getter != null) {
      return ReflectionUtils.invokeMethod(getter, bean);
    }
    Field field = ReflectionUtils.findField(owner, name);
    ReflectionUtils.makeAccessible(field);
    return ReflectionUtils.getField(field, bean);
  }

  void write(Object bean, Object value) {
    ReflectionUtils.invokeMethod(setter, bean, value);
  }
}
