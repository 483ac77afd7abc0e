package dev.balsa.server.api.recipe;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.AuthenticatedProposals;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.KeptRequest;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.TxnCost;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Calls to a replica that return futures. A failed call completes with the exception of its {@link
 * EtcdError}, or with the store's exception. Thread-safe.
 */
public final class ReplicaCalls {

  /** In the API, a single zero byte as the range end means no upper bound. */
  private static final ByteString OPEN_END = ByteString.copyFrom(new byte[] {0});

  private final MemberApi memberApi;
  private final CallIdentity identity;
  private final AuthenticatedProposals onBehalf;
  private final BiPredicate<EtcdError, Runnable> repeats;

  /** Calls whose writes do not wait for room. */
  public ReplicaCalls(MemberApi memberApi, Credentials credentials) {
    this(memberApi, credentials, (error, step) -> false);
  }

  /**
   * @param credentials of the client: every call and every watch needs its permissions; a token may
   *     expire between two calls
   * @param repeats whether it will run the step that repeats a write after this error; if the
   *     client leaves before that, the write's future never completes
   */
  public ReplicaCalls(
      MemberApi memberApi, Credentials credentials, BiPredicate<EtcdError, Runnable> repeats) {
    this.repeats = repeats;
    this.memberApi = memberApi;
    this.identity = new CallIdentity(memberApi.authority(), credentials);
    this.onBehalf = new AuthenticatedProposals(memberApi.writes(), memberApi.authority(), identity);
  }

  /** Checks whether a range may be read now; returns the error, or null. */
  StatusRuntimeException refusal(KeyRange range) {
    ByteString key = ByteString.copyFrom(range.key());
    ByteString end =
        range.isSingle()
            ? ByteString.EMPTY
            : range.end().length == 0 ? OPEN_END : ByteString.copyFrom(range.end());
    EtcdError refused = identity.check((now, caller) -> now.mayRead(caller, key, end));
    return refused == null ? null : refused.asException();
  }

  CallIdentity identity() {
    return identity;
  }

  MemberApi memberApi() {
    return memberApi;
  }

  /** Proposes a transaction, with the same checks as for a client's own. */
  public CompletableFuture<OpResult.TxnResult> txn(TxnRequest request) {
    if (request.getCompareList().stream().anyMatch(compare -> compare.getKey().isEmpty())) {
      return CompletableFuture.failedFuture(EtcdError.EMPTY_KEY.asException());
    }
    CompletableFuture<CommandOutcome> done = new CompletableFuture<>();
    // Added first, so that it runs on the apply thread, before a compaction can remove anything.
    CompletableFuture<OpResult.TxnResult> result = done.thenApply(this::withReads);
    propose(CommandKind.TXN, request.toByteArray(), TxnCost.puts(request), done);
    return result;
  }

  /** The transactions of locks and elections read only the participant's own key. */
  private OpResult.TxnResult withReads(CommandOutcome outcome) {
    try (ResultReader reader =
        memberApi.reads().view().read(((CommandOutcome.Executed) outcome).deferred())) {
      return (OpResult.TxnResult) reader.load(Long.MAX_VALUE);
    }
  }

  /**
   * Deletes one key.
   *
   * @param key not empty
   */
  public CompletableFuture<OpResult.DeleteResult> delete(ByteString key) {
    if (key.isEmpty()) {
      return CompletableFuture.failedFuture(EtcdError.EMPTY_KEY.asException());
    }
    byte[] body = DeleteRangeRequest.newBuilder().setKey(key).build().toByteArray();
    return propose(CommandKind.DELETE_RANGE, body, 0)
        .thenApply(outcome -> (OpResult.DeleteResult) ((CommandOutcome.Executed) outcome).result());
  }

  /** Grants a lease with an id chosen by the server; returns the id. */
  public CompletableFuture<Long> grantLease(long ttlSeconds) {
    long ttl = Math.max(ttlSeconds, memberApi.leases().minLeaseTtlSeconds());
    long id = Math.max(1, memberApi.writes().nextRequestId() & Long.MAX_VALUE);
    byte[] body = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build().toByteArray();
    return propose(CommandKind.LEASE_GRANT, body, TxnCost.LEASE_BYTES)
        .thenApply(outcome -> ((CommandOutcome.LeaseGranted) outcome).id());
  }

  /** Proposes a transaction with the server's own permissions, whatever the client's are by now. */
  void cleanUp(TxnRequest request, CommandReply reply) {
    memberApi.writes().propose(CommandKind.TXN, request.toByteArray(), Caller.SERVER, reply);
  }

  /** Revokes a lease granted by {@link #grantLease}, which deletes its keys. */
  void revokeOwnLease(long id, CommandReply reply) {
    byte[] body = LeaseRevokeRequest.newBuilder().setID(id).build().toByteArray();
    memberApi.writes().propose(CommandKind.LEASE_REVOKE, body, Caller.SERVER, reply);
  }

  /** Renews a lease for its full time; also completes if that fails or the lease is gone. */
  CompletableFuture<Void> renewLease(long id) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    memberApi
        .leases()
        .keepAlive(
            id,
            new LeaseReply() {
              @Override
              public void lease(
                  long revision, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys) {
                done.complete(null);
              }

              @Override
              public void failed(EtcdError error) {
                done.complete(null);
              }
            });
    return done;
  }

  private CompletableFuture<CommandOutcome> propose(CommandKind kind, byte[] body, long costBytes) {
    CompletableFuture<CommandOutcome> done = new CompletableFuture<>();
    propose(kind, body, costBytes, done);
    return done;
  }

  private void propose(
      CommandKind kind, byte[] body, long costBytes, CompletableFuture<CommandOutcome> done) {
    KeptRequest kept = new KeptRequest(kind, body);
    CommandReply reply =
        outcome -> {
          if (!(outcome instanceof CommandOutcome.Failed failed)) {
            done.complete(outcome);
          } else if (!repeats.test(
              failed.error(), () -> propose(kind, kept.body(), costBytes, done))) {
            done.completeExceptionally(failed.error().asException());
          }
        };
    EtcdError full = costBytes == 0 ? null : memberApi.writes().quotaError(kind, body, costBytes);
    if (full == null) {
      onBehalf.propose(kind, body, reply.instead(kept::encoded, reply::done));
    } else {
      reply.done(new CommandOutcome.Failed(full));
    }
  }

  /** Executes a linearizable read, in the background. */
  public CompletableFuture<OpResult.RangeResult> read(Op.Range range) {
    CompletableFuture<OpResult.RangeResult> done = new CompletableFuture<>();
    memberApi
        .reads()
        .linearize(
            ReadReply.of(
                view -> {
                  StatusRuntimeException refused = refusal(range.range());
                  if (refused != null) {
                    done.completeExceptionally(refused);
                  } else if (!memberApi.background().execute(() -> complete(done, view, range))) {
                    done.completeExceptionally(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
                  }
                },
                error -> done.completeExceptionally(error.asException())));
    return done;
  }

  private static void complete(
      CompletableFuture<OpResult.RangeResult> done, View view, Op.Range range) {
    OpResult.RangeResult result;
    try {
      result = view.range(range);
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
      return;
    }
    done.complete(result);
  }
}
