package dev.balsa.spring.config.failure;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The class of a bean, and its {@code @Bean} method or null. For the starter's own packages. */
public record BeanDeclaration(Class<?> type, Method factoryMethod) {

  public static BeanDeclaration of(
      ConfigurableListableBeanFactory beans, String name, Class<?> type) {
    return new BeanDeclaration(
        ClassUtils.getUserClass(type),
        beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
            ? definition.getResolvedFactoryMethod()
            : null);
  }

  /** Returns its fields, and the parameters that it is created with. */
  public List<DependencyDescriptor> inputs() {
    List<DependencyDescriptor> all = new ArrayList<>();
    ReflectionUtils.doWithFields(type, field -> all.add(new DependencyDescriptor(field, true)));
    Stream.<Executable>concat(
            Stream.ofNullable(factoryMethod), Stream.of(type.getDeclaredConstructors()))
        .flatMap(code -> Stream.of(code.getParameters()).map(MethodParameter::forParameter))
        .forEach(parameter -> all.add(new DependencyDescriptor(parameter, true)));
    return all;
  }

  /** Returns the classes with its code. A lambda has that of its enclosing class. */
  Stream<String> classNames() {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .map(each -> each.getName().replaceFirst("\\$\\$.*", ""))
        .filter(name -> !name.startsWith("java."));
  }

  /** Whether a stack trace has its code, or the code that schedules its tasks. */
  boolean appearsIn(Set<String> trace) {
    return classNames().anyMatch(trace::contains)
        || (trace.contains(ScheduledTaskRegistrar.class.getName())
            && isOfApplication(type.getName())
            && (SchedulingConfigurer.class.isAssignableFrom(type)
                || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                    .anyMatch(each -> MergedAnnotations.from(each).isPresent(Scheduled.class))));
  }

  /** Returns the types of beans that it may look up, for which Spring records no dependency. */
  Stream<Class<?>> lookups() {
    return inputs().stream()
        .filter(input -> isOfApplication(input.getMember().getDeclaringClass().getName()))
        .flatMap(BeanDeclaration::lookups);
  }

  private static Stream<Class<?>> lookups(DependencyDescriptor input) {
    Class<?> declared = input.getDeclaredType();
    if (BeanFactory.class.isAssignableFrom(declared)) {
      return Stream.of(Object.class);
    } else if (declared.getSimpleName().matches("ObjectFactory|(Object)?Provider")) {
      return Stream.ofNullable(input.getResolvableType().resolveGeneric());
    }
    return declared.getName().startsWith("java.") ? Stream.empty() : Stream.of(declared);
  }

  /** Returns the conditions under which it exists. */
  Stream<MergedAnnotation<Conditional>> conditions() {
    var classes = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getEnclosingClass);
    return Stream.<AnnotatedElement>concat(Stream.ofNullable(factoryMethod), classes)
        .flatMap(element -> MergedAnnotations.from(element).stream(Conditional.class));
  }

  static boolean isOfApplication(String className) {
    return !className.matches("(java|jdk|org.springframework|dev.balsa.spring.[a-z]+)\\..*");
  }
}
