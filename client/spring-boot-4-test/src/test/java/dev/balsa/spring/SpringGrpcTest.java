package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.grpc.server.NettyGrpcServerFactory;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/** An application with Spring Boot's starters for gRPC, which use Netty without shading. */
class SpringGrpcTest {

  @EnableAutoConfiguration
  static class Application {
    final List<String> customized = new CopyOnWriteArrayList<>();

    @Bean
    BindableService service() {
      return () -> ServerServiceDefinition.builder("shop.Orders").build();
    }

    @Bean
    ServerBuilderCustomizer<NettyServerBuilder> server() {
      return builder -> customized.add(builder.getClass().getName());
    }

    @Bean
    GrpcChannelBuilderCustomizer<NettyChannelBuilder> channels() {
      return (_, builder) -> customized.add(builder.getClass().getName());
    }
  }

  @Test
  void theApplicationsServerAndChannelsKeepTheirTransportAndCustomizers() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        var app =
            new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(
                    "--balsa.endpoints=" + balsa.endpoints().getFirst(),
                    "--spring.grpc.server.address=127.0.0.1",
                    "--spring.grpc.server.port=0")) {
      String address = URI.create(balsa.endpoints().getFirst()).getAuthority();
      app.getBean(GrpcChannelFactory.class).createChannel(address).shutdownNow();
      assertEquals(
          List.of(NettyServerBuilder.class.getName(), NettyChannelBuilder.class.getName()),
          app.getBean(Application.class).customized);
      assertEquals(1, app.getBeansOfType(NettyGrpcServerFactory.class).size());
      app.getBean(BalsaClient.class).kv().put("greeting", "hello").await();
    }
  }
}
