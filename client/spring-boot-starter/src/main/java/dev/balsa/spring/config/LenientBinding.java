package dev.balsa.spring.config;

import dev.balsa.spring.config.imports.Redaction;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Lets a running application skip invalid values and bind the others. At startup such a value is
 * still an error, as in Spring Boot.
 */
final class LenientBinding implements ConfigurationPropertiesBindHandlerAdvisor {

  /**
   * Set while this thread binds leniently. Not static, because there is only one instance of this
   * bean.
   */
  @SuppressWarnings("ThreadLocalUsage")
  private final ThreadLocal<RejectedProperties> current = new ThreadLocal<>();

  /** Binds leniently, and collects the rejected properties. */
  <T> T during(RejectedProperties rejected, Supplier<T> binding) {
    current.set(rejected);
    try {
      return binding.get();
    } finally {
      current.remove();
    }
  }

  @Override
  public BindHandler apply(BindHandler handler) {
    RejectedProperties rejected = current.get();
    return rejected == null ? handler : new Handler(handler, rejected);
  }

  /** Records errors instead of throwing them. */
  private static final class Handler extends AbstractBindHandler {
    private final RejectedProperties rejected;

    private Handler(BindHandler parent, RejectedProperties rejected) {
      super(parent);
      this.rejected = rejected;
    }

    @Override
    public Object onFailure(
        ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) {
      if (error instanceof BindValidationException invalid) {
        invalid.getValidationErrors().getAllErrors().forEach(each -> add(name, each, invalid));
      } else if (error instanceof UnboundConfigurationPropertiesException) {
        rejected.add(error.getMessage()); // everything else is bound by now
      } else {
        ConfigurationProperty property = context.getConfigurationProperty();
        rejected.add(
            name,
            property == null ? null : property.getOrigin(),
            "not a valid " + target.getType() + ": " + Redaction.reason(error));
      }
      return target.getValue() == null ? null : target.getValue().get();
    }

    private void add(
        ConfigurationPropertyName bean, ObjectError error, BindValidationException invalid) {
      if (!(error instanceof FieldError field)) { // concerns several, so reject all
        rejected.add(bean, null, Redaction.reason(error));
        return;
      }
      ConfigurationPropertyName name =
          bean.append(ConfigurationPropertyName.adapt(field.getField(), '.'));
      invalid.getValidationErrors().getBoundProperties().stream()
          .filter(each -> each.getName().equals(name)) // the name as written in the configuration
          .findFirst()
          .ifPresentOrElse(
              each -> rejected.add(each.getName(), each.getOrigin(), Redaction.reason(field)),
              () -> rejected.add(name, null, Redaction.reason(field)));
    }
  }
}
