package dev.balsa.tools.balsactl;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Etcdctl.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs balsactl in this JVM, or etcdctl, against a server. */
record Ctl(String endpoint, Clock clock) {

  Ctl(String endpoint) {
    this(endpoint, Clock.system(ZoneId.systemDefault()));
  }

  Output balsactl(String input, String... arguments) {
    return balsactl(Map.of(), input, arguments);
  }

  Output balsactl(Map<String, String> environment, String input, String... arguments) {
    return start(environment, input, arguments).end();
  }

  /** Starts a command that runs until it is interrupted. */
  Running start(Map<String, String> environment, String input, String... arguments) {
    List<String> words = new ArrayList<>(List.of("--endpoints=" + endpoint));
    words.addAll(List.of(arguments));
    Map<String, String> variables = new HashMap<>(BalsaCtlRun.TIMEOUTS);
    variables.putAll(environment);
    return startExactly(variables, input, words);
  }

  /** Starts a command whose words or variables name the server themselves. */
  Running startExactly(Map<String, String> environment, String input, List<String> words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            out,
            err,
            environment,
            false,
            null,
            () -> ZonedDateTime.now(clock));
    CompletableFuture<Integer> exit =
        CompletableFuture.supplyAsync(
            () -> BalsaCtl.run(terminal, words.toArray(String[]::new)),
            command -> new Thread(command, "balsactl").start());
    return new Running(terminal, out, err, exit);
  }

  record Running(
      Terminal terminal,
      ByteArrayOutputStream out,
      ByteArrayOutputStream err,
      CompletableFuture<Integer> exit) {

    private static final int MAX_SECONDS = 60;

    String printed() {
      return out.toString(StandardCharsets.UTF_8);
    }

    Output interrupt() {
      terminal.interrupted().complete(null);
      return end();
    }

    Output end() {
      int code = exit.orTimeout(MAX_SECONDS, TimeUnit.SECONDS).join();
      return new Output(code, printed(), err.toString(StandardCharsets.UTF_8));
    }
  }

  Output etcdctl(String input, String... arguments) {
    return new Etcdctl(endpoint).runWithInput(input, arguments);
  }
}
