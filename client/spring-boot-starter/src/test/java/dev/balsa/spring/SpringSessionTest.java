package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.pages.Examples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.session.MapSession;

/** Two instances share their HTTP sessions with the recipe for Spring Session. */
class SpringSessionTest {

  private LocalInstances instances;
  private BalsaClient client;
  private Sessions first;
  private Sessions second;

  @BeforeEach
  void startTwoInstances(@TempDir Path directory) throws IOException {
    instances = new LocalInstances(directory, 2);
    EmbeddedBalsa one = instances.startPeer(0);
    EmbeddedBalsa other = instances.startPeer(1);
    client = one.ready().join().client();
    first = new Sessions(client);
    second = new Sessions(other.ready().join().client());
  }

  private List<String> storedKeys() {
    return client.kv().get(Get.prefix("sessions/")).await().kvs().stream()
        .map(it -> it.key().utf8())
        .toList();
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
    assertEquals(List.of("sessions/" + Sessions.hash(idle.getId())), storedKeys());

    assertNull(second.findById(idle.getId()));
    assertEquals(List.of(), storedKeys());
  }

  @Test
  void aRequestInFlightRevivesNoSessionThatWasDeletedOrHasExpired() {
    for (boolean changesId : List.of(false, true)) {
      MapSession created = first.createSession();
      first.save(created);
      MapSession inFlight = second.findById(created.getId());
      first.deleteById(created.getId());
      String id = changesId ? inFlight.changeSessionId() : inFlight.getId();
      second.save(inFlight);
      first.save(created);
      assertNull(first.findById(id));
      assertEquals(List.of(), storedKeys());
    }

    MapSession idle = first.createSession();
    MapSession inFlight = second.findById(idle.getId());
    idle.setLastAccessedTime(Instant.now().minus(Duration.ofDays(1)));
    first.save(idle);
    second.save(inFlight);
    assertNull(first.findById(idle.getId()));
  }

  @Test
  void aSessionIsSavedTwiceAfterItsIdHasChangedAndTheOldIdStaysDead() {
    String old = first.createSession().getId();
    MapSession inFlight = second.findById(old);
    MapSession login = first.findById(old);
    String id = login.changeSessionId();
    first.save(login);
    login.setAttribute("user", "ada");
    first.save(login);
    second.save(inFlight);
    assertEquals(List.of("sessions/" + Sessions.hash(id)), storedKeys());
    assertEquals("ada", second.findById(id).getAttribute("user"));
  }

  @Test
  void eachChangeOfASavedSessionsIdEndsThePreviousOne() {
    MapSession session = first.createSession();
    for (int i = 0; i < 3; i++) {
      String id = session.changeSessionId();
      first.save(session);
      assertEquals(List.of("sessions/" + Sessions.hash(id)), storedKeys());
      assertTrue(second.findById(id).getAttributeNames().isEmpty());
    }
  }

  @Test
  void theStoreHasNoSessionsId() {
    MapSession session = first.createSession();
    String old = session.getId();
    String id = session.changeSessionId();
    first.save(session);
    var stored = client.kv().get(Get.prefix("sessions/")).await().kvs().getFirst();
    String bytes = stored.key().utf8() + stored.value().utf8();
    assertFalse(bytes.contains(id) || bytes.contains(old), bytes);
    assertEquals(id, second.findById(id).getOriginalId());
    assertNull(second.findById(Sessions.hash(id)));
  }

  @Test
  void aSessionThatIsNeverUsedAgainExpiresInTheStore() {
    MapSession session = first.createSession();
    first.save(session);
    long lease =
        client.kv().get("sessions/" + Sessions.hash(session.getId())).await().orElseThrow().lease();
    assertEquals(30, client.leases().info(lease).await().grantedSeconds() / 60);
  }

  @Test
  void jsonMapsRefuseSessionsBecauseTheirAttributesWouldBeLost() {
    try (var context = new GenericApplicationContext()) {
      context.registerBean(ObjectMapper.class, JsonMapsTest::kebabCaseMapper);
      context.refresh();
      JsonMaps maps = new JsonMaps(context);
      String message =
          assertThrows(IllegalArgumentException.class, () -> maps.codec(MapSession.class))
              .getMessage();
      assertTrue(message.contains("would lose the field"), message);
    }
  }

  @Test
  void theReadmeShowsThisRecipe() throws IOException {
    Path starter = Examples.root().resolve("client/spring-boot-starter");
    String source =
        Files.readString(starter.resolve("src/test/java/dev/balsa/spring/Sessions.java"));
    String recipe = source.substring(source.indexOf("@Configuration")).replaceAll("\\s", "");
    assertTrue(
        Files.readString(starter.resolve("README.md")).replaceAll("\\s", "").contains(recipe));
  }
}
