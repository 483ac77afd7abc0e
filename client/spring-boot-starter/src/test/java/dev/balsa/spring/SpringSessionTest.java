package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.embedded.PropertyCheckAutoConfiguration;
import dev.balsa.spring.session.HttpSessionAutoConfiguration;
import java.io.File;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.session.MapSession;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

/** Instances share their HTTP sessions. Each copy of a session stands for a request. */
class SpringSessionTest {

  record Cart(String item) implements Serializable {}

  private final EmbeddedBalsa balsa = EmbeddedBalsa.start();
  private final BalsaClient client = balsa.client();

  @AfterEach
  void stopTheServer() {
    balsa.close();
  }

  private ApplicationContextRunner application(String... properties) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                PropertyCheckAutoConfiguration.class, HttpSessionAutoConfiguration.class))
        .withBean(BalsaClient.class, () -> balsa.clientBuilder().build())
        .withPropertyValues("balsa.session.enabled=true")
        .withPropertyValues(properties);
  }

  @SuppressWarnings("unchecked") // the type of the sessions is not public
  private static void run(
      ApplicationContextRunner application, Consumer<SessionRepository<Session>> test) {
    application.run(context -> test.accept(context.getBean(SessionRepository.class)));
  }

  private static String create(SessionRepository<Session> sessions, String name, Object value) {
    Session session = sessions.createSession();
    session.setAttribute(name, value);
    sessions.save(session);
    return session.getId();
  }

  /** Loads a session as Spring's filter does. */
  private static Session request(SessionRepository<Session> sessions, String id) {
    Session session = sessions.findById(id);
    session.setLastAccessedTime(Instant.now());
    return session;
  }

  private List<KeyValue> stored() {
    return client.kv().get(Get.prefix("")).await().kvs();
  }

  private long minutesToLive() {
    return client.leases().info(stored().getFirst().lease()).await().grantedSeconds() / 60;
  }

  private static void assertSays(Throwable failure, String... parts) {
    for (String part : parts) {
      assertTrue(failure.getMessage().contains(part), failure.getMessage());
    }
  }

  @Test
  void aSlowRequestThatOnlyReadsUndoesNothing() {
    run(
        application(),
        sessions -> {
          String id = create(sessions, "cart", new ArrayList<String>());
          Session slow = request(sessions, id);
          slow.setAttribute("cart", slow.getAttribute("cart")); // as for a session-scoped bean

          Session quick = request(sessions, id);
          quick.<List<String>>getAttribute("cart").add("milk"); // in place
          quick.setLastAccessedTime(slow.getLastAccessedTime().plusSeconds(1));
          quick.setMaxInactiveInterval(Duration.ofHours(2));
          sessions.save(quick);
          sessions.save(slow);

          Session after = sessions.findById(id);
          assertEquals(List.of("milk"), after.getAttribute("cart"));
          assertEquals(quick.getLastAccessedTime(), after.getLastAccessedTime());
          assertEquals(Duration.ofHours(2), after.getMaxInactiveInterval());
          assertEquals(121, minutesToLive());
        });
  }

  @Test
  void aSecondSaveWritesOnlyWhatHasChangedSinceTheFirst() {
    run(
        application(),
        sessions -> {
          String id = create(sessions, "flash", "hello");
          Session first = request(sessions, id);
          first.removeAttribute("flash");
          first.setAttribute("step", 1);
          sessions.save(first);
          assertEquals(Set.of("step"), sessions.findById(id).getAttributeNames());

          Session second = request(sessions, id);
          second.setAttribute("step", 2);
          sessions.save(second);
          List<KeyValue> before = stored();
          sessions.save(first);
          assertEquals(before, stored());
        });
  }

  @Test
  void concurrentRequestsOfTwoInstancesKeepEachOthersAttributes() {
    run(application(), one -> run(application(), other -> writeConcurrently(List.of(one, other))));
  }

  private static void writeConcurrently(List<SessionRepository<Session>> instances) {
    String id = create(instances.getFirst(), "user", "ada");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, 20)
          .mapToObj(
              number -> {
                SessionRepository<Session> sessions = instances.get(number % 2);
                Session session = request(sessions, id);
                session.setAttribute("item-" + number, number);
                return CompletableFuture.runAsync(() -> sessions.save(session), threads);
              })
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertEquals(21, instances.getLast().findById(id).getAttributeNames().size());
  }

  @Test
  void aRequestInFlightRevivesNoSessionThatWasDeletedOrHasExpired() {
    run(
        application(),
        sessions -> {
          for (boolean changesId : List.of(false, true)) {
            for (boolean expires : List.of(false, true)) {
              String id = create(sessions, "user", "ada");
              Session inFlight = request(sessions, id);
              if (expires) {
                Session idle = sessions.findById(id);
                idle.setLastAccessedTime(Instant.now().minus(Duration.ofDays(1)));
                sessions.save(idle);
              } else {
                sessions.deleteById(id);
              }
              String last = changesId ? inFlight.changeSessionId() : id;
              inFlight.setAttribute("cart", "milk");
              sessions.save(inFlight);
              assertNull(sessions.findById(last));
              assertNull(sessions.findById(id));
              assertEquals(List.of(), stored());
            }
          }
        });
  }

  @Test
  void aNewIdTakesTheCurrentAttributesAndTheOldIdStaysDead() {
    run(
        application(),
        sessions -> {
          String old = create(sessions, "cart", "empty");
          Session login = request(sessions, old);
          Session inFlight = request(sessions, old);
          Session shopping = request(sessions, old);
          shopping.setAttribute("cart", "milk");
          sessions.save(shopping);

          String id = login.changeSessionId();
          login.setAttribute("user", "ada");
          sessions.save(login);
          inFlight.setAttribute("user", "eve");
          sessions.save(inFlight);

          assertNull(sessions.findById(old));
          assertEquals("milk", sessions.findById(id).getAttribute("cart"));
          assertEquals("ada", sessions.findById(id).getAttribute("user"));
          assertEquals(1, stored().size());
        });
  }

  @Test
  void aLogoutRightAfterAChangeOfTheIdEndsBothIds() {
    run(
        application(),
        sessions -> {
          Session session = request(sessions, create(sessions, "user", "ada"));
          sessions.deleteById(session.changeSessionId());
          assertEquals(List.of(), stored());
        });
  }

  @Test
  void theStoreHasNoSessionsId() {
    run(
        application("balsa.session.prefix=shop/sessions/"),
        sessions -> {
          Session session = sessions.createSession();
          String first = session.getId();
          assertFalse(stored().getFirst().value().utf8().contains(first));
          String id = session.changeSessionId();
          KeyValue stored = stored().getFirst();
          assertEquals("shop/sessions/" + Sessions.hash(id), stored.keyText());
          assertFalse(stored.value().utf8().contains(id) || stored.value().utf8().contains(first));
          assertNull(sessions.findById(Sessions.hash(id)));
        });
  }

  @Test
  void instancesWithTheRecipeOfTheLastReleaseShareTheSessions() {
    Sessions recipe = new Sessions(client);
    MapSession old = recipe.createSession();
    old.setAttribute("cart", "milk");
    recipe.save(old);
    run(
        application(),
        sessions -> {
          Session login = request(sessions, old.getId());
          assertEquals("milk", login.getAttribute("cart"));
          String id = login.changeSessionId();
          login.setAttribute("user", "ada");
          sessions.save(login);

          MapSession back = recipe.findById(id);
          assertEquals(Set.of("cart", "user"), back.getAttributeNames());
          back.setAttribute("cart", "tea");
          recipe.save(back);
          assertEquals("tea", sessions.findById(id).getAttribute("cart"));
        });
  }

  @Test
  void aSessionExpiresInTheStoreAfterSpringBootsTimeout() {
    String servlet = "server.servlet.session.timeout=";
    assertLivesFor(30, application());
    assertLivesFor(10, application(servlet + "600"));
    assertLivesFor(5, application(servlet + "600", "spring.session.timeout=5m"));
    run(
        application(servlet + "0"),
        sessions -> {
          assertFalse(sessions.findById(create(sessions, "user", "ada")).isExpired());
          assertEquals(0, stored().getFirst().lease());
        });
  }

  private void assertLivesFor(long minutes, ApplicationContextRunner application) {
    run(
        application,
        sessions -> {
          String id = create(sessions, "user", "ada");
          assertEquals(Duration.ofMinutes(minutes), sessions.findById(id).getMaxInactiveInterval());
          assertEquals(minutes, minutesToLive());
          sessions.deleteById(id);
        });
  }

  @Test
  void anAttributeThatWouldNotReadBackIsRefusedWithItsNameAndClass() {
    run(
        application(),
        sessions -> {
          String id = create(sessions, "list", new ArrayList<>());
          Session session = request(sessions, id);
          assertSays(
              assertThrows(
                  IllegalArgumentException.class,
                  () -> session.setAttribute("lock", List.of(new Object()))),
              "\"lock\": java.lang.Object does not implement Serializable");
          assertSays(
              assertThrows(
                  IllegalArgumentException.class,
                  () -> session.setAttribute("upload", new File("a"))),
              "\"upload\" has the class java.io.File",
              "add java.io.* to balsa.session.allowed-classes");

          session.<List<File>>getAttribute("list").add(new File("a"));
          assertSays(
              assertThrows(IllegalArgumentException.class, () -> sessions.save(session)),
              "\"list\" has the class java.io.File");
          assertEquals(List.of(), sessions.findById(id).getAttribute("list"));
        });
  }

  @Test
  void onlyAllowedClassesAndThoseOfTheApplicationAreRead() {
    List<Serializable> value = List.of(new Cart("milk"), new File("a"));
    List<String> ids = new ArrayList<>();
    run(
        application("balsa.session.allowed-classes=java.net.URL, java.io.File")
            .withInitializer(
                context ->
                    AutoConfigurationPackages.register(
                        (BeanDefinitionRegistry) context.getBeanFactory(), "dev.balsa")),
        sessions -> {
          ids.add(create(sessions, "cart", value));
          assertEquals(value, sessions.findById(ids.getFirst()).getAttribute("cart"));
        });
    run(
        application(),
        sessions ->
            assertSays(
                assertThrows(
                    IllegalArgumentException.class, () -> sessions.findById(ids.getFirst())),
                "a stored session has the class " + Cart.class.getName()));
  }

  @Test
  void aSessionWithAClassThatIsGoneCountsAsEnded() {
    ApplicationContextRunner application = application("balsa.session.allowed-classes=dev.**");
    run(
        application,
        before -> {
          String id = create(before, "cart", new Cart("milk"));
          run(
              application.withClassLoader(new FilteredClassLoader(Cart.class)),
              after -> assertNull(after.findById(id)));
        });
  }

  @Test
  void aStartThatCannotShareSessionsNamesTheCause() {
    application()
        .withClassLoader(new FilteredClassLoader("org.springframework.session"))
        .run(context -> assertSays(context.getStartupFailure(), "spring-session-core"));
    application()
        .withBean("sessions", SessionRepository.class, () -> new Sessions(client))
        .run(context -> assertSays(context.getStartupFailure(), "\"sessions\"", "remove it"));
    application("balsa.session.prefix=sessions")
        .run(context -> assertSays(context.getStartupFailure(), "separator"));
  }

  @Test
  void sessionsAreOffUnlessEnabled() {
    application("balsa.session.enabled=false")
        .run(context -> assertEquals(0, context.getBeansOfType(SessionRepository.class).size()));
  }
}
