package dev.balsa.spring.config;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.ReflectionUtils;

/**
 * Decides whether a stored value, or a missing one, can have failed a start.
 *
 * @param beans null if the start has failed before there was a context
 */
record StoredCause(
    List<StorePropertySource> sources,
    ConfigurableEnvironment environment,
    ConfigurableListableBeanFactory beans) {

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 50;

  static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  boolean isPossible(Throwable failure) {
    // A store at revision 1 has never been written, as in a test, and has nothing to lose.
    return sources.stream().anyMatch(source -> source.firstRevision() != 1 || hadKeys(source))
        && (causes(failure).anyMatch(this::isAboutStoredProperty)
            || !suspects(failure).isEmpty()
            || failedBeanTakesStoredValue(failure));
  }

  private static boolean hadKeys(StorePropertySource source) {
    return source.firstRevisionWithKeys() > 0;
  }

  private boolean isAboutStoredProperty(Throwable cause) {
    if (cause instanceof BindException bind) {
      ConfigurationProperty property = bind.getProperty();
      return property == null
          || property.getOrigin() instanceof Properties.StoreKey
          || String.valueOf(property.getValue()).contains("${");
    }
    return cause instanceof PlaceholderResolutionException
        || references().refers(String.valueOf(cause.getMessage()), inEffect())
        || cause instanceof BindValidationException
        || cause instanceof Properties.MalformedFileException
        || (cause instanceof LateSettingsListener.MemberChangedException
            && sources.stream().anyMatch(StoredCause::hadKeys));
  }

  /** Returns the properties whose values the failure shows: a parser does not know their names. */
  List<String> suspects(Throwable failure) {
    return sources.stream()
        .flatMap(source -> source.values().entrySet().stream())
        .filter(
            stored ->
                causes(failure).anyMatch(cause -> shows(cause, String.valueOf(stored.getValue()))))
        .map(stored -> stored.getKey())
        .toList();
  }

  private static boolean shows(Throwable cause, String value) {
    if (cause instanceof TypeMismatchException mismatch) {
      return isPartOf(value, mismatch.getValue());
    } else if (cause instanceof ConversionFailedException conversion) {
      return isPartOf(value, conversion.getValue());
    }
    String message = Objects.requireNonNullElse(cause.getMessage(), "");
    return !(cause instanceof BeansException) // it quotes the names of beans
        && !value.isEmpty()
        && Stream.of("'", "\"").anyMatch(quote -> message.contains(quote + value + quote));
  }

  /** The text that could not be converted may be made of several values. */
  private static boolean isPartOf(String value, Object text) {
    return text != null
        && (value.isEmpty() ? text.toString().isEmpty() : text.toString().contains(value));
  }

  /** The application's own code may reject a value with any exception. */
  private boolean failedBeanTakesStoredValue(Throwable failure) {
    List<Throwable> causes = causes(failure).toList();
    for (int i = causes.size() - 1; i >= 0; i--) {
      if (causes.get(i) instanceof BeanCreationException innermost) {
        // After these two, the bean's code has not run, and the causes show the value.
        return !(innermost instanceof UnsatisfiedDependencyException
                || innermost instanceof ConfigurationPropertiesBindException)
            && takesStoredValue(innermost.getBeanName());
      }
    }
    return false;
  }

  private boolean takesStoredValue(String bean) {
    if (beans == null
        || bean == null
        || !beans.containsBeanDefinition(bean)
        || !(beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition)) {
      return false;
    }
    Set<String> stored = inEffect();
    PlaceholderReferences references = references();
    List<Class<?>> types = new ArrayList<>();
    List<AnnotatedElement> elements = new ArrayList<>();
    collectInputs(definition, types, elements);
    return elements.stream()
            .flatMap(element -> Arrays.stream(element.getAnnotations()))
            .flatMap(each -> AnnotationUtils.getAnnotationAttributes(each).values().stream())
            .anyMatch(value -> value instanceof String text && references.refers(text, stored))
        || types.stream().anyMatch(type -> bindsAny(type, references.withReferring(stored)));
  }

  /** Returns the stored properties that no other source overrides. */
  private Set<String> inEffect() {
    return sources.stream()
        .flatMap(source -> source.values().keySet().stream())
        .filter(
            name ->
                SettingsSources.of(environment).stream()
                    .filter(source -> source.containsProperty(name))
                    .findFirst()
                    .filter(SettingsSources::isStore)
                    .isPresent())
        .collect(Collectors.toSet());
  }

  private PlaceholderReferences references() {
    return new PlaceholderReferences(environment.getPropertySources());
  }

  /** Collects the types that a bean is made from, and the places that may have placeholders. */
  private static void collectInputs(
      RootBeanDefinition definition, List<Class<?>> types, List<AnnotatedElement> elements) {
    List<Executable> code = new ArrayList<>();
    if (definition.getResolvedFactoryMethod() != null) {
      code.add(definition.getResolvedFactoryMethod());
    }
    Class<?> type = ClassUtils.getUserClass(definition.getResolvableType().toClass());
    types.add(type);
    code.addAll(List.of(type.getDeclaredConstructors()));
    code.forEach(each -> types.addAll(List.of(each.getParameterTypes())));
    ReflectionUtils.doWithMethods(
        type, code::add, method -> !method.isAnnotationPresent(Bean.class));
    elements.addAll(code);
    code.forEach(each -> elements.addAll(List.of(each.getParameters())));
    ReflectionUtils.doWithFields(
        type,
        field -> {
          elements.add(field);
          types.add(field.getType());
        });
  }

  private static boolean bindsAny(Class<?> type, Set<String> names) {
    ConfigurationProperties bound =
        AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
    return bound != null
        && names.stream()
            .map(name -> ConfigurationPropertyName.adapt(name, '.'))
            .anyMatch(ConfigurationPropertyName.adapt(bound.prefix(), '.')::isAncestorOf);
  }
}
