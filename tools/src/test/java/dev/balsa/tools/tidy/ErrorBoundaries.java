package dev.balsa.tools.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Only listed classes of the product catch an {@link Error}; guarantees.md has the contract. All
 * others let it pass to the boundary of their thread.
 */
final class ErrorBoundaries implements Rule {
  private static final Pattern CATCH =
      Pattern.compile(
          "catch\\s*\\([^)]*\\b(?:Error|Throwable|OutOfMemoryError|VirtualMachineError)\\b[^)]*?(\\w+)\\s*\\)\\s*\\{");

  /** The classes at which an error may end. */
  static final Set<String> BOUNDARIES =
      names(
          // The threads of a member, which report its failure.
          "AgentThread PeerEventLoops BackgroundStep",
          // What starts, supervises and stops a member.
          "ServerMain BalsaServer EmbeddedBalsa EmbeddedLifecycle MemberGroup MemberLauncher MemberSupervisor",
          // A shutdown goes on, and repeats a step by the rule of HeapProbe.
          "HeapProbe RetryingSteps CloseSteps LogDirectory",
          // A response that cannot be written ends its call, whichever thread writes it.
          "UnaryCall StreamCall",
          // The logs, which have to record the failure.
          "LineQueue LineWriter",
          // The client repeats its steps by the rule of Recovery, and ends or replaces what it
          // cannot.
          "Recovery Callbacks Dispatcher Probes Attempt DirectCall Reply QueueEntry",
          // The threads of recipes, and callers of an application's code.
          "RecipeReporter Wakeup LeaderWork MapCache ValueCodec MemberStates",
          "LeaderElection BeanRebinder StoreConfigAutoConfiguration ReadyPublisher");

  /** The classes that may catch an error only to clean up, and then throw it. */
  static final Set<String> OWNERS =
      names(
          // They release files and directories that they cannot hand over.
          "Wal WalReader Segment LogContents LogLock FileDisk EncryptedDisk NodeRecovery",
          "Store RocksBackend EncryptedBackend BoltFile Bootstrap Member PlanDraft",
          "StoreDirectory DirectoryLock NewMemberDirectory BackupFile DirectoryStore",
          "SnapshotSource SnapshotRecordStream EtcdSnapshot SnapshotReceiver",
          // The same for sockets and threads.
          "PortSockets ClientSockets ClientPort HttpPort InProcessPort PeerPort EtcdPort ClientEndpoints BackupSetup",
          // They tell the member, or the other end of a connection.
          "SupervisedEnvironment CheckpointFlow SerialBackgroundWork ConnectionTasks FastCall FrameAllocator",
          // They give up a lock, a lease or a watch, or their turn.
          "FencedLock HeldLock Leadership Lease WatchSubscription");

  private static Set<String> names(String... lines) {
    return Stream.of(lines)
        .flatMap(line -> Stream.of(line.split(" ")))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether it is the product's code, and catches an error. */
  static boolean catchesErrors(SourceFile file) {
    return isProduct(file) && CATCH.matcher(file.code()).find();
  }

  private static boolean isProduct(SourceFile file) {
    return file.isMain() && !Set.of("jepsen-tests", "tools/comparison").contains(file.module());
  }

  @Override
  public List<Violation> check(SourceFile file) {
    List<Violation> violations = new ArrayList<>();
    if (!isProduct(file) || BOUNDARIES.contains(file.className())) {
      return violations;
    }
    Matcher found = CATCH.matcher(file.code());
    while (found.find()) {
      if (!OWNERS.contains(file.className())) {
        violations.add(
            file.violation(
                found.start(),
                "catches an Error: let it pass, clean up in finally, or use the client's Recovery.guard"));
      } else if (!blockAt(file.code(), found.end())
          .matches("(?s).*\\bthrow (\\w+\\()?" + found.group(1) + "\\)?;\\s*")) {
        violations.add(
            file.violation(found.start(), "this class has to throw the Error that it catches"));
      }
    }
    return violations;
  }

  /** The content of the block whose opening brace stands before this offset. */
  private static String blockAt(String code, int start) {
    int end = start;
    for (int depth = 1; depth > 0; end++) {
      depth += code.charAt(end) == '{' ? 1 : code.charAt(end) == '}' ? -1 : 0;
    }
    return code.substring(start, end - 1);
  }
}
