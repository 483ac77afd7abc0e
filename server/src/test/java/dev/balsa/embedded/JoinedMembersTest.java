package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.MemberInfo;
import dev.balsa.client.Put;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.FileDamage;
import dev.balsa.programs.Ports;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Instances of an application, each with a member, form a cluster with {@code join()}. */
@Timeout(180)
class JoinedMembersTest {

  @TempDir Path directory;

  private final int[] ports = Ports.free(3);
  private final String addresses =
      Arrays.stream(ports).mapToObj(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  private final List<EmbeddedBalsa> instances = new ArrayList<>();
  private final Said log = new Said();

  @AfterEach
  void closeAll() {
    instances.parallelStream().forEach(EmbeddedBalsa::close);
  }

  private EmbeddedBalsa.Builder joining() {
    return EmbeddedBalsa.builder().join(addresses).log(log);
  }

  private EmbeddedBalsa.Builder instance(int index) {
    return joining().port(ports[index]).temporaryDirectory(directory.resolve("app-" + index));
  }

  private EmbeddedBalsa.Builder withDirectory(int index) {
    return joining()
        .port(ports[index])
        .clientPort(Ports.free())
        .directory(directory.resolve("app-" + index));
  }

  private EmbeddedBalsa started(EmbeddedBalsa.Builder builder) {
    EmbeddedBalsa balsa = builder.startAsync();
    instances.add(balsa);
    return balsa;
  }

  private void startThree(UnaryOperator<EmbeddedBalsa.Builder> settings) {
    for (int i = 0; i < 3; i++) {
      started(settings.apply(withDirectory(i)));
    }
    awaitStarts();
  }

  /** Ends as soon as one start fails, because the others would wait for that member for ever. */
  private void awaitStarts() {
    Eventually.value(
        "all instances are ready",
        Duration.ofMinutes(2),
        log::toString,
        _ -> !instances.stream().map(each -> each.ready().getNow(null)).toList().contains(null));
  }

  private static long put(BalsaClient client, String key, String value) {
    return client.kv().put(Put.of(key, value).idempotent()).await().revision();
  }

  private static String get(EmbeddedBalsa balsa, String key) {
    return balsa.client().kv().get(key).await().orElseThrow().valueText();
  }

  @Test
  void threeInstancesShareTheirDataAndOneWhoseMemberIsDownUsesTheOthers() throws Exception {
    startThree(same -> same);
    EmbeddedBalsa first = instances.get(0);
    put(first.client(), "greeting", "hello");
    assertEquals("hello", get(instances.get(2), "greeting"));
    assertTrue(instances.stream().allMatch(each -> each.member(0).isVoter()));

    List<String> own = first.client().endpoints();
    try (KeyRangeCache cache = KeyRangeCache.follow(first.client(), KeyRange.prefix("greeting"))) {
      cache.ready().toCompletableFuture().join();
      awaitClientUrls(first);
      first.member(0).stop();
      cache.awaitRevision(put(first.client(), "greeting", "hi")).toCompletableFuture().join();
      assertEquals("hi", cache.get("greeting").orElseThrow().valueText());
      assertNotEquals(own, first.client().endpoints());

      first.member(0).start();
      assertEquals(own, first.client().endpoints());
      assertEquals("hi", get(first, "greeting"));
    }
  }

  @Test
  void writesThatAreUnderWayWhenTheirMemberDiesTakeEffectExactlyOnce() throws Exception {
    startThree(secured());
    EmbeddedBalsa first = instances.get(0);
    awaitClientUrls(first);
    Eventually.until(
        "a write ticket",
        () ->
            !first
                .client()
                .raw()
                .read(WriteMethods.getTicketMethod(), Empty.getDefaultInstance())
                .await()
                .getValue()
                .isEmpty());
    try (BalsaClient client = first.clientBuilder().requestTimeout(Duration.ofMinutes(1)).build()) {
      List<Reply<PutResult>> puts = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        puts.add(client.kv().put("stock", "sold"));
      }
      puts.get(0).await();
      first.member(0).serving().orElseThrow().abort(() -> {});
      first.member(0).stop();
      assertEquals(300, puts.stream().map(put -> put.await().revision()).distinct().count());
      assertEquals(300, client.kv().get("stock").await().orElseThrow().version());
    }
  }

