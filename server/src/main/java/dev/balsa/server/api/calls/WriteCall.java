package dev.balsa.server.api.calls;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.AuthenticatedProposals;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.RequestParser;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import java.util.function.Function;

/**
 * One write, from the proposal to the response.
 *
 * <pre>
 *                                                                  whose thread
 *   propose     into the log, if the caller may ask for it         the connection's
 *   proposed    the call notes when consensus took it              node agent
 *   committed   and when a majority had it                         apply agent
 *   done        it was applied: the outcome goes to the loop       apply agent
 *   answer      the response is made and sent; or the call fails   the connection's
 * </pre>
 */
public final class WriteCall implements CommandReply {

  private final ApiContext context;
  private final CommandKind kind;
  private final UnaryCall call;
  private final Function<CommandOutcome, WireMessage> response;

  /** The request and its permission check; null while {@link #entry} contains the request. */
  private byte[] body;

  private Authority.AccessRule accessRule;

  /** The data of the log entry; null if it is not needed to repeat the request. */
  private byte[] entry;

  /** Whether the command carries the caller's identity; written before the command is proposed. */
  private boolean authenticated;

  private WriteCall(
      ApiContext context,
      CommandKind kind,
      byte[] body,
      UnaryCall call,
      Authority.AccessRule accessRule,
      Function<CommandOutcome, WireMessage> response) {
    this.context = context;
    this.kind = kind;
    this.body = body;
    this.call = call;
    this.accessRule = accessRule;
    this.response = response;
  }

  /**
   * Whether the store's quota has room for this many bytes. Otherwise the call fails or, if a
   * compaction will make room, the method gets its request again later.
   */
  public static boolean hasRoom(
      ApiContext context,
      CommandKind kind,
      long costBytes,
      UnaryCall call,
      UnaryMethod method,
      byte[] request) {
    EtcdError full = costBytes == 0 ? null : context.writes().quotaError(kind, request, costBytes);
    if (full != null
        && !ShortageWait.repeats(call, full, () -> method.serveOrFail(request, call))) {
      call.fail(full);
    }
    return full == null;
  }

  /**
   * Proposes a request and answers the call when it was applied. The replica refuses requests that
   * are too large for a log entry.
   *
   * @param body the request's bytes, spliced into the log entry
   * @param accessRule the preliminary permission check
   * @param response makes the response from any outcome except a failure; for an operation with
   *     reads, only what the audit log needs
   */
  public static void propose(
      ApiContext context,
      CommandKind kind,
      byte[] body,
      UnaryCall call,
      Authority.AccessRule accessRule,
      Function<CommandOutcome, WireMessage> response) {
    byte[] logged;
    try {
      // Members of etcd stop at an entry that their parser rejects.
      logged = context.cluster().isEtcdLog() ? RequestParser.canonical(kind, body) : body;
    } catch (InvalidProtocolBufferException e) {
      call.fail(StatusMapper.malformed(e));
      return;
    }
    new WriteCall(context, kind, logged, call, accessRule, response).propose();
  }

  private void propose() {
    restoreRequest();
    if (context.authorizer().isAuthDisabled()) {
      if (call.isOutcomeLoggable()) {
        context.writes().propose(kind, body, this);
      }
    } else {
      proposeAuthenticated();
    }
  }

  @Override
  public void encoded(byte[] data) {
    if (kind == CommandKind.PUT || kind == CommandKind.TXN) {
      entry = data;
      body = null;
      accessRule = null;
    }
  }

  private void restoreRequest() {
    if (entry != null) {
      body = CommandCodec.bodyOf(entry);
      accessRule = kind == CommandKind.PUT ? PermissionCheck.put(body) : PermissionCheck.txn(body);
      entry = null;
    }
  }

  private void proposeAuthenticated() {
    restoreRequest();
    authenticated = true;
    context
        .authorizer()
        .authorize(
            call,
            accessRule,
            () -> {
              call.noteUser();
              CallIdentity identity = new CallIdentity(context.authority(), call.credentials());
              if (call.isOutcomeLoggable()) {
                new AuthenticatedProposals(context.writes(), context.authority(), identity)
                    .propose(kind, body, this);
              }
            });
  }

  @Override
  public RequestSource source() {
    return call.source();
  }

  @Override
  public void wake(Runnable consensus) {
    call.loop().runAfterReading(consensus);
  }

  @Override
  public void proposed() {
    call.proposed();
  }

  @Override
  public void committed(long nanos) {
    call.committed(nanos);
  }

  @Override
  public void applied(long tookNanos) {
    call.applied(tookNanos);
  }

  @Override
  public void done(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Executed executed && executed.deferred().hasReads()) {
      // On the apply thread, before a compaction can remove what the response needs.
      ResultReader reader = context.reads().view().read(executed.deferred());
      call.continueOnLoop(() -> answerWithReads(executed, reader));
    } else {
      call.continueOnLoop(() -> answer(outcome));
    }
  }

  private void answerWithReads(CommandOutcome.Executed outcome, ResultReader reader) {
    call.executed(response.apply(outcome), reader);
    if (!call.isEnded()) {
      StoreResponder.answerWrite(
          context.piecewise(), call, context.headers().at(outcome.result().revision()), reader);
    }
  }

  private void answer(CommandOutcome outcome) {
    boolean late = call.isEnded();
    call.outcomeKnown(late && !(outcome instanceof CommandOutcome.Failed));
    if (outcome instanceof CommandOutcome.Failed failed) {
      // A member that has not yet applied the enabling of authentication learns of it from the
      // outcome.
      if (failed.error() == EtcdError.USER_EMPTY
          && !authenticated
          && !context.authorizer().isAuthDisabled()) {
        proposeAuthenticated();
      } else if (!ShortageWait.repeats(call, failed.error(), this::propose)) {
        call.fail(failed.error());
      }
    } else if (late) {
      call.appliedAfterEnd(response.apply(outcome));
    } else {
      call.answer(response.apply(outcome)); // an exception here ends the call: continueOnLoop
    }
  }
}
