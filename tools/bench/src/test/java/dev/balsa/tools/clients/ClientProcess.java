package dev.balsa.tools.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;

/**
 * A process with one client. Each line of standard input, {@code <kind> <in flight> <seconds>},
 * starts a turn and is answered by a line on standard output, {@link #FIGURES} or {@link #FAILED}.
 * It ends with its input.
 */
final class ClientProcess {

  static final String FIGURES = "figures ";

  static final String FAILED = "failed ";

  enum Subject {
    BALSA,
    JETCD;

    Driver driver(String endpoint) {
      return this == BALSA ? new BalsaDriver(endpoint) : new JetcdDriver(endpoint);
    }
  }

  private ClientProcess() {}

  /** Arguments: the client's name and the endpoint. */
  public static void main(String[] arguments) throws Exception {
    PrintStream out = System.out;
    System.setOut(System.err);
    try (Driver driver = Subject.valueOf(arguments[0]).driver(arguments[1])) {
      serve(driver, new BufferedReader(new InputStreamReader(System.in, UTF_8)), out);
    }
  }

  private static void serve(Driver driver, BufferedReader in, PrintStream out) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] turn = line.split(" ", -1);
      try {
        ClientWork load = ClientWork.parse(turn[0], turn[1]);
        out.println(
            FIGURES + new ClientTurn(driver, load, Double.parseDouble(turn[2])).run().line());
      } catch (Exception e) {
        e.printStackTrace();
        out.println(FAILED + e);
      }
      out.flush();
    }
  }
}