  @Test
  @Tag("extended")
  void aLeaseKeepsItsTimeWhileAllInstancesAreReplacedWithTlsUsersAndEncryption() throws Exception {
    UnaryOperator<EmbeddedBalsa.Builder> settings = secured();
    startThree(settings);
    long startNanos = System.nanoTime();
    long lease = instances.get(0).client().leases().grantUnattended(Duration.ofHours(1)).await();
    Eventually.value(
        "ten seconds of the lease pass", () -> secondsLeft(lease), seen -> seen <= 3_590);
    for (int i = 0; i < 3; i++) {
      instances.get(i).close();
      instances.set(i, settings.apply(withDirectory(i)).start());
    }
    closeAll();
    instances.clear();
    startThree(settings);
    long left = secondsLeft(lease);
    assertTrue(left <= 3_592, left + " s left");
    assertTrue(left >= 3_598 - Duration.ofNanos(System.nanoTime() - startNanos).toSeconds());
  }

  private long secondsLeft(long lease) {
    return instances.get(0).client().leases().info(lease).await().remainingSeconds();
  }

  /** A linearizable read shows what the other members have published before they were ready. */
  private static void awaitClientUrls(EmbeddedBalsa balsa) {
    assertTrue(
        balsa.client().cluster().members().await().stream()
            .noneMatch(each -> each.clientUrls().isEmpty()));
  }

  @Test
  @Tag("extended")
  void closingTheLeaderHandsOverSoThatNoWriteFails() {
    // No election after a timeout could help within the requests' timeout.
    startThree(builder -> builder.flag("election-timeout", "12000"));
    EmbeddedBalsa leader =
        instances.stream().filter(each -> each.leader().isPresent()).findAny().orElseThrow();
    leader.close();
    for (EmbeddedBalsa each : instances) {
      if (each != leader) {
        assertTrue(each.client().kv().put("a", "1").await().revision() > 1);
      }
    }
  }

  private void startThreeSecured(UnaryOperator<EmbeddedBalsa.Builder> settings) throws Exception {
    UnaryOperator<EmbeddedBalsa.Builder> secured = secured();
    startThree(builder -> secured.apply(settings.apply(builder)));
  }

