package dev.balsa.server.api.pages;

import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.LimitedExecutor;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * {@code /debug/pprof/}: the JVM's equivalents of Go's profiles, under the same paths.
 *
 * <pre>
 *   goroutine               every thread, its stack and its locks              text
 *   heap, allocs            live objects by class, after a collection          text
 *   profile?seconds=30      a JDK Flight Recorder recording                    for jfr, JDK Mission Control
 *   trace?seconds=1         the same, shorter
 * </pre>
 */
final class PprofPages {

  private static final String ROOT = "/debug/pprof/";
  private static final String INDEX =
      """
      goroutine            every thread with its stack and its locks
      heap, allocs         live objects by class, after a collection
      profile?seconds=30   a recording of the JDK's Flight Recorder (jfr print FILE, JDK Mission Control)
      trace?seconds=1      the same, shorter
      """;

  private final BackgroundExecutor background;
  private final FlightRecording recording = new FlightRecording();

  PprofPages(BackgroundExecutor background) {
    this.background = new LimitedExecutor(background);
  }

  Map<String, OperatorPages.Page> pages() {
    Map<String, OperatorPages.Page> pages = new TreeMap<>();
    pages.put(ROOT, text(() -> INDEX));
    pages.put("/debug/pprof", text(() -> INDEX));
    pages.put(ROOT + "goroutine", text(() -> diagnosis("threadPrint", "-l")));
    pages.put(ROOT + "heap", text(() -> diagnosis("gcClassHistogram")));
    pages.put(ROOT + "allocs", text(() -> diagnosis("gcClassHistogram")));
    pages.put(ROOT + "profile", (request, reply) -> record(request, 30, reply));
    pages.put(ROOT + "trace", (request, reply) -> record(request, 1, reply));
    return pages;
  }

  /** Stops a recording in progress. */
  void stop() {
    recording.close();
  }

  /** Creates the text in the background, because a heap histogram takes long. */
  private OperatorPages.Page text(Supplier<String> content) {
    return (request, reply) -> {
      if (!request.query().method().equals("GET")) {
        reply.accept(PageResponse.methodNotAllowed("GET"));
        return;
      }
      Runnable task = () -> reply.accept(PageResponse.ok(PageResponse.PLAIN_TEXT, content.get()));
      if (!background.execute(task)) {
        reply.accept(PageResponse.error(503, "server is busy; try again"));
      }
    };
  }

  /** Returns the output of a {@code jcmd} command. */
  private static String diagnosis(String command, String... arguments) {
    try {
      return (String)
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  command,
                  new Object[] {arguments},
                  new String[] {String[].class.getName()});
    } catch (JMException e) {
      return "not supported by this JVM: " + e + "\n";
    }
  }

  private void record(HttpRequestIn request, int seconds, Consumer<PageResponse> reply) {
    String requested = request.query().all("seconds").stream().findFirst().orElse("" + seconds);
    try {
      recording.beginRecording(Integer.parseInt(requested), reply);
    } catch (NumberFormatException e) {
      reply.accept(PageResponse.error(400, "seconds must be an integer, not " + requested));
    }
  }
}
