package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.session.MapSession;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.Session;
import org.springframework.util.SerializationUtils;

/** Two instances share their HTTP sessions: Spring Session keeps them in {@code asMap()}. */
class SpringSessionTest {

  /** Anyone who may write the keys chooses the bytes, so only the expected classes are read. */
  private static final ObjectInputFilter SESSION_CLASSES =
      ObjectInputFilter.Config.createFilter(
          "org.springframework.session.MapSession;java.lang.*;java.time.*;java.util.*;!*");

  private LocalInstances instances;
  private SharedMap<Session> stored;
  private MapSessionRepository first;
  private MapSessionRepository second;

  @BeforeEach
  void startTwoInstances(@TempDir Path directory) throws IOException {
    instances = new LocalInstances(directory, 2);
    EmbeddedBalsa one = instances.startPeer(0);
    EmbeddedBalsa other = instances.startPeer(1);
    stored = sessions(one);
    first = new MapSessionRepository(stored.asMap());
    second = new MapSessionRepository(sessions(other).asMap());
  }

  private static SharedMap<Session> sessions(EmbeddedBalsa instance) {
    ValueCodec<Session> codec =
        ValueCodec.ofBytes(SerializationUtils::serialize, SpringSessionTest::deserialize);
    return instance.ready().join().client().kv().map("sessions/", codec);
  }

  private static Session deserialize(byte[] bytes) throws IOException, ClassNotFoundException {
    try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      in.setObjectInputFilter(SESSION_CLASSES);
      return (Session) in.readObject();
    }
  }

  @AfterEach
  void stopTheInstances() {
    instances.close();
  }

  @Test
  void aUserLogsInOnOneInstanceAndOutOnTheOther() {
    MapSession anonymous = first.createSession();
    anonymous.setAttribute("cart", "milk");
    first.save(anonymous);

    MapSession loggedIn = second.findById(anonymous.getId());
    String id = loggedIn.changeSessionId();
    loggedIn.setAttribute("user", "ada");
    second.save(loggedIn);

    assertNull(first.findById(anonymous.getId()));
    assertEquals("milk", first.findById(id).getAttribute("cart"));
    assertEquals("ada", first.findById(id).getAttribute("user"));

    first.deleteById(id);
    assertNull(second.findById(id));
  }

  @Test
  void theInstanceThatFindsAnExpiredSessionRemovesItForAll() {
    MapSession idle = first.createSession();
    idle.setLastAccessedTime(Instant.now().minus(Duration.ofDays(1)));
    first.save(idle);
    assertEquals(Set.of(idle.getId()), stored.asMap().keySet());

    assertNull(second.findById(idle.getId()));
    assertEquals(Set.of(), stored.asMap().keySet());
  }
}
