package dev.balsa.tools.balsactl;

import com.google.gson.JsonObject;
import dev.balsa.server.api.console.Console;
import dev.balsa.server.api.transport.HttpPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.util.HexFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "console",
    description =
        "Serves the cluster's console on this machine until Ctrl-C, and prints its link (Balsa"
            + " servers only). The link has a random token: anyone on this machine who knows it"
            + " acts with your secret, certificate and user.",
    footer = {
      "",
      "The pages show one of the endpoints, and move to another if it fails. They are read-only if"
          + " that member has --balsa-console=read-only at the start. From another machine, forward"
          + " the port: ssh -L PORT:127.0.0.1:PORT HOST."
    })
final class ConsoleCommand extends CtlCommand {

  private static final int TOKEN_BYTES = 32;
  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port on the loopback interface (default: a free one).")
  private int port;

  @Override
  public Integer call() {
    if (port < 0 || port > MAX_PORT) {
      throw new UserError(UserError.BAD_ARGS, "--port must be between 0 and " + MAX_PORT);
    }
    JsonObject about = new JsonCalls(ctl()).post("about", new JsonObject());
    String user = about.getAsJsonObject("caller").get("user").getAsString();
    if (about.get("auth_enabled").getAsBoolean() && user.isEmpty()) {
      requireUser();
    }
    SecureRandom random = new SecureRandom();
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    String token = HexFormat.of().formatHex(bytes);
    ConsoleRelay relay = new ConsoleRelay(ctl().member(), token, ctl().flags().commandTimeout());
    Console console =
        Console.relaying(random.nextLong(), about.get("read_only").getAsBoolean(), relay);
    try (HttpPort http = HttpPort.forConsole(port, console, relay, ConsoleRelay::inBackground)) {
      terminal().println(link(http.addresses().getFirst(), token));
      terminal()
          .printError("Open this link in a browser on this machine. Ctrl-C ends the console.");
      terminal().interrupted().join();
    } catch (IOException e) {
      throw new UserError(
          UserError.FAILED, "cannot listen on port " + port + ": " + e.getMessage());
    }
    return 0;
  }

  /** The pages have no login of their own here. */
  private void requireUser() {
    if (!ctl().flags().hasUser() && ctl().flags().token().isEmpty()) {
      throw new UserError(UserError.BAD_CONNECTION, "the cluster requires a user: add --user NAME");
    }
    ctl().member().checkLogin(); // says what is wrong with the login
  }

  private static String link(InetSocketAddress open, String token) {
    try {
      String host = open.getAddress().getHostAddress();
      return new URI("http", null, host, open.getPort(), Console.PAGES, "token=" + token, null)
          .toString();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the loopback address is no host of a URL", e);
    }
  }
}