  private UnaryOperator<EmbeddedBalsa.Builder> secured() throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "authority");
    var own = authority.issue("app", TestAuthority.Wish.of("app", "127.0.0.1"));
    Path key = directory.resolve("key");
    Files.writeString(
        key,
        Base64.getEncoder()
            .encodeToString("0123456789abcdefghijklmnopqrstuv".getBytes(StandardCharsets.UTF_8)));
    return builder ->
        builder
            .tls(own.certificate(), own.key(), authority.certificate())
            .encryptionKey(key)
            .flag("root-password", "secret")
            .flag("strict-reconfig-check", "false")
            .user("root", "secret");
  }

  @Test
  @Tag("extended")
  void withTlsUsersAndEncryptionARemovedInstanceIsNotifiedAndUsesTheOthers() throws Exception {
    startThreeSecured(same -> same);
    EmbeddedBalsa removed =
        instances.stream().filter(each -> each.leader().isEmpty()).findAny().orElseThrow();
    assertTrue(removed.endpoints().get(0).startsWith("https://"));
    awaitClientUrls(removed);
    EmbeddedBalsa other = instances.get(instances.get(0) == removed ? 1 : 0);
    var unused = other.client().cluster().remove(removed.member(0).id()).await();
    assertTrue(new StateLog(removed).await(EmbeddedState.REMOVED).cause().isPresent());
    put(removed.client(), "a", "1");
    assertEquals("1", get(other, "a"));
    assertEquals(EmbeddedState.REMOVED, removed.state());
  }

  @Test
  @Tag("extended")
  void withTlsUsersAndEncryptionADamagedInstanceRebuildsItselfWhileItsClientWrites()
      throws Exception {
    startThreeSecured(builder -> builder.flag("balsa-verify-interval", "500ms"));
    EmbeddedBalsa victim = instances.get(0);
    awaitClientUrls(victim);
    put(victim.client(), "before", "1");
    long formerId = victim.member(0).id();
    FileDamage.FLIPPED_BYTE.inflict(FileDamage.largest(directory.resolve("app-0"), ".wal"));
    Eventually.until(
        "it votes with a new ID",
        () -> {
          put(victim.client(), "meanwhile", "2");
          return victim.member(0).id() != formerId && victim.member(0).isVoter();
        });
    assertEquals("1", get(victim, "before"));
    assertTrue(Files.isDirectory(directory.resolve("app-0/removed-damaged")));
  }

  @Test
  @Tag("extended")
  void instancesWithTemporaryStorageTakeAFreeListedPortAndLeaveWhenTheyClose() {
    for (int i = 1; i < 3; i++) {
      started(instance(i));
    }
    EmbeddedBalsa last =
        started(joining().name("last").temporaryDirectory(directory.resolve("last")));
    awaitStarts();
    put(last.client(), "a", "1");
    instances.get(0).close();
    Thread.currentThread().interrupt(); // as after shutdownNow()
    instances.get(1).close();
    assertTrue(Thread.interrupted());
    assertEquals(
        List.of("last"),
        last.client().cluster().members().await().stream().map(MemberInfo::name).toList());
    assertEquals("1", get(last, "a"));
  }

  @Test
  @Tag("extended")
  void instancesThatStartTogetherOnOneHostShareOutTheListedPorts() {
    List<CompletableFuture<EmbeddedBalsa>> starts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      EmbeddedBalsa.Builder builder =
          EmbeddedBalsa.builder()
              .directory(directory.resolve("app-" + i))
              .join(addresses)
              .log(new Said())
              .startTimeout(Duration.ofMinutes(1));
      starts.add(CompletableFuture.supplyAsync(builder::start, task -> new Thread(task).start()));
    }
    starts.forEach(start -> instances.add(start.join()));
    assertEquals(3, instances.stream().map(each -> each.member(0).name()).distinct().count());
  }

  @Test
  @Tag("extended")
  void aMemberThatWasRemovedForItsAbsenceJoinsAgain() {
    startThree(builder -> builder.flag("balsa-observer-timeout", "1s"));
    EmbeddedBalsa fourth =
        started(withDirectory(0).port(Ports.free()).directory(directory.resolve("app-3")));
    put(fourth.ready().join().client(), "a", "1");
    long formerId = fourth.member(0).id();
    fourth.member(0).stop();
    awaitThreeMembers(fourth.client());
    fourth.member(0).start();
    assertNotEquals(formerId, fourth.member(0).id());
    assertEquals("1", get(fourth, "a"));
  }

  /** Without client ports, the client has no other member to use meanwhile. */
  @Test
  @Tag("extended")
  void aCacheOutlastsAnAutomaticRemovalButNotAnOperators() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    UnaryOperator<EmbeddedBalsa.Builder> settings =
        builder -> builder.joinSecret(secret).clientPort(-1).flag("balsa-observer-timeout", "1s");
    startThree(settings);
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    EmbeddedBalsa fourth =
        started(settings.apply(joining()).port(Ports.free()).directory(directory.resolve("app-3")));
    BalsaClient other = instances.get(0).client();
    try (KeyRangeCache cache =
        KeyRangeCache.follow(fourth.ready().join().client(), KeyRange.prefix("a"))) {
      cache.ready().toCompletableFuture().join();
      StateLog states = new StateLog(fourth);
      // The reply comes on the thread that also answers heartbeats.
      fourth.member(0).memberApi().membership().moveLeader(1, refusal -> resumed.join());
      try {
        awaitThreeMembers(other);
      } finally {
        resumed.complete(null);
      }
      var removed = states.await(EmbeddedState.REMOVED);
      assertTrue(removed.cause().isPresent());
      assertTrue(states.await(EmbeddedState.RUNNING).cause().isEmpty());
      cache.awaitRevision(put(other, "a", "1")).toCompletableFuture().join();
      assertEquals("1", cache.get("a").orElseThrow().valueText());

      var unused = other.cluster().remove(fourth.member(0).id()).await();
      assertThrows(CompletionException.class, cache.ended().toCompletableFuture()::join);
      assertThrows(UnavailableException.class, () -> cache.get("a"));
    }
  }

  private static void awaitThreeMembers(BalsaClient client) {
    Eventually.value(
        "three members", () -> client.cluster().members().await(), all -> all.size() <= 3);
  }

  @Test
  void aProgramThatAddsJoinKeepsItsData() {
    try (EmbeddedBalsa alone =
        EmbeddedBalsa.builder().directory(directory.resolve("app-0")).start()) {
      put(alone.client(), "a", "1");
    }
    startThree(same -> same);
    assertEquals("1", get(instances.get(2), "a"));
  }

  @Test
  void aStartInTheBackgroundNamesAClientPortThatIsTaken() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      started(withDirectory(0));
      started(withDirectory(1).clientPort(taken.getLocalPort()));
      started(withDirectory(2));
      String message = assertThrows(CompletionException.class, this::awaitStarts).getMessage();
      assertTrue(message.contains("cannot listen on 127.0.0.1:" + taken.getLocalPort()), message);
    }
  }

  @Test
  void aStartThatTimesOutNamesTheAddressesThatDoNotAnswer() {
    EmbeddedStateTest.assertTimeoutNames("127.0.0.1:" + ports[1], instance(0).name("app-0"));
  }

  private static BalsaConfig configOf(EmbeddedBalsa balsa) {
    return balsa.member(0).config();
  }

  @Test
  void onlyAMemberThatJoinsHasProductionDefaults() {
    BalsaConfig joined = configOf(started(instance(0)));
    assertEquals(new AutoCompaction.Periodic(Duration.ofMinutes(10)), joined.autoCompaction());
    assertEquals(Duration.ofSeconds(3), joined.electionTimeout());
    assertFalse(joined.get(HttpSettings.ENABLE_GRPC_GATEWAY));
    assertEquals("127.0.0.1", joined.listenPeerUrls().get(0).getHost());
    assertNotEquals(0, joined.listenClientUrls().get(0).getPort());
    assertEquals(
        new AutoCompaction.Off(), configOf(started(EmbeddedBalsa.builder())).autoCompaction());
  }

  @Test
  void theGatewayIsOnlyOnIfTheConsoleIsAskedFor() {
    assertFalse(hasGateway(instance(0).flag("balsa-console", "off")));
    assertFalse(hasGateway(instance(1).listen()));
    assertTrue(hasGateway(instance(2).flag("balsa-console", "read-only")));
  }

  private boolean hasGateway(EmbeddedBalsa.Builder builder) {
    return configOf(started(builder)).get(HttpSettings.ENABLE_GRPC_GATEWAY);
  }

  @Test
  void contradictorySettingsAreRefusedWithAdvice() {
    assertRefused("join() needs addresses", () -> EmbeddedBalsa.builder().join(" , "));
    assertRefused("require join()", EmbeddedBalsa.builder().port(ports[0])::start);
    assertRefused("does not join", EmbeddedBalsa.builder().voters(5)::start);
    assertRefused("cannot be combined with members()", instance(0).members(3)::start);
    assertRefused("only one of clientPort()", instance(0).clientPort(0).listen()::start);
  }

  private static void assertRefused(String advice, Executable start) {
    String message = assertThrows(IllegalArgumentException.class, start).getMessage();
    assertTrue(message.contains(advice), message);
  }
}
