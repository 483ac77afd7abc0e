package dev.balsa.programs.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Limits the CPU time of a process as a container does, with a cgroup of its own. It needs Linux
 * and root. Close it after the process has ended.
 */
public final class CpuQuota implements AutoCloseable {
  private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");
  private static final Path VERSION_1 = VERSION_2.resolve("cpu");

  /** The kernel's default, which Kubernetes uses, too. */
  private static final int PERIOD_MICROS = 100_000;

  private final Path group;

  /** Limits the process to this share of one core. */
  public CpuQuota(long pid, double cores) throws IOException {
    group = Files.createDirectory(hierarchy().resolve("balsa-test-" + pid));
    try {
      String file = hierarchy().equals(VERSION_1) ? "cpu.cfs_quota_us" : "cpu.max";
      Files.writeString(group.resolve(file), Math.round(cores * PERIOD_MICROS) + "\n");
      Files.writeString(group.resolve("cgroup.procs"), pid + "\n");
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Whether this user may create cgroups. */
  public static boolean isAvailable() {
    return Files.isWritable(hierarchy().resolve("cgroup.procs"));
  }

  private static Path hierarchy() {
    return Files.isDirectory(VERSION_1) ? VERSION_1 : VERSION_2;
  }

  @Override
  public void close() throws IOException {
    Files.delete(group);
  }
}
