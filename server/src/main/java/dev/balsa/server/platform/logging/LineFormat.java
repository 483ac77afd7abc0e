package dev.balsa.server.platform.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;

/** Formats of log lines, with the keys of zap, so that tools for etcd's log can read them. */
public enum LineFormat {

  /** {@code {"level":"info","ts":"...","caller":"member/Member.java:123","msg":"...","term":2}}. */
  JSON {
    @Override
    String line(String level, Instant time, String caller, LogEvent event) {
      StringBuilder out =
          new StringBuilder(160).append("{\"level\":\"").append(level).append("\",\"ts\":\"");
      timestamp(out, time);
      out.append("\",\"caller\":");
      JsonText.string(out, caller);
      out.append(",\"msg\":");
      JsonText.string(out, event.message());
      fields(out, event, ",");
      return out.append("}\n").toString();
    }
  },

  /** Columns for people, followed by the fields. */
  CONSOLE {
    @Override
    String line(String level, Instant time, String caller, LogEvent event) {
      StringBuilder out = new StringBuilder(160);
      timestamp(out, time);
      out.append('\t')
          .append(level)
          .append('\t')
          .append(caller)
          .append('\t')
          .append(event.message());
      if (event.fieldCount() > 0 || event.cause() != null) {
        out.append("\t{");
        fields(out, event, "");
        out.append('}');
      }
      return out.append('\n').toString();
    }
  },

  /** For a person at a terminal: {@code 12:31:02 leads the cluster term=2}, in local time. */
  TERMINAL {
    @Override
    String line(String level, Instant time, String caller, LogEvent event) {
      StringBuilder out = new StringBuilder(160);
      clock(out, time.atZone(ZoneId.systemDefault()));
      switch (level) {
        case "info" -> out.append(' ');
        case "warn" -> out.append(" warning: ");
        case "fatal" -> out.append(" error: ");
        default -> out.append(' ').append(level).append(": ");
      }
      TerminalText.append(out, event.message());
      for (int i = 0; i < event.fieldCount(); i++) {
        out.append("  ").append(event.key(i)).append('=');
        TerminalText.appendValue(out, event.value(i));
      }
      if (event.cause() != null) {
        out.append(": ");
        TerminalText.append(out, event.cause().toString());
      }
      return out.append('\n').toString();
    }
  };

  /** Returns the whole line, including its end. */
  abstract String line(String level, Instant time, String caller, LogEvent event);

  private static void fields(StringBuilder out, LogEvent event, String first) {
    String separator = first;
    for (int i = 0; i < event.fieldCount(); i++) {
      out.append(separator);
      JsonText.string(out, event.key(i));
      out.append(':');
      JsonText.value(out, event.value(i));
      separator = ",";
    }
    if (event.cause() != null) {
      out.append(separator).append("\"error\":");
      JsonText.string(out, event.cause().toString());
      if (event.cause().getStackTrace().length > 0) {
        out.append(",\"stacktrace\":");
        JsonText.string(out, stackTrace(event.cause()));
      }
    }
  }

  private static String stackTrace(Throwable cause) {
    StringWriter text = new StringWriter();
    cause.printStackTrace(new PrintWriter(text));
    return text.toString().strip();
  }

  /**
   * Appends microseconds in UTC without the JDK's formatter, whose first use would noticeably delay
   * the start.
   */
  private static void timestamp(StringBuilder out, Instant time) {
    ZonedDateTime utc = time.atZone(ZoneOffset.UTC);
    out.append(utc.getYear()).append('-');
    digits(out, utc.getMonthValue(), 2).append('-');
    digits(out, utc.getDayOfMonth(), 2).append('T');
    clock(out, utc);
    out.append('.');
    digits(out, utc.getNano() / 1_000, 6).append('Z');
  }

  private static void clock(StringBuilder out, ZonedDateTime time) {
    digits(out, time.getHour(), 2).append(':');
    digits(out, time.getMinute(), 2).append(':');
    digits(out, time.getSecond(), 2);
  }

  private static StringBuilder digits(StringBuilder out, int number, int width) {
    String text = Integer.toString(number);
    return out.append("0".repeat(width - text.length())).append(text);
  }
}
