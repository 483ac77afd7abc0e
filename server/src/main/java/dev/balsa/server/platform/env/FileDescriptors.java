package dev.balsa.server.platform.env;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The file descriptors of this process. Both numbers are 0 on Windows, and in a runtime without the
 * module {@code jdk.management}.
 */
public final class FileDescriptors {

  private static final boolean ARE_KNOWN =
      ModuleLayer.boot().findModule("jdk.management").isPresent()
          && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean;

  private FileDescriptors() {}

  /** How many may be open; negative if there is no limit. */
  public static long limit() {
    return ARE_KNOWN ? unix().getMaxFileDescriptorCount() : 0;
  }

  /** How many are open. */
  public static long used() {
    return ARE_KNOWN ? unix().getOpenFileDescriptorCount() : 0;
  }

  private static UnixOperatingSystemMXBean unix() {
    return (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  }
}
