package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ValueCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.util.SerializationUtils;

/** The README's recipe for Spring Session. */
@Configuration
@EnableSpringHttpSession
class Sessions {
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final ObjectInputFilter CLASSES =
      ObjectInputFilter.Config.createFilter(
          "java.lang.*;java.time.*;java.util.*;org.springframework.session.*;org.springframework.security.**;!*");

  @Bean
  MapSessionRepository sessionRepository(BalsaClient client) {
    ValueCodec<Session> codec = ValueCodec.ofBytes(SerializationUtils::serialize, Sessions::read);
    var sessions =
        new MapSessionRepository(
            client.kv().map("sessions/", codec).expiringAfter(TIMEOUT).asMap());
    sessions.setDefaultMaxInactiveInterval(TIMEOUT);
    return sessions;
  }

  static Session read(byte[] bytes) throws IOException, ClassNotFoundException {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      in.setObjectInputFilter(CLASSES);
      return (Session) in.readObject();
    }
  }
}
