package dev.balsa.server.api.console;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A headless Chromium, controlled by W3C WebDriver. Like a user, {@link #see} and {@link #click}
 * wait until an element appears; nothing sleeps for a fixed time.
 */
public final class Browser implements AutoCloseable {

  static final String DOWN = "\ue015";
  static final String ENTER = "\ue007";
  static final String ESCAPE = "\ue00c";

  private static final Pattern STARTED = Pattern.compile("successfully on port (\\d+)");

  private static final Pattern MOVED = Pattern.compile("stale|intercepted|not interactable|missed");

  /** Finds the smallest visible and usable element that contains a text. */
  private static final String FIND =
      "const [what, text] = arguments; const seen = [...document.querySelectorAll(what)].filter(e"
          + " => e.checkVisibility() && !e.closest('[inert]') && (e.innerText + ' ' + (e.title ||"
          + " '')).includes(text));return seen.find(e => !seen.some(o => o !== e && e.contains(o)))"
          + " || null;";

  private final HttpClient http = HttpClient.newHttpClient();
  private final Process driver;
  private final Path profile;
  private final String session;

  private Browser(Process driver, String address, Path profile, String program, boolean cachesPages)
      throws IOException {
    this.driver = driver;
    this.profile = profile;
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-extensions",
                // Saves processes: for the browser's own controls, for a spare page and for each
                // visited one.
                "--disable-features=InitialWebUI,WebUIReloadButton,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"
                    + "PreloadTopChromeWebUI,SpareRendererForSitePerProcess"
                    + (cachesPages ? "" : ",BackForwardCache"),
                "--disable-dev-shm-usage",
                "--window-size=1280,800",
                // Host names in .example resolve to this machine, and all others to nothing.
                "--host-resolver-rules=MAP *.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1,"
                    + " EXCLUDE localhost",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      flags.add("--no-sandbox"); // Chromium's sandbox does not work for root
    }
    Map<String, Object> wishes =
        Map.of(
            "acceptInsecureCerts", true,
            "goog:loggingPrefs", Map.of("browser", "ALL"),
            "goog:chromeOptions", Map.of("binary", program, "args", flags));
    JsonElement answer =
        send("POST", address + "/session", Map.of("capabilities", Map.of("alwaysMatch", wishes)));
    this.session = address + "/session/" + answer.getAsJsonObject().get("sessionId").getAsString();
  }

  /** Starts a browser. */
  public static Browser start() throws IOException {
    return start(false);
  }

  /** Starts a browser that keeps visited pages alive for its Back button, as those of users do. */
  static Browser startWithBackForwardCache() throws IOException {
    return start(true);
  }

  private static Browser start(boolean cachesPages) throws IOException {
    Path program = Program.CHROMIUM.path();
    Path driver = Program.CHROMEDRIVER.path();
    for (int attempt = 1; ; attempt++) {
      Process process =
          new ProcessBuilder(driver.toString(), "--port=0").redirectErrorStream(true).start();
      try {
        String address = "http://127.0.0.1:" + port(process);
        Path profile = Files.createTempDirectory("balsa-browser");
        return new Browser(process, address, profile, program.toString(), cachesPages);
      } catch (IOException | RuntimeException e) {
        process.destroy();
        // The driver chooses a port that is free for IPv6, and ends if IPv4 uses it already.
        if (attempt == 20 || !String.valueOf(e.getMessage()).contains("port not available")) {
          throw e;
        }
      }
    }
  }

  private static String port(Process driver) throws IOException {
    BufferedReader says =
        new BufferedReader(new InputStreamReader(driver.getInputStream(), StandardCharsets.UTF_8));
    StringBuilder output = new StringBuilder();
    for (String line = says.readLine(); line != null; line = says.readLine()) {
      Matcher started = STARTED.matcher(line);
      if (started.find()) {
        return started.group(1);
      }
      output.append(line).append('\n');
    }
    throw new IOException("the browser's driver ended: " + output);
  }

  private JsonElement send(String method, String address, Object body) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address))
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(new Gson().toJson(body)))
            .build();
    try {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      JsonElement value = JsonParser.parseString(answer.body()).getAsJsonObject().get("value");
      if (answer.statusCode() != 200) {
        throw new IOException(value.getAsJsonObject().get("message").getAsString());
      }
      return value;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Opens a URL. */
  public void open(String address) throws IOException {
    send("POST", session + "/url", Map.of("url", address));
  }

  /** Presses the Back button. */
  void back() throws IOException {
    send("POST", session + "/back", Map.of());
  }

  /** Runs the body of a function in the page. */
  public JsonElement run(String script, Object... arguments) throws IOException {
    return send("POST", session + "/execute/sync", Map.of("script", script, "args", arguments));
  }

  /** Waits until the page shows a text. */
  public void see(String text) throws IOException {
    find("body", text);
  }

  /**
   * Waits until an element that matches the selector shows a text, and returns all text of the
   * element.
   */
  public String see(String what, String text) throws IOException {
    return until(
            "not seen: " + text + " in " + what,
            found -> !found.isJsonNull(),
            "const find = function() {" + FIND + "}; return find(...arguments)?.innerText ?? null",
            what,
            text)
        .getAsString();
  }

  /** The number of visible elements that match the selector and contain a text. */
  int count(String what, String text) throws IOException {
    return run(
            "return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility() &&"
                + " e.innerText.includes(arguments[1])).length",
            what,
            text)
        .getAsInt();
  }

  /** Waits until a text has disappeared. */
  void miss(String text) throws IOException {
    until(
        "still there: " + text,
        run -> !run.getAsString().contains(text),
        "return document.body.innerText");
  }

  /** Clicks an element that matches the selector and contains a text. */
  public void click(String what, String text) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        clickOnce(find(what, text));
        return;
      } catch (IOException e) {
        // The page has been redrawn between finding the element and the click.
        if (attempt == 50 || !MOVED.matcher(String.valueOf(e.getMessage())).find()) {
          throw e;
        }
      }
    }
  }

  /** WebDriver clicks on a position, and does not notice if the element has just left it. */
  private void clickOnce(JsonElement element) throws IOException {
    run(
        """
        const aim = arguments[0];
        // A page that is redrawn puts an equal element in its place, which takes the click.
        const isAim = each => each === aim || (!aim.isConnected && each.isEqualNode?.(aim));
        window.missed = true;
        window.onAim ??= event => { window.missed &&= !event.composedPath().some(window.isAim); };
        window.isAim = isAim;
        addEventListener('click', window.onAim, true)""",
        element);
    send("POST", session + "/element/" + id(element) + "/click", Map.of());
    if (run("return window.missed === true").getAsBoolean()) {
      throw new IOException("the click has missed its element");
    }
  }

  /** Clicks an element as the nth click of a series, of which the second makes a double click. */
  void clickInSeries(String what, String text, int nth) throws IOException {
    JsonObject box =
        run("return arguments[0].getBoundingClientRect().toJSON()", find(what, text))
            .getAsJsonObject();
    double x = box.get("x").getAsDouble() + box.get("width").getAsDouble() / 2;
    double y = box.get("y").getAsDouble() + box.get("height").getAsDouble() / 2;
    for (String type : List.of("mousePressed", "mouseReleased")) {
      devTools(
          "Input.dispatchMouseEvent",
          Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", nth));
    }
  }

  /** Replaces the text of a field. */
  void type(String field, String text) throws IOException {
    JsonElement element = find(field, "");
    run("arguments[0].focus(); arguments[0].select?.()", element);
    send("POST", session + "/element/" + id(element) + "/value", Map.of("text", text));
  }

  /** Fills the fields of the open dialog and presses one of its buttons. */
  void answer(String button, String... fieldsAndTexts) throws IOException {
    for (int i = 0; i < fieldsAndTexts.length; i += 2) {
      type("dialog " + fieldsAndTexts[i], fieldsAndTexts[i + 1]);
    }
    click("dialog button", button);
  }

  /** Presses keys in the focused element. */
  void press(String keys) throws IOException {
    JsonElement element = send("GET", session + "/element/active", null);
    send("POST", session + "/element/" + id(element) + "/value", Map.of("text", keys));
  }

  private JsonElement find(String what, String text) throws IOException {
    return until(
        "not seen: " + text + " in " + what, found -> !found.isJsonNull(), FIND, what, text);
  }

  private JsonElement until(
      String otherwise, Predicate<JsonElement> enough, String script, Object... arguments)
      throws IOException {
    try {
      return Eventually.value("the page", () -> run(script, arguments), enough);
    } catch (AssertionError e) {
      throw new AssertionError(
          otherwise + "; the page says:\n" + run("return document.body.innerText").getAsString(),
          e);
    }
  }

  /** Waits for a condition outside of the page. */
  void until(String otherwise, BooleanSupplier enough) throws IOException {
    until(otherwise, ignored -> enough.getAsBoolean(), "return null");
  }

  private static String id(JsonElement element) {
    JsonObject reference = element.getAsJsonObject();
    return reference.get(reference.keySet().iterator().next()).getAsString();
  }

  /** Errors in the browser's log, from scripts or from the browser itself. */
  List<String> complaints() throws IOException {
    List<String> found = new ArrayList<>();
    for (JsonElement entry :
        send("POST", session + "/se/log", Map.of("type", "browser")).getAsJsonArray()) {
      if (entry.getAsJsonObject().get("level").getAsString().equals("SEVERE")) {
        found.add(entry.getAsJsonObject().get("message").getAsString());
      }
    }
    return found;
  }

  /** Sends a command of the Chrome DevTools Protocol, such as setting the screen size. */
  JsonElement devTools(String command, Map<String, ?> parameters) throws IOException {
    return send(
        "POST", session + "/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
  }

  @Override
  public void close() throws IOException {
    try {
      send("DELETE", session, null);
    } finally {
      driver.destroy();
      try (Stream<Path> files = Files.walk(profile)) {
        files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(file -> file.delete());
      }
    }
  }
}
