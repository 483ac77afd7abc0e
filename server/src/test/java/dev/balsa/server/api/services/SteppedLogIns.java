package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutResponse;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.FixedJwtKeys;
import dev.balsa.server.state.auth.Passwords;
import dev.balsa.server.state.auth.TokenProvider;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The real services without threads: reads, entries and background tasks wait for the test. */
final class SteppedLogIns extends DirectReplica implements Clock {

  enum Tokens {
    SIMPLE,
    JWT
  }

  final Queue<Runnable> reads = new ArrayDeque<>();
  final Queue<Runnable> entries = new ArrayDeque<>();
  final Queue<Runnable> tasks = new ArrayDeque<>();
  final AuthState users;
  final ApiServices services;
  long nanos;

  /** The caller in the header of the last proposed entry. */
  Caller lastCaller;

  private final Store store = Store.open(new MemoryBackend(), StoreConfig.forHeap(1 << 20));
  private final Authority authority;
  private final Applier applier;
  private final Server server;
  private final ManagedChannel channel;
  private long index;

  SteppedLogIns(Tokens kind, boolean cachesPasswords) throws IOException {
    AuthConfig.TokenKind tokenKind =
        kind == Tokens.SIMPLE
            ? AuthConfig.DEFAULT.tokens()
            : FixedJwtKeys.tokens("HS256", new byte[0], bytes("secret").toByteArray(), 300);
    TokenProvider tokens = tokenKind.create(this, new Random(1));
    users = AuthState.load(store, tokens);
    authority = new Authority(users, tokens, Passwords.MIN_COST, cachesPasswords, new Random(2));
    applier = new Applier(store, ClusterState.load(store), users);
    services = new ApiServices(api(), ApiSettings.DEFAULT, new Metrics(), this);
    String name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addServices(services.services())
            .build()
            .start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    addUser("root", authority.hash("root"));
    change(() -> users.grantRole("root", "root"));
    change(users::enable);
  }

  /** Applies a change of users or roles ahead of the waiting entries. */
  void change(Supplier<EtcdError> change) {
    store.beginBatch();
    assertNull(change.get());
    store.commitBatch(++index, TERM);
  }

  void addUser(String name, String hash) {
    change(
        () ->
            users.addUser(
                AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(hash).build(), 0));
  }

  void changePassword(String name, String hash) {
    var request = AuthUserChangePasswordRequest.newBuilder().setName(name).setHashedPassword(hash);
    change(() -> users.changePassword(request.build(), 0));
  }

  void addUnrelatedRole() {
    change(() -> users.addRole("role" + index));
  }

  Future<AuthenticateResponse> logIn(String name, String password) {
    return AuthGrpc.newFutureStub(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build());
  }

  Future<PutResponse> put(String token, String key) {
    return KVGrpc.newFutureStub(TestUsers.with("token", token, channel))
        .put(putOf(key, "").build());
  }

  /** Runs the oldest step of a queue; false if there is none. */
  static boolean step(Queue<Runnable> queue) {
    Runnable step = queue.poll();
    if (step != null) {
      step.run();
    }
    return step != null;
  }

  /** Runs the oldest read, or else entry, or else task; false if there is none. */
  boolean step() {
    return step(reads) || step(entries) || step(tasks);
  }

  /** Runs steps until a call has ended. */
  <T> T finish(Future<T> call) throws InterruptedException, ExecutionException {
    while (!call.isDone()) {
      assertTrue(step(), "the call waits for nothing");
    }
    return call.get();
  }

  /** The text of the error with which a call ends. */
  String errorOf(Future<?> call) {
    return Status.fromThrowable(assertThrows(ExecutionException.class, () -> finish(call)))
        .getDescription();
  }

  @Override
  public Authority authority() {
    return authority;
  }

  @Override
  public void linearize(ReadReply reply) {
    reads.add(() -> reply.ready(store.view()));
  }

  @Override
  public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
    byte[] data = CommandCodec.encode(nextRequestId(), kind, body, caller);
    lastCaller = caller;
    reply.encoded(data);
    entries.add(
        () -> {
          store.beginBatch();
          CommandOutcome outcome = applier.apply(++index, data).outcome();
          store.commitBatch(index, TERM);
          entries.add(() -> reply.done(outcome)); // a change may follow in the same batch
        });
  }

  @Override
  public boolean execute(Runnable task) {
    return tasks.add(task);
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
    store.close();
    super.close();
  }
}
