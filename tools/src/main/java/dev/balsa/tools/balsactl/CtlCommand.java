package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Reply;
import dev.balsa.server.config.RawArguments;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of all commands: the global flags, the terminal and the servers. */
abstract class CtlCommand implements Callable<Integer> {

  /** The time to live of the lease of a lock or campaign for which etcdctl is given none. */
  static final Duration SESSION_TTL = Duration.ofSeconds(60);

  @Spec private CommandSpec spec;

  /** Null if picocli created the command; then {@link #ctl()} asks picocli for the root command. */
  private BalsaCtl ctl;

  /** A command that only groups others prints its help. */
  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return 0;
  }

  int call(BalsaCtl with) throws Exception {
    use(with);
    return call();
  }

  /** Attaches a command that picocli did not create. */
  void use(BalsaCtl with) {
    ctl = with;
  }

  BalsaCtl ctl() {
    return ctl == null ? (BalsaCtl) spec.root().userObject() : ctl;
  }

  Terminal terminal() {
    return ctl().terminal();
  }

  BalsaClient client() {
    return ctl().client();
  }

  <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
    return ctl()
        .answer(method, request)
        .orElseGet(() -> client().raw().read(method, request).await());
  }

  <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
    CommandOutput.Format unused = ctl().flags().format(); // an unknown one must change nothing
    A response = client().raw().write(method, request).await();
    terminal().workIsDone();
    return response;
  }

  /** Reports wrong flags and a failed login before the user types anything. */
  void connectBeforeInput() {
    var unused = client();
    if (ctl().flags().hasUser()) {
      var unusedToo =
          read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
    }
  }

  /** Makes a change and prints a line about it, or the response header in the fields format. */
  <Q, A extends Message> int change(MethodDescriptor<Q, A> method, Q request, String done) {
    return print(CommandOutput.of(write(method, request)).simple(RawBytes.of(done)).headerFields());
  }

  int print(CommandOutput output) {
    ctl().print(output);
    return 0;
  }

  /** Keys and values as they are, or in hexadecimal if the user asked for that. */
  String shown(ByteString bytes) {
    return ctl().flags().hex() ? RawBytes.hex(bytes) : RawBytes.of(bytes);
  }

  /** A key in the output of Balsa's own commands, which is for people even in a pipe. */
  String keyName(ByteString key) {
    return ctl().flags().hex() ? RawBytes.hex(key) : RawBytes.name(key);
  }

  /** Prints the key of the lock's holder or of the leader. */
  int printHolder(RangeResponse stored) {
    return print(
        CommandOutput.of(stored)
            .simple(
                () ->
                    stored.getKvsList().stream()
                        .flatMap(kv -> Stream.of(shown(kv.getKey()), shown(kv.getValue())))
                        .toList())
            .fields(() -> GetCommand.fields(new FieldsOutput(), stored)));
  }

  /**
   * Waits for a lock or leadership. From now on, a signal lets the command finish.
   *
   * @throws UserError if the user interrupts first
   */
  <T> T awaitUnlessInterrupted(Reply<T> acquiring) {
    CompletableFuture<Boolean> unused =
        terminal().interrupted().thenApply(signal -> acquiring.cancel(true));
    try {
      return acquiring.await();
    } catch (CancellationException e) {
      throw new UserError(UserError.FAILED, "context canceled: stopped while waiting in the queue");
    }
  }

  /**
   * Waits until the user interrupts or the lock or leadership is lost; returns whether it was lost.
   */
  boolean holdUntilLost(Reply<LeaseLostException> lost) {
    // When the owner releases it, the reply is cancelled; that is no loss.
    CompletableFuture<LeaseLostException> loss = lost.handle((reason, givenBack) -> reason);
    return CompletableFuture.anyOf(terminal().interrupted(), loss).join() != null;
  }

  /** Hints at {@code --prefix} when nothing was found: the user may have forgotten it. */
  void hintAtPrefix(Ranges range) {
    Get key = Get.range(MomentResolver.keys(range)).countOnly();
    if (range.end().isEmpty() && client().kv().get(key).await().count() == 0) {
      terminal().printError("no such key; add --prefix to select all keys with this prefix");
    }
  }

  static List<String> orEmpty(List<String> arguments) {
    return arguments == null ? List.of() : arguments;
  }

  static String only(List<String> arguments, String message) {
    return exactly(1, arguments, message).get(0);
  }

  /** The arguments; fails unless there are exactly {@code count}. */
  static List<String> exactly(int count, List<String> arguments, String message) {
    if (orEmpty(arguments).size() != count) {
      throw new UserError(UserError.BAD_ARGS, message);
    }
    return arguments;
  }

  static ByteString bytes(String argument) {
    return ByteString.copyFrom(RawArguments.bytes(argument));
  }

  /** Parses the ID of a member, which has no sign, unlike that of a lease. */
  static long memberId(String text) {
    if (text.startsWith("-")) {
      throw new UserError(
          UserError.BAD_ARGS, "bad member ID arg (" + text + "), expecting ID in Hex");
    }
    return hexId(text, "member ID arg");
  }

  /** Parses an ID in hexadecimal, as etcdctl prints and accepts them. */
  static long hexId(String text, String what) {
    try {
      return text.startsWith("-") ? Long.parseLong(text, 16) : Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException e) {
      throw new UserError(
          UserError.BAD_ARGS,
          "bad " + what + " (parsing \"" + text + "\": invalid syntax), expecting ID in Hex");
    }
  }

  static long number(String text, String what) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new UserError(UserError.BAD_ARGS, what + " (parsing \"" + text + "\": invalid syntax)");
    }
  }

  /** Says what failed, as etcdctl does for some commands; a failed login keeps its message. */
  static RuntimeException failed(String what, BalsaException cause) {
    return BalsaCtl.isFailedLogin(cause)
        ? cause
        : new UserError(UserError.FAILED, what + " (" + BalsaCtl.explain(cause) + ")");
  }
}
