package dev.balsa.spring.config.failure;

import dev.balsa.spring.config.failure.ReadRecorder.Phase;
import dev.balsa.spring.config.imports.Redaction;
import dev.balsa.spring.config.imports.StorePropertySource;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Decides whether a stored value, or a missing one, may have caused a failed start.
 *
 * <p>A failure that begins in a driver or client is not blamed on a value. It counts as such if no
 * binding has failed, and its innermost exception is not the application's own, a parser's, an
 * {@link IllegalArgumentException}, or one of {@link #CHECKS}.
 *
 * <p>The failed code is the bean, its configuration class, the beans that it gets by injection or
 * from a provider, and the processors of bean definitions. If the bean has the application context,
 * all beans count.
 */
record StoredCause(
    List<StorePropertySource> sources, ReadRecorder reads, ApplicationFailedEvent start) {

  /** The exceptions of a check, unlike those of a driver or client whose service is down. */
  private static final String CHECKS =
      "(java.(lang|time|util.[A-Z])|jakarta.validation|org.springframework.(beans|boot|core)).*";

  <T> Stream<T> causes(Class<T> type) {
    return Redaction.causes(start.getException()).filter(type::isInstance).map(type::cast);
  }

  boolean isPossible() {
    // A store at revision 1 has never been written, as in a test, and has nothing to lose.
    boolean written = sources.stream().anyMatch(source -> source.seenRevision() != 1);
    boolean malformed = sources.stream().anyMatch(StorePropertySource::wasMalformed);
    Throwable root = causes(Throwable.class).reduce((outer, inner) -> inner).orElseThrow();
    boolean check = rejectsInput(root) || isOwn(root) || root.getClass().getName().matches(CHECKS);
    return ((check || causes(BindException.class).count() > 0) && !suspects().isEmpty())
        || (malformed && !reads.open.lackSettings())
        || (written && causes(Throwable.class).anyMatch(StoredCause::mayLackProperty));
  }

  /** Whether its package begins like that of the application, as in {@code com.example}. */
  private boolean isOwn(Throwable cause) {
    return start.getSpringApplication().getAllSources().stream()
        .map(source -> source.toString().replaceFirst("(?:class )?((\\w+\\.){0,2}).*", "$1"))
        .anyMatch(own -> cause.getClass().getName().matches(own.isEmpty() ? "[^.]*" : own + ".*"));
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
    String errors =
        causes(Throwable.class)
            .filter(cause -> !(cause instanceof BeansException)) // it quotes the names of beans
            .map(cause -> String.valueOf(cause.getMessage()).replace('"', '\''))
            .collect(Collectors.joining("' '", "'", "'"));
    // Missing settings may protect the member's ports. An outage must not open them.
    Set<String> suspects = new TreeSet<>(reads.open.lackSettings() ? Set.of() : inputs(errors));
    sources.stream()
        .flatMap(source -> source.values().entrySet().stream())
        .filter(stored -> isQuoted("" + stored.getValue(), errors) || isBadMapKey(stored.getKey()))
        .forEach(stored -> suspects.add(stored.getKey()));
    return suspects;
  }

  /** The application's own exception need not use quotation marks. */
  private boolean isQuoted(String value, String errors) {
    String mark = causes(Throwable.class).anyMatch(this::isOwn) ? "\\W" : "'";
    return (!value.isEmpty() && errors.split(mark + Pattern.quote(value) + mark, 2).length > 1)
        || causes(BindException.class)
            .map(BindException::getProperty)
            .anyMatch(bound -> bound != null && value.equals("" + bound.getValue()));
  }

  /** Spring Boot converts the key of a map before it reads the value. */
  private boolean isBadMapKey(String property) {
    var name = ConfigurationPropertyName.adapt(property, '.');
    return causes(BindException.class).anyMatch(bind -> bind.getName().isAncestorOf(name))
        && causes(ConversionFailedException.class)
            .anyMatch(key -> property.contains("" + key.getValue()));
  }

  /** Code also fails for many reasons other than the values that it has read. */
  private Set<String> inputs(String errors) {
    boolean rejected = causes(Throwable.class).anyMatch(StoredCause::rejectsInput);
    var inputs = reads.inputsOf(failedReaders(), name -> rejected || errors.contains(name));
    if (causes(BindException.class).count() == 0) { // Spring Boot has accepted the log levels
      inputs.keySet().removeIf(name -> name.startsWith("logging.level."));
    }
    // If Spring could not convert a text, only the values in that text matter.
    Stream.concat(
            causes(TypeMismatchException.class).map(TypeMismatchException::getValue),
            causes(ConversionFailedException.class).map(ConversionFailedException::getValue))
        .filter(String.class::isInstance)
        .findFirst()
        .ifPresent(text -> inputs.values().removeIf(v -> !overlap(relaxed(v), relaxed(text))));
    return inputs.keySet();
  }

  private static boolean rejectsInput(Throwable cause) {
    return Redaction.isOfParser(cause)
        || (cause instanceof BeansException && cause.getCause() == null);
  }

  /** An expression may have made {@code READ_ONLY} of {@code read-only}. */
  private static String relaxed(Object text) {
    return text.toString().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static boolean overlap(String value, String text) {
    return text.contains(value) || value.contains(text) || value.contains("${");
  }

  private Set<Object> failedReaders() {
    Set<Object> readers = new HashSet<>(Set.of(Phase.PREPARATION, Phase.DEFINITIONS));
    var classes = Set.copyOf(causes(Throwable.class).flatMap(ReadRecorder::classesIn).toList());
    boolean lacksBean = causes(NoSuchBeanDefinitionException.class).count() > 0;
    boolean defining = classes.toString().contains(".PostProcessorRegistrationDelegate");
    if (lacksBean || !reads.open.isLoaded() || defining) {
      readers.addAll(Set.of(Phase.LOADING, Phase.CONDITIONS));
    }
    var innermost =
        causes(BeanCreationException.class)
            .filter(cause -> cause.getBeanName() != null)
            .reduce((outer, inner) -> inner);
    if (innermost.isEmpty()) { // a bean has failed after its creation, as a listener does
      reads.beansThat(bean -> bean.appearsIn(classes)).forEach(readers::add);
      classes.stream().filter(BeanDeclaration::isOfApplication).forEach(readers::add);
    } else if (!(lacksBean && innermost.get() instanceof UnsatisfiedDependencyException)) {
      readers.add(innermost.get().getBeanName()); // else its code has not run
    }
    return readers;
  }
}
