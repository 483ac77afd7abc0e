package dev.balsa.jepsen.sweep;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An operation that can fail.
 *
 * @param call a kind of file call, such as {@code sync}, or {@link Failure#ALLOCATION}
 * @param target the file without its numbers, or the method of an allocation
 * @param thread the thread's name without its numbers
 * @param origin the code that has led here: the place of a file call with its caller, or a task
 */
record Point(String call, String target, String thread, String origin) {

  /** The origin of the calls that RocksDB makes on its own threads. */
  static final String NO_ORIGIN = "background";

  /** A task is named by this many classes, from the thread's outermost one inwards. */
  private static final int TASK_CLASSES = 3;

  private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{12,}|\\d+(T\\d+Z)?");

  /** Classes that only pass a task on. */
  private static final Pattern WRAPPER =
      Pattern.compile(
          ".*(AgentThread|Environment|BackgroundStep|EmbeddedThreads|ParallelStart|MemberLauncher"
              + "|MemberGroup|CloseSteps|HeapProbe|RetryingSteps|NettyEventLoops).*");

  private static final Pattern DISK = Pattern.compile("dev.balsa.wal.disk..*|.*MeteredDisk.*");

  /** The point of a file call on the current thread. */
  static Point ofCall(String call, String file) {
    List<StackFrame> frames =
        frames().stream().filter(frame -> !DISK.matcher(frame.getClassName()).matches()).toList();
    String origin = NO_ORIGIN;
    if (!frames.isEmpty()) {
      StackFrame site = frames.get(0);
      String caller =
          frames.stream()
              .filter(frame -> !frame.getFileName().equals(site.getFileName()))
              .findFirst()
              .map(frame -> nameOf(frame) + ">")
              .orElse("");
      // Unlike a line number, the offset survives changes to other methods.
      origin = caller + nameOf(site) + "@" + site.getByteCodeIndex();
    }
    return new Point(call, withoutNumbers(file), currentThread(), origin);
  }

  /** Whether the current thread is at this point. Looks at its stack last, which is slow. */
  boolean isCall(String kind, String file) {
    return call.equals(kind) && target.equals(withoutNumbers(file)) && equals(ofCall(kind, file));
  }

  /** The point of an allocation on the current thread. */
  static Point ofAllocation(String site) {
    List<StackFrame> frames = frames();
    List<String> task = new ArrayList<>();
    String last = "";
    for (int i = frames.size() - 1; i >= 0; i--) {
      StackFrame frame = frames.get(i);
      if (WRAPPER.matcher(frame.getClassName()).matches() || frame.getClassName().equals(last)) {
        continue;
      } else if (task.size() == TASK_CLASSES) {
        break;
      }
      task.add(nameOf(frame));
      last = frame.getClassName();
    }
    return new Point(Failure.ALLOCATION, site, currentThread(), String.join(">", task));
  }

  private static List<StackFrame> frames() {
    return StackWalker.getInstance()
        .walk(
            all ->
                all.filter(frame -> AllocationHook.PRODUCT.matcher(frame.getClassName()).matches())
                    .toList());
  }

  private static String nameOf(StackFrame frame) {
    String type = frame.getClassName();
    return type.substring(type.lastIndexOf('.') + 1) + "." + frame.getMethodName();
  }

  private static String currentThread() {
    return withoutNumbers(Thread.currentThread().getName()).replace(' ', '-');
  }

  static String withoutNumbers(String text) {
    return NUMBER.matcher(text).replaceAll("N");
  }

  static Point parse(String text) {
    String[] parts = text.split(" ", 4);
    return new Point(parts[0], parts[1], parts[2], parts[3]);
  }

  /** Whether RocksDB may have made the call, which does many in one step. */
  boolean isInEngine() {
    return origin.equals(NO_ORIGIN) || origin.contains(">Rocks");
  }

  boolean isAllocation() {
    return call.equals(Failure.ALLOCATION);
  }

  @Override
  public String toString() {
    return String.join(" ", call, target, thread, origin);
  }
}
