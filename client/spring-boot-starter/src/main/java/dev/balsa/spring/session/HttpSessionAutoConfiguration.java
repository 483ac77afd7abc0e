package dev.balsa.spring.session;

import dev.balsa.client.BalsaClient;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.session.MapSession;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.util.StringUtils;

/**
 * Auto-configuration of {@code balsa.session.enabled}. It comes before Spring Boot's own, which
 * then registers the filter and applies the settings of the cookie.
 */
@AutoConfiguration(
    beforeName = {HttpSessionAutoConfiguration.BOOT_3, HttpSessionAutoConfiguration.BOOT_4})
@Conditional(HttpSessionAutoConfiguration.Enabled.class)
@EnableConfigurationProperties(HttpSessionProperties.class)
public class HttpSessionAutoConfiguration {

  static final String BOOT_3 =
      "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration";
  static final String BOOT_4 =
      "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration";

  private static final String ENABLED = HttpSessionProperties.PREFIX + ".enabled";

  /** Binds the property, because a comparison with "true" would take "on" or a typo for false. */
  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Binder.get(context.getEnvironment()).bind(ENABLED, Boolean.class).orElse(false);
    }
  }

  @Bean
  @ConditionalOnMissingClass("org.springframework.session.Session")
  static BeanFactoryPostProcessor balsaSessionLibraryCheck() {
    return refusal(
        "needs the dependency org.springframework.session:spring-session-core, or with Spring Boot"
            + " 4 org.springframework.boot:spring-boot-session");
  }

  @Bean
  @ConditionalOnMissingClass({BOOT_3, BOOT_4})
  static BeanFactoryPostProcessor balsaSessionModuleCheck() {
    return refusal("needs the dependency org.springframework.boot:spring-boot-session");
  }

  @Bean
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
  static BeanFactoryPostProcessor balsaSessionServletCheck() {
    return refusal("supports only servlet applications, and this one uses WebFlux");
  }

  private static BeanFactoryPostProcessor refusal(String reason) {
    return beans -> {
      throw new IllegalStateException(ENABLED + " " + reason);
    };
  }

  /** The repository, which an application without a web server gets, too. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SessionRepository.class)
  static class Stored {

    private static final String BEAN = "balsaSessionRepository";

    @Bean
    static BeanFactoryPostProcessor balsaSessionRepositoryCheck() {
      return beans -> {
        for (String name : beans.getBeanNamesForType(SessionRepository.class, true, false)) {
          if (!name.equals(BEAN)) {
            throw new IllegalStateException(
                ("%s is set, but the bean \"%s\" is a SessionRepository, too: remove it. If it is"
                        + " the class Sessions from Balsa's manual, its sessions stay valid")
                    .formatted(ENABLED, name));
          }
        }
      };
    }

    @Bean(BEAN)
    StoreSessionRepository balsaSessionRepository(
        BalsaClient client,
        HttpSessionProperties properties,
        ObjectProvider<SessionIdGenerator> ids,
        ApplicationContext context) {
      List<String> allowed = new ArrayList<>(properties.allowedClasses());
      var beans = context.getAutowireCapableBeanFactory();
      if (AutoConfigurationPackages.has(beans)) {
        AutoConfigurationPackages.get(beans).forEach(own -> allowed.add(own + ".**"));
      }
      return new StoreSessionRepository(
          client,
          properties.prefix(),
          new SessionSerializer(allowed, context.getClassLoader()),
          ids.getIfAvailable(UuidSessionIdGenerator::getInstance),
          timeout(context.getEnvironment()));
    }

    /** Reads the properties by name, because their classes differ between Spring Boot 3 and 4. */
    private static Duration timeout(Environment environment) {
      return Stream.of("spring.session.timeout", "server.servlet.session.timeout")
          .map(name -> Binder.get(environment).bind(name, String.class).orElse(""))
          .filter(StringUtils::hasText)
          .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS))
          .findFirst()
          .orElse(MapSession.DEFAULT_MAX_INACTIVE_INTERVAL);
    }
  }

  /** The filter that replaces the servlet container's sessions. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SessionRepository.class)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  @EnableSpringHttpSession
  static class Filtered {}
}
