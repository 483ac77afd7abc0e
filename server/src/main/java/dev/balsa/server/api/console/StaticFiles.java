package dev.balsa.server.api.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The console's static files, read from the jar on request. The page refers to them by a path that
 * changes with each start of the server, so that browsers can cache them forever.
 */
final class StaticFiles {

  private static final Pattern PATH =
      Pattern.compile("(?:([0-9a-f]+)/)?([a-z0-9-]+\\.(css|js|svg))");

  private static final Map<String, String> TYPES =
      Map.of(
          "css",
          "text/css; charset=utf-8",
          "js",
          "text/javascript; charset=utf-8",
          "svg",
          "image/svg+xml");

  private static final String PAGE = "text/html; charset=utf-8";

  /** The page and its content security policy. */
  private record Page(byte[] content, String policy) {}

  private final String edition;
  private final String attributes;
  private volatile Page page;

  /**
   * @param edition a number that differs for each start of a server
   * @param readOnly whether the page offers no changes
   * @param relayed whether balsactl serves the page
   */
  StaticFiles(long edition, boolean readOnly, boolean relayed) {
    this.edition = Long.toHexString(edition) + "/";
    this.attributes = (readOnly ? " data-read-only" : "") + (relayed ? " data-balsactl" : "");
  }

  /**
   * The page itself.
   *
   * @param known the ETag that the browser has cached ({@code If-None-Match}); may be null
   */
  ConsoleResponse page(String known) {
    Page found = page;
    if (found == null) {
      found = readPage();
      page = found; // two threads may both read it
    }
    return answer(found.content(), PAGE, "no-cache", found.policy(), known);
  }

  private Page readPage() {
    String style = text("style.css");
    String theme = text("theme.js");
    String html =
        text("index.html")
            .replace("{{mode}}", attributes)
            .replace("{{edition}}", edition)
            .replace("{{theme.js}}", theme)
            .replace("{{style.css}}", style);
    return new Page(html.getBytes(StandardCharsets.UTF_8), policy(theme, style));
  }

  /**
   * One of the files that the page refers to.
   *
   * @param path its name, optionally preceded by an edition
   * @param known the ETag that the browser has cached ({@code If-None-Match}); may be null
   */
  ConsoleResponse get(String path, String known) {
    Matcher parts = PATH.matcher(path);
    byte[] content = parts.matches() ? read(parts.group(2)) : null;
    if (content == null) {
      return ConsoleResponse.text(404, "404 page not found");
    }
    String cacheControl = parts.group(1) == null ? "no-cache" : "max-age=31536000, immutable";
    return answer(content, TYPES.get(parts.group(3)), cacheControl, policy("", ""), known);
  }

  /** An existing file as text. */
  private static String text(String name) {
    return new String(read(name), StandardCharsets.UTF_8);
  }

  /** Null if there is no such file. */
  private static byte[] read(String name) {
    try (InputStream file = StaticFiles.class.getResourceAsStream(name)) {
      return file == null ? null : file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read console file " + name, e);
    }
  }

  /**
   * The content security policy. It allows only these files and this one inline script, never turns
   * text into markup, and prevents other sites from embedding the pages.
   */
  private static String policy(String script, String style) {
    return "default-src 'none'; script-src 'self'"
        + hash(script)
        + "; style-src 'self'"
        + hash(style)
        + "; img-src 'self' data:; connect-src 'self'; form-action 'none'; base-uri 'none';"
        + " frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
  }

  /** The hash of an inline script or style for the policy; empty if there is none. */
  private static String hash(String text) {
    if (text.isEmpty()) {
      return "";
    }
    try {
      byte[] sum =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return " 'sha256-" + Base64.getEncoder().encodeToString(sum) + "'";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }

  /**
   * Creates the response for a file. It has no Cross-Origin-Opener-Policy: with it a browser starts
   * another process on each visit, which takes as long as everything else together, and without it
   * a page that opened the console can only navigate it to another address.
   */
  private static ConsoleResponse answer(
      byte[] content, String type, String cacheControl, String policy, String known) {
    CRC32C sum = new CRC32C();
    sum.update(content);
    String tag = "\"" + Long.toHexString(sum.getValue()) + "\"";
    boolean same = tag.equals(known);
    return ConsoleResponse.with(
        same ? 304 : 200,
        type,
        same ? new byte[0] : content,
        Map.of(
            "ETag",
            tag,
            "Cache-Control",
            cacheControl,
            "Content-Security-Policy",
            policy,
            "X-Frame-Options",
            "DENY"));
  }
}
