package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import java.util.List;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;

/** Lets the imports follow settings from sources that Spring adds after it has loaded them. */
final class LateSettingsListener implements ApplicationListener<SpringApplicationEvent> {

  private static final System.Logger LOG = System.getLogger(LateSettingsListener.class.getName());

  /** False if this application only serves another one: Spring Cloud's bootstrap, or a refresh. */
  private boolean ownsImports;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent loaded) {
      ConfigurableEnvironment environment = loaded.getEnvironment();
      ownsImports =
          DefaultProperties.get(environment, ConfigPreview.PROPERTY, ConfigPreview.class)
              .filter(found -> found.isOf(environment))
              .isPresent();
    } else if (event instanceof ApplicationPreparedEvent prepared && ownsImports) {
      // Initializers and tests have added their sources, and no condition has been evaluated.
      followServers(prepared.getApplicationContext().getEnvironment());
    }
  }

  private static void followServers(ConfigurableEnvironment environment) {
    OpenSources.in(environment)
        .filter(open -> !open.hasStarted())
        .ifPresent(open -> open.imports().forEach(each -> each.followServers(environment)));
  }

  /**
   * Follows {@code @PropertySource}, too. Fails if the member, which has started for an import,
   * would run with other settings than the application's.
   */
  static void beforeBeans(ConfigurableEnvironment environment) {
    followServers(environment);
    List<ConfigurationPropertyName> ignored = ignoredByMember(environment);
    if (!ignored.isEmpty()) {
      throw new MemberChangedException(
          "the member has started for the balsa: import, but these settings changed afterwards: "
              + ImportSettings.describe(ignored, environment)
              + ". Move them to application.yml, the environment or the command line, together with"
              + " the values of their placeholders and the property that activates their profile");
    }
  }

  /** Returns the member's settings that stored values change, which would fail the next start. */
  static List<String> changedByStore(ConfigurableEnvironment environment) {
    List<ConfigurationPropertyName> changed =
        ImportSettings.of(SettingsSources.withoutStore(environment))
            .differences(ImportSettings.of(SettingsSources.of(environment)));
    return ignoredByMember(environment).stream()
        .filter(changed::contains)
        .map(Object::toString)
        .toList();
  }

  private static List<ConfigurationPropertyName> ignoredByMember(
      ConfigurableEnvironment environment) {
    return OpenSources.in(environment).map(OpenSources::imports).orElse(List.of()).stream()
        .filter(StoreImport::usesMember)
        .limit(1) // the first has started it
        .flatMap(imported -> imported.outdatedSettings(environment).stream())
        .filter(ImportSettings::isEssentialToMember)
        .toList();
  }

  /** Warns of all that an import could not follow, once no more sources can come. */
  static void warn(StoreImport imported, ConfigurableEnvironment environment) {
    List<ConfigurationPropertyName> outdated = imported.outdatedSettings(environment);
    if (!outdated.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          imported.getName()
              + " was read before these settings got their present values: "
              + ImportSettings.describe(outdated, environment)
              + ". If the import should use them, too, move them to application.yml, the"
              + " environment or the command line");
    }
    if (LoadingProperties.configureVault(imported.missedNames(), SettingsSources.of(environment))) {
      LOG.log(
          System.Logger.Level.WARNING,
          imported.getName()
              + " has settings for Vault, but got its own from another import, so Vault may have"
              + " been read without them. Move either to application.yml, the environment or the"
              + " command line");
    }
  }

  /** Thrown if the member's settings have changed since it has started. */
  static final class MemberChangedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    MemberChangedException(String message) {
      super(message);
    }
  }
}
