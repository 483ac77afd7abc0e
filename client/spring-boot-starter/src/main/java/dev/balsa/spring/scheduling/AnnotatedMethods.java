package dev.balsa.spring.scheduling;

import dev.balsa.spring.config.imports.Redaction;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Finds the methods with {@link BalsaScheduled}, {@link BalsaPartitioned} or {@link BalsaWorker}.
 */
record AnnotatedMethods(ConfigurableListableBeanFactory beans) {

  /** A method and one of its annotations. */
  record Found(BeanMethod target, Annotation annotation) {

    /** Returns the present values of the attributes that have placeholders, by their text. */
    Map<String, String> placeholders(Environment environment) {
      Map<String, String> values = new TreeMap<>();
      for (Object attribute : AnnotationUtils.getAnnotationAttributes(annotation).values()) {
        if (attribute instanceof String text && text.contains("${")) {
          try {
            values.put(text, environment.resolvePlaceholders(text));
          } catch (IllegalArgumentException circular) { // the declaration reports it
            values.put(text, text);
          }
        }
      }
      return values;
    }

    /** Names the placeholders, whose values may be the cause, and quotes no stored value. */
    IllegalStateException invalid(RuntimeException failure, ConfigurableEnvironment environment) {
      Map<String, String> values = placeholders(environment);
      boolean quotesStore =
          Redaction.stored(environment)
              .map(stored -> stored.getValue().toString())
              .filter(stored -> values.values().stream().anyMatch(it -> it.contains(stored)))
              .anyMatch(stored -> Redaction.quotes(failure, stored));
      RuntimeException cause =
          quotesStore ? new IllegalArgumentException("a stored value is not valid") : failure;
      return new IllegalStateException(
          "invalid @%s on %s%s: %s"
              .formatted(
                  annotation.annotationType().getSimpleName(),
                  target.method(),
                  values.isEmpty() ? "" : " with " + String.join(", ", values.keySet()),
                  cause.getMessage()),
          cause);
    }
  }

  static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(BalsaScheduled.class, BalsaPartitioned.class, BalsaWorker.class);

  /** Looks at types instead of instances, so that the method of a lazy bean runs, too. */
  List<Found> find() {
    List<Found> found = new ArrayList<>();
    for (String bean : beans.getBeanNamesForType(Object.class)) {
      if (!ScopedProxyUtils.isScopedTarget(bean)) { // its proxy is a bean, too
        for (var type : ANNOTATIONS) {
          methodsOf(bean, type)
              .forEach(
                  (method, annotation) ->
                      found.add(new Found(new BeanMethod(beans, bean, method), annotation)));
        }
      }
    }
    return found;
  }

  private Map<Method, Annotation> methodsOf(String bean, Class<? extends Annotation> annotation) {
    MethodIntrospector.MetadataLookup<Annotation> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation);
    try {
      String target = ScopedProxyUtils.getTargetBeanName(bean);
      Class<?> type = targetClass(beans.containsBean(target) ? target : bean);
      return type == null || !AnnotationUtils.isCandidateClass(type, annotation)
          ? Map.of()
          : MethodIntrospector.selectMethods(type, lookup);
    } catch (RuntimeException | LinkageError e) {
      // A library's bean may refer to optional classes; Spring skips it for @EventListener, too.
      JobLifecycle.LOG.log(
          System.Logger.Level.DEBUG, "cannot look for jobs in the bean " + bean, e);
      return Map.of();
    }
  }

  /** Only the instance knows the target of a proxy that the application has made itself. */
  private Class<?> targetClass(String bean) {
    return beans.containsSingleton(bean) && !beans.isFactoryBean(bean)
        ? AopProxyUtils.ultimateTargetClass(beans.getSingleton(bean))
        : AutoProxyUtils.determineTargetClass(beans, bean);
  }
}
