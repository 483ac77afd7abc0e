package dev.balsa.tools.bench.load;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Processor time and memory of the processes.
 *
 * @param clientCpuSeconds processor time of this process
 * @param serverCpuSeconds total processor time of the servers; NaN if unknown
 * @param serverResidentBytes total resident memory of the servers; 0 if unknown
 */
public record ProcessUsage(
    double clientCpuSeconds, double serverCpuSeconds, long serverResidentBytes) {
  /** Clock ticks per second in {@code /proc}; 100 on every Linux that can run this. */
  private static final double TICKS_PER_SECOND = 100;

  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;

  /**
   * Reads the current counters; those of the servers from {@code /proc}.
   *
   * @throws IOException if a server process does not exist
   */
  public static ProcessUsage now(List<Long> serverPids) throws IOException {
    double client = 0;
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.OperatingSystemMXBean system) {
      client = system.getProcessCpuTime() / 1e9;
    }
    double ticks = 0;
    long resident = 0;
    for (long pid : serverPids) {
      ticks += ticks(pid);
      resident += residentBytes(pid);
    }
    return new ProcessUsage(
        client, serverPids.isEmpty() ? Double.NaN : ticks / TICKS_PER_SECOND, resident);
  }

  private static long ticks(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
    List<String> fields = Arrays.asList(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
    return Long.parseLong(fields.get(USER_TICKS)) + Long.parseLong(fields.get(SYSTEM_TICKS));
  }

  public static long residentBytes(long pid) throws IOException {
    return statusBytes(pid, "VmRSS:");
  }

  /**
   * The part of the servers' resident memory that does not come from files. The kernel can drop the
   * pages of files; a server that maps its data has them in its resident memory, and one that reads
   * the same files does not.
   */
  public static long anonymousBytes(List<Long> serverPids) throws IOException {
    long anonymous = 0;
    for (long pid : serverPids) {
      anonymous += statusBytes(pid, "RssAnon:");
    }
    return anonymous;
  }

  /** The bytes that the servers have caused to be written to disk. */
  public static long writtenBytes(List<Long> serverPids) throws IOException {
    long written = 0;
    for (long pid : serverPids) {
      written += number(pid, "io", "write_bytes:");
    }
    return written;
  }

  private static long statusBytes(long pid, String field) throws IOException {
    return 1024 * number(pid, "status", field);
  }

  private static long number(long pid, String file, String field) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), file))) {
      if (line.startsWith(field)) {
        return Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    return 0;
  }

  /** The usage since an earlier reading; memory is the current value. */
  public ProcessUsage since(ProcessUsage earlier) {
    return new ProcessUsage(
        clientCpuSeconds - earlier.clientCpuSeconds,
        serverCpuSeconds - earlier.serverCpuSeconds,
        serverResidentBytes);
  }
}
