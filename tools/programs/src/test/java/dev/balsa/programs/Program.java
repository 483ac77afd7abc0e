package dev.balsa.programs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * An installed program that some tests use. A test declares it with {@link Needs}. A name such as
 * {@code PYTHON3_ETCD3} stands for the first {@code python3} that can import that module.
 */
public enum Program {
  BASH("bash"),
  CHROMEDRIVER("chromium-driver"),
  CHROMIUM("chromium"),
  CHROOT("coreutils"),
  CURL("curl"),
  DNSMASQ("dnsmasq-base"),
  ETCD("etcd-server"),
  ETCDCTL("etcd-client"),
  ETCDUTL(""),
  FAKETIME("faketime"),
  GCC("gcc"),
  GIT("git"),
  GO("golang-go"),
  HAPROXY("haproxy"),
  HELM(""),
  IP("iproute2"),
  LOGROTATE("logrotate"),
  MKFIFO("coreutils"),
  MOUNT("mount"),
  MVN("maven"),
  NFT("nftables"),
  NGINX("nginx-light"),
  NSENTER("util-linux"),
  OPENSSL("openssl"),
  PROMTOOL("prometheus"),
  PYTHON3_ETCD3("python3-etcd3"),
  PYTHON3_ETCD3GW("python3-etcd3gw"),
  SCRIPT("bsdutils"),
  SH("dash"),
  SOCAT("socat"),
  STRACE("strace"),
  SYSTEMD_ANALYZE("systemd"),
  TCPDUMP("tcpdump"),
  TSC("node-typescript"),
  UNSHARE("util-linux");

  /** The system property with the programs that the running test has declared; unset elsewhere. */
  static final String DECLARED = "test.programs.declared";

  private static final String PYTHON_MODULE = "python3-";

  private final String debianPackage;

  Program(String debianPackage) {
    this.debianPackage = debianPackage;
  }

  /** The name of the executable file, or of Python with its module. */
  public String command() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Empty if Debian has no package. */
  String debianPackage() {
    return debianPackage;
  }

  /** The file that a shell would start. This is for commands; tests use {@link Needs}. */
  public Optional<Path> find() {
    return findOn(System.getenv().getOrDefault("PATH", ""));
  }

  Optional<Path> findOn(String searchPath) {
    boolean isModule = command().startsWith(PYTHON_MODULE);
    return Arrays.stream(searchPath.split(File.pathSeparator, -1))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, isModule ? "python3" : command()).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .filter(file -> !isModule || imports(file, command().substring(PYTHON_MODULE.length())))
        .findFirst();
  }

  private static boolean imports(Path python, String module) {
    ProcessBuilder builder = new ProcessBuilder(python.toString(), "-c", "import " + module);
    try {
      return builder.redirectError(Redirect.DISCARD).start().onExit().join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The file that a shell would start. It fails a test that has not declared the program even where
   * it is installed, because that test would fail on other machines.
   */
  public Path path() {
    String declared = System.getProperty(DECLARED);
    if (declared != null && !List.of(declared.split(",", -1)).contains(name())) {
      throw new IllegalStateException("annotate this test with @Needs(Program." + name() + ")");
    }
    return find().orElseThrow(() -> new IllegalStateException(command() + " is not on the PATH"));
  }
}
