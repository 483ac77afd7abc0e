package dev.balsa.server.api.pages;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import jdk.jfr.Configuration;
import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;
import jdk.jfr.Recording;
import jdk.jfr.RecordingState;

/**
 * Creates JDK Flight Recorder recordings, one at a time, of limited length and size. The recorder
 * itself ends a recording and reports it, so no thread waits.
 */
final class FlightRecording {

  private static final Log LOG = Log.of(FlightRecording.class);
  private static final int MAX_SECONDS = 600;
  private static final long MAX_BYTES = 64L << 20;

  /** Events with variables and command lines, which may hold the join secret or a password. */
  private static final List<String> WITH_SECRETS =
      List.of(
          "jdk.InitialEnvironmentVariable",
          "jdk.InitialSystemProperty",
          "jdk.JVMInformation",
          "jdk.SystemProcess",
          "jdk.ProcessStart");

  private final AtomicBoolean inFlight = new AtomicBoolean();

  /** Guards the two fields below. */
  private final Object lock = new Object();

  /** Null if no recording is in progress. */
  private Recording current;

  private boolean closed;

  /**
   * Starts a recording.
   *
   * @param reply receives the file, or an error, on any thread
   */
  void beginRecording(int seconds, Consumer<PageResponse> reply) {
    if (seconds < 1 || seconds > MAX_SECONDS) {
      reply.accept(PageResponse.error(400, "seconds must be from 1 to " + MAX_SECONDS));
    } else if (!FlightRecorder.isAvailable()) {
      reply.accept(PageResponse.error(501, "this JVM has no Flight Recorder"));
    } else if (!inFlight.compareAndSet(false, true)) {
      reply.accept(PageResponse.error(500, "Could not enable CPU profiling: already in use"));
    } else {
      try {
        start(seconds, reply);
      } catch (IOException | ParseException | RuntimeException e) {
        inFlight.set(false);
        reply.accept(PageResponse.error(500, "Could not enable CPU profiling: " + e.getMessage()));
      }
    }
  }

  private void start(int seconds, Consumer<PageResponse> reply) throws IOException, ParseException {
    Recording recording = new Recording(Configuration.getConfiguration("profile"));
    recording.setName("pprof");
    WITH_SECRETS.forEach(recording::disable);
    recording.setToDisk(true);
    recording.setMaxSize(MAX_BYTES);
    recording.setDuration(Duration.ofSeconds(seconds));
    FlightRecorderListener listener =
        new FlightRecorderListener() {
          @Override
          public void recordingStateChanged(Recording changed) {
            if (changed.getId() == recording.getId()
                && changed.getState() == RecordingState.STOPPED) {
              FlightRecorder.removeListener(this);
              ended(recording, reply);
            }
          }
        };
    synchronized (lock) {
      if (closed) {
        recording.close();
        throw new IllegalStateException("the server has stopped");
      }
      current = recording;
      FlightRecorder.addListener(listener);
      recording.start();
    }
  }

  private void ended(Recording recording, Consumer<PageResponse> reply) {
    synchronized (lock) {
      current = null;
    }
    try {
      reply.accept(contentOf(recording));
    } finally {
      inFlight.set(false);
    }
  }

  /**
   * Stops the current recording, whose request gets what was recorded so far, and rejects new ones.
   */
  void close() {
    Recording last;
    synchronized (lock) {
      closed = true;
      last = current;
    }
    if (last != null && last.getState() == RecordingState.RUNNING) {
      stop(last); // outside the lock: the listener is called on this thread or on the recorder's
    }
  }

  private static void stop(Recording recording) {
    try {
      recording.stop();
    } catch (IllegalStateException e) {
      LOG.debug("recording had already stopped", e);
    }
  }

  private static PageResponse contentOf(Recording recording) {
    try (recording) {
      Path file = Files.createTempFile("balsa-profile", ".jfr");
      try {
        recording.dump(file);
        return new PageResponse(200, "application/octet-stream", Files.readAllBytes(file), null);
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      return PageResponse.error(500, "failed to read the recording: " + e.getMessage());
    }
  }
}
