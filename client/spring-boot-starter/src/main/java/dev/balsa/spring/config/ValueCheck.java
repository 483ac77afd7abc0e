package dev.balsa.spring.config;

import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Finds the {@code @Value} injections and {@code @Scheduled} cron expressions that would fail with
 * the current properties. They keep their initial values, so nothing else would show an invalid one
 * before the next start.
 */
record ValueCheck(ConfigurableListableBeanFactory factory) {

  /** Returns the reason for each failure, by the text of the annotation. */
  Map<String, String> failures() {
    Map<String, String> failures = new TreeMap<>();
    BiConsumer<String, Runnable> check =
        (text, resolution) -> {
          try {
            resolution.run();
          } catch (BeansException | IllegalArgumentException e) {
            failures.put(text, NestedExceptionUtils.getMostSpecificCause(e).toString());
          }
        };
    forEachValue(check);
    if (!factory
        .getBeansOfType(ScheduledAnnotationBeanPostProcessor.class, false, false)
        .isEmpty()) {
      cronPlaceholders().forEach(text -> check.accept(text, () -> checkCron(text)));
    }
    return failures;
  }

  private Stream<String> cronPlaceholders() {
    return Arrays.stream(factory.getBeanDefinitionNames())
        .map(factory::getSingleton)
        .filter(Objects::nonNull)
        .map(AopProxyUtils::ultimateTargetClass)
        .flatMap(type -> Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type)))
        .flatMap(method -> Arrays.stream(method.getAnnotationsByType(Scheduled.class)))
        .map(Scheduled::cron)
        .filter(text -> text.contains("${") && !text.contains("#{"));
  }

  private void checkCron(String text) {
    String cron = factory.resolveEmbeddedValue(text);
    if (StringUtils.hasLength(cron) && !cron.equals(Scheduled.CRON_DISABLED)) {
      CronExpression unused = CronExpression.parse(cron);
    }
  }

  /** Returns the texts of the annotations. */
  Set<String> texts() {
    Set<String> texts = new TreeSet<>();
    forEachValue((text, resolution) -> texts.add(text));
    return texts;
  }

  private void forEachValue(BiConsumer<String, Runnable> action) {
    for (String bean : factory.getBeanDefinitionNames()) {
      for (DependencyDescriptor point : injectionPoints(bean)) {
        Value value = point.getAnnotation(Value.class);
        if (value != null && !value.value().contains("#{")) { // expressions may have side effects
          action.accept(
              value.value(),
              () -> {
                Object unused = factory.resolveDependency(point, bean);
              });
        }
      }
    }
  }

  private List<DependencyDescriptor> injectionPoints(String bean) {
    List<DependencyDescriptor> points = new ArrayList<>();
    Object instance = factory.getSingleton(bean);
    if (instance == null) {
      return points;
    }
    if (factory.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
        && definition.getResolvedFactoryMethod() != null) {
      addParameters(definition.getResolvedFactoryMethod(), points);
    }
    Class<?> type = ClassUtils.getUserClass(instance);
    ReflectionUtils.doWithFields(
        type,
        field -> points.add(new DependencyDescriptor(field, true)),
        field -> field.isAnnotationPresent(Value.class));
    Arrays.stream(type.getDeclaredConstructors()).forEach(each -> addParameters(each, points));
    return points;
  }

  private static void addParameters(Executable method, List<DependencyDescriptor> points) {
    for (int i = 0; i < method.getParameterCount(); i++) {
      points.add(new DependencyDescriptor(MethodParameter.forExecutable(method, i), true));
    }
  }
}
