package dev.balsa.client.engine.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.ServerError;
import dev.balsa.api.WriteId;
import dev.balsa.client.FakeSettings;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.threads.Callbacks;
import dev.balsa.client.engine.threads.ClientTimer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Events go into the core, and the test reads its effects. Nothing is sent. */
class DispatchCoreTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final BytesValue TICKET = BytesValue.of(new WriteId(7, 1, 0, 0).encode());
  private static final Status EXPIRED =
      Status.UNAUTHENTICATED.withDescription(ServerError.INVALID_AUTH_TOKEN.text());

  private final FakeSettings fake = new FakeSettings();
  private final ClientSettings settings = fake.settings();
  private final ClientTimer timer = new ClientTimer(settings.environment());
  private final EndpointPool endpoints =
      new EndpointPool(settings, timer, () -> "", () -> {}, () -> {}, cluster -> {});
  private final TokenCache tokens =
      new TokenCache(settings, this::issueToken, new Callbacks(settings, timer));
  private final WriteTickets tickets = new WriteTickets(0);
  private final DispatchCore core =
      new DispatchCore(
          endpoints, tokens, new RestoreDetector(timer, null), tickets, settings.environment());

  /** The latest attempt of each write. */
  private final Map<String, Attempt<?, ?>> attempts = new HashMap<>();

  private long nowNanos;
  private int logins;

  @AfterEach
  void close() {
    endpoints.close();
  }

  @BeforeEach
  void theFirstWriteWaitsForAConnectionATokenAndATicket() {
    assertEquals("", put("first"));
    fake.connect();
    assertEquals("LogIn", after(core::recheck));
    assertEquals("FetchTicket", logIn());
    assertEquals("Send first", after(step -> core.ticketAnswered(TICKET, null, step)));
    assertEquals("Succeed first", answer("first"));
  }

  @Test
  void aQuietClientsWriteIsSentInItsCallersStep() {
    nowNanos += TIMEOUT.toNanos();
    assertEquals("Send a", put("a"));
    nowNanos += TIMEOUT.toNanos();
    assertEquals("FetchTicket, Send b", put("b"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"abcL", "cbaL", "aLbc", "bLca", "caLb", "cLab"})
  void writesKeepTheirOrderHoweverTheRefusalsAndTheNewTokenArrive(String arrivals) {
    List.of("a", "b", "c").forEach(this::put);
    assertEquals("LogIn", arrive(arrivals.charAt(0)));
    assertEquals("", put("d"));
    assertEquals("", arrive(arrivals.charAt(1)));
    assertEquals("", arrive(arrivals.charAt(2)));
    assertEquals("", put("e"));
    assertEquals("Send a, Send b, Send c, Send d, Send e", arrive(arrivals.charAt(3)));
  }

  private String arrive(char what) {
    return what == 'L' ? logIn() : refuse(String.valueOf(what), EXPIRED);
  }

  @Test
  void aFailedLoginEndsTheWritesThatWaitForIt() {
    put("a");
    refuse("a", EXPIRED);
    put("b");
    assertEquals(
        "Fail a, Fail b",
        after(step -> core.loginEnded(new IllegalStateException("refused"), step)));
  }

  @Test
  void aRetryKeepsItsIdAndHoldsBackNoOtherWrite() {
    put("a");
    WriteId id = attempts.get("a").writeId;
    assertEquals(
        "SetAlarm",
        refuse(
            "a",
            Status.RESOURCE_EXHAUSTED.withDescription(
                ServerError.REQUEST_TOO_MANY_REQUESTS.text())));
    assertEquals("Send b", put("b"));
    nowNanos += TimeUnit.MILLISECONDS.toNanos(50);
    assertEquals("Send a", after(core::tick));
    assertEquals(id, attempts.get("a").writeId);
  }

  @Test
  void anAnswerOrACancellationMakesRoomForOneWrite() {
    IntStream.range(0, RequestQueue.MAX_IN_FLIGHT).forEach(i -> put("w" + i));
    assertEquals("", put("a") + put("b") + put("c"));
    assertEquals("Succeed w0, Send a", answer("w0"));
    assertEquals("Cancel, Send b", after(step -> core.cancelled(attempts.get("w1").call, step)));
    assertEquals("", answer("w1"));
  }

  @Test
  void aLateWriteIsCancelledAndThenAbandoned() {
    put("a");
    nowNanos += TIMEOUT.toNanos();
    assertEquals("Cancel", after(core::tick));
    nowNanos += TimeUnit.SECONDS.toNanos(1);
    assertEquals("Abandon", after(core::tick));
    assertEquals("Fail a with an unknown outcome", refuse("a", Status.CANCELLED));
  }

  @Test
  void closingEndsEachWriteOnceAndTellsWhichMayHaveArrived() {
    put("a");
    put("b");
    refuse("b", EXPIRED);
    assertEquals("Cancel, Fail a with an unknown outcome, Fail b", after(core::closed));
    assertEquals("", answer("a"));
    assertEquals("Fail c", put("c"));
  }

  private String put(String key) {
    PutRequest message = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    Call<PutRequest, PutResponse> call =
        new Call<>(
            Request.of(KVGrpc.getPutMethod(), message, RetrySafety.ONCE, TIMEOUT),
            new Outside(),
            Context.ROOT,
            new WriteIdentity(tickets, RetrySafety.ONCE, key.hashCode()),
            new Outside());
    return after(step -> core.submitted(call, step));
  }

  private String answer(String key) {
    return after(step -> core.answered(attempts.get(key), step));
  }

  private String refuse(String key, Status status) {
    Attempt<?, ?> attempt = attempts.get(key);
    attempt.onClose(status, new Metadata());
    attempt.abandon(); // after the end, this only marks the request as written
    return after(step -> core.failed(attempt, step));
  }

  private String logIn() {
    tokens.logIn((token, failure) -> {}, thrown -> {});
    assertEquals("token" + logins, tokens.current());
    return after(step -> core.loginEnded(null, step));
  }

  private <Q, A> CompletableFuture<A> issueToken(Request<Q, A> login) {
    var response = AuthenticateResponse.newBuilder().setToken("token" + ++logins).build();
    return CompletableFuture.completedFuture(
        login.method().parseResponse(response.toByteString().newInput()));
  }

  /** Returns the effects of an event, and of the checks of the queue that it asks for. */
  private String after(Consumer<Step> event) {
    Step step = new Step(nowNanos, null);
    event.accept(step);
    List<String> effects = new ArrayList<>();
    step.effects().forEach(each -> effects.add(note(each)));
    if (step.hasTurn) {
      effects.add(after(next -> core.turnEnded(step, next)));
    }
    effects.removeIf(String::isEmpty);
    return String.join(", ", effects);
  }

  private String note(Effect effect) {
    String kind = effect.getClass().getSimpleName();
    if (effect instanceof Effect.Send send) {
      attempts.put(keyOf(send.attempt().call), send.attempt());
      return kind + " " + keyOf(send.attempt().call);
    } else if (effect instanceof Effect.Outcome end) {
      boolean unknown = end instanceof Effect.Fail failed && failed.mayHaveHadEffect();
      return kind + " " + keyOf(end.call()) + (unknown ? " with an unknown outcome" : "");
    }
    return effect instanceof Effect.RecheckLater ? after(core::recheck) : kind;
  }

  private static String keyOf(Call<?, ?> call) {
    return ((PutRequest) call.request.message()).getKey().toStringUtf8();
  }

  /** The test brings the events itself, and the core calls no listener. */
  private static final class Outside implements CallHost, ResponseListener<PutResponse> {
    @Override
    public void succeeded(PutResponse response, boolean immediate) {
      throw new AssertionError("the core has called a listener");
    }

    @Override
    public void failed(RuntimeException failure, boolean mayHaveHadEffect) {
      throw new AssertionError("the core has called a listener", failure);
    }

    @Override
    public void failed(Attempt<?, ?> attempt) {}

    @Override
    public <A> void answered(Attempt<?, A> attempt) {}

    @Override
    public void aborted(Call<?, ?> call, Throwable thrown) {}

    @Override
    public void cancelled(Call<?, ?> call) {}
  }
}
