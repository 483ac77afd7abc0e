package dev.balsa.spring.config.failure;

import dev.balsa.spring.config.imports.StorePropertySource;
import java.text.ParseException;
import java.time.DateTimeException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.PlaceholderResolutionException;

/** Decides whether a stored value, or a missing one, may have caused a failed start. */
record StoredCause(List<StorePropertySource> sources, ReadRecorder reads, Throwable failure) {

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 50;

  /** The web server has no bean. These hold its settings in Spring Boot 3 and 4. */
  private static final Set<String> SERVER_SETTINGS =
      Set.of(
          "org.springframework.boot.autoconfigure.web.ServerProperties",
          "org.springframework.boot.web.server.autoconfigure.ServerProperties");

  private static final List<Class<? extends Throwable>> PARSER_ERRORS =
      List.of(IllegalArgumentException.class, DateTimeException.class, ParseException.class);

  <T> Stream<T> causes(Class<T> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(type::isInstance)
        .map(type::cast);
  }

  boolean isPossible() {
    // A store at revision 1 has never been written, as in a test, and has nothing to lose.
    boolean written = sources.stream().anyMatch(source -> source.seenRevision() != 1);
    return !suspects().isEmpty()
        || (!reads.open.lackSettings()
            && sources.stream().anyMatch(StorePropertySource::wasMalformed))
        || (written && causes(Throwable.class).anyMatch(StoredCause::mayLackProperty));
  }

  private static boolean mayLackProperty(Throwable cause) {
    if (cause instanceof BindException bind) {
      return bind.getProperty() == null || bind.getProperty().getValue().toString().contains("${");
    }
    return cause instanceof PlaceholderResolutionException
        || cause instanceof BindValidationException
        || Stream.of(cause.getStackTrace())
            .limit(1)
            .anyMatch(frame -> frame.getMethodName().equals("getRequiredProperty"));
  }

  /** Returns the stored properties that the failed code has read, or that its error quotes. */
  Set<String> suspects() {
    if (reads.open.lackSettings()) {
      // The missing settings may protect the member's ports. An outage must not open them.
      return quotedBy(causes(Throwable.class));
    }
    // Spring records no dependency on a bean that is looked up, but a parser shows its input.
    Set<String> suspects = quotedBy(PARSER_ERRORS.stream().flatMap(this::causes));
    suspects.addAll(readByFailedCode());
    return suspects;
  }

  private Set<String> quotedBy(Stream<Throwable> errors) {
    String text = errors.map(Throwable::getMessage).toList().toString().replace('"', '\'');
    return sources.stream()
        .flatMap(source -> source.values().entrySet().stream())
        .filter(
            stored -> text.contains("'" + stored.getValue() + "'") || isBadMapKey(stored.getKey()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Spring Boot converts the key of a map before it reads the value. */
  private boolean isBadMapKey(String property) {
    var name = ConfigurationPropertyName.adapt(property, '.');
    return causes(BindException.class).anyMatch(bind -> bind.getName().isAncestorOf(name))
        && causes(ConversionFailedException.class)
            .anyMatch(key -> property.contains("" + key.getValue()));
  }

  private Set<String> readByFailedCode() {
    Map<String, Object> inputs = reads.inputsOf(failedBeans());
    if (causes(BindException.class).count() == 0) { // Spring Boot has accepted the log levels
      inputs.keySet().removeIf(name -> name.startsWith("logging.level."));
    }
    // If Spring could not convert a text, only the values in that text matter.
    Stream.concat(
            causes(TypeMismatchException.class).map(TypeMismatchException::getValue),
            causes(ConversionFailedException.class).map(ConversionFailedException::getValue))
        .filter(String.class::isInstance)
        .findFirst()
        .ifPresent(text -> inputs.values().removeIf(value -> !overlap("" + value, "" + text)));
    return inputs.keySet();
  }

  private static boolean overlap(String value, String text) {
    return text.contains(value) || value.contains(text) || value.contains("${");
  }

  private List<String> failedBeans() {
    return causes(BeanCreationException.class)
        .filter(cause -> cause.getBeanName() != null)
        .reduce((outer, inner) -> inner)
        .map(
            cause ->
                cause instanceof UnsatisfiedDependencyException
                        && cause.getCause() instanceof NoSuchBeanDefinitionException
                    ? List.<String>of() // its code has not run
                    : List.of(cause.getBeanName()))
        .orElseGet(() -> reads.beansOf(runningClasses()));
  }

  /** Spring names no bean if one fails after its creation, as a listener or lifecycle does. */
  private Set<String> runningClasses() {
    Set<String> classes = new HashSet<>();
    for (Throwable cause : causes(Throwable.class).toList()) {
      Stream.of(cause.getStackTrace())
          .map(StackTraceElement::getClassName)
          .takeWhile(name -> !name.equals(SpringApplication.class.getName()))
          .forEach(classes::add);
    }
    if (classes.stream().anyMatch(name -> name.contains("WebServer"))) {
      classes.addAll(SERVER_SETTINGS);
    }
    return classes;
  }
}
