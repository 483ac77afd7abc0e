package dev.balsa.spring.test;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.ClientFactory;
import dev.balsa.spring.JsonMaps;
import java.util.List;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Adds the server of {@link WithBalsa} to the application context of a test. */
final class BalsaContextCustomizerFactory implements ContextCustomizerFactory {

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return AskedServer.by(testClass)
        .<ContextCustomizer>map(Customizer::new)
        .orElseGet(() -> AskedServer.isForTheTestAlone(testClass) ? new WithoutServer() : null);
  }

  /** Equal ones share an application context. */
  private record WithoutServer() implements ContextCustomizer {

    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      EarlyStart.replaceDefaultEndpoint(context.getEnvironment());
    }
  }

  /** Equal ones share an application context. */
  private record Customizer(AskedServer asked) implements ContextCustomizer {

    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      EmbeddedBalsa balsa = EarlyServer.in(context.getEnvironment(), asked);
      DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
      beans.registerSingleton("embeddedBalsa", balsa);
      beans.registerDisposableBean("embeddedBalsa", balsa::close); // also if the start fails
      RootBeanDefinition connection =
          new RootBeanDefinition(BalsaConnectionDetails.class, () -> balsa::clientBuilder);
      connection.setPrimary(true); // the application may have one for its real cluster
      beans.registerBeanDefinition("embeddedBalsaConnection", connection);
      RootBeanDefinition faults = new RootBeanDefinition(Faults.class, balsa::faults);
      faults.setLazyInit(true);
      beans.registerBeanDefinition(FaultRepairListener.BEAN, faults);
      beans.registerBeanDefinition(
          "embeddedBalsaClientRegistrar",
          new RootBeanDefinition(ClientRegistrar.class, () -> new ClientRegistrar(context, balsa)));
    }
  }

  /**
   * Gives a slice such as {@code @WebMvcTest}, which has no auto-configuration, a client and {@link
   * JsonMaps}. As a bean without an order, it runs after the configuration classes have been read.
   */
  private record ClientRegistrar(ConfigurableApplicationContext context, EmbeddedBalsa balsa)
      implements BeanDefinitionRegistryPostProcessor {

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
      if (lacks(BalsaClient.class)) {
        RootBeanDefinition client = new RootBeanDefinition(BalsaClient.class, this::connect);
        client.setLazyInit(true);
        registry.registerBeanDefinition("balsaClient", client);
      }
      if (lacks(JsonMaps.class) && !registry.isBeanNameInUse("balsaJsonMaps")) {
        RootBeanDefinition maps =
            new RootBeanDefinition(JsonMaps.class, () -> new JsonMaps(context));
        maps.setLazyInit(true);
        registry.registerBeanDefinition("balsaJsonMaps", maps);
      }
    }

    private boolean lacks(Class<?> type) {
      return context.getBeanFactory().getBeanNamesForType(type, true, false).length == 0;
    }

    private BalsaClient connect() {
      BalsaClient.Builder client =
          ClientFactory.settings(
              balsa.clientBuilder(),
              Binder.get(context.getEnvironment()).bindOrCreate("balsa", BalsaProperties.class),
              context.getBeanProvider(SslBundles.class).getIfAvailable());
      return ClientFactory.build(client, context.getEnvironment());
    }
  }
}
