package dev.balsa.server.platform.tls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.tls.HostNames;
import dev.balsa.server.platform.dns.ReverseNames;
import dev.balsa.server.platform.env.SystemEnvironment;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks whether a caller's certificate is valid for the address that it connects from.
 * Thread-safe.
 *
 * <p>The caller waits only a few seconds, and one DNS lookup may take most of them. So all lookups
 * run at once, on threads that no other work needs. Connections from one member share them, because
 * the JVM looks a name up for one thread after the other.
 */
final class CallerOrigin {
  private static final String LOOKUP_FAILED = "failed to look up the certificate's names: ";

  /** The lookups, which block. */
  interface Dns {
    boolean resolves(String name, InetAddress address);

    boolean hasReverseName(InetAddress address, Predicate<String> wanted);
  }

  private record Question(List<String> names, InetAddress from) {}

  private final Dns dns;
  private final Executor threads;
  private final Map<Question, CompletableFuture<String>> running = new ConcurrentHashMap<>();

  CallerOrigin(Dns dns, Executor threads) {
    this.dns = dns;
    this.threads = threads;
  }

  /** Only callers with a trusted certificate start threads, and each ends with its lookup. */
  static CallerOrigin ofSystem() {
    return new CallerOrigin(new SystemDns(), SystemEnvironment.threadPerTask("balsa-peer-dns"));
  }

  /**
   * Applies etcd's rule: a certificate without names is valid everywhere; one with IP addresses is
   * valid for these; one with DNS names is valid for the addresses that they resolve to, and for
   * addresses that have one of them among their reverse names.
   *
   * @return completes with the error, or with null if the certificate is valid
   */
  CompletableFuture<String> validationError(X509Certificate certificate, InetAddress from) {
    try {
      List<String> addresses = HostNames.addresses(certificate);
      List<String> names = HostNames.dnsNames(certificate);
      String host = from.getHostAddress();
      if (addresses.isEmpty() ? names.isEmpty() : HostNames.matches(certificate, host)) {
        return completedFuture(null);
      }
      return names.isEmpty()
          ? completedFuture(
              "x509: certificate is valid for " + String.join(", ", addresses) + ", not " + host)
          : ask(new Question(names, from));
    } catch (CertificateParsingException e) {
      return completedFuture(
          "failed to read the certificate's subject alternative names: " + e.getMessage());
    }
  }

  private CompletableFuture<String> ask(Question question) {
    CompletableFuture<String> error = new CompletableFuture<>();
    CompletableFuture<String> earlier = running.putIfAbsent(question, error);
    if (earlier != null) {
      return earlier;
    }
    Consumer<String> end =
        result -> {
          running.remove(question, error);
          error.complete(result);
        };
    boolean started = false;
    try {
      lookUp(question.names(), question.from(), end);
      started = true;
    } finally {
      if (!started) {
        end.accept(LOOKUP_FAILED + "no thread could be started");
      }
    }
    return error;
  }

  /** Reports null for each match, and an error when all lookups have ended. The first counts. */
  private void lookUp(List<String> names, InetAddress from, Consumer<String> end) {
    List<BooleanSupplier> lookups = new ArrayList<>();
    lookups.add(() -> dns.hasReverseName(from, own -> matches(names, own)));
    names.stream()
        .filter(name -> !name.startsWith("*."))
        .forEach(name -> lookups.add(() -> dns.resolves(name, from)));
    CompletableFuture<?>[] all =
        lookups.stream()
            .map(lookup -> CompletableFuture.runAsync(() -> reportMatch(lookup, end), threads))
            .toArray(CompletableFuture<?>[]::new);
    String mismatch =
        "tls: \"" + from.getHostAddress() + "\" does not match any of DNSNames " + quoted(names);
    var unused =
        CompletableFuture.allOf(all)
            .whenComplete(
                (none, failure) ->
                    end.accept(failure == null ? mismatch : LOOKUP_FAILED + failure));
  }

  private static void reportMatch(BooleanSupplier lookup, Consumer<String> end) {
    if (lookup.getAsBoolean()) {
      end.accept(null);
    }
  }

  private static boolean matches(List<String> names, String own) {
    return names.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .anyMatch(
            name -> name.startsWith("*.") ? own.endsWith(name.substring(1)) : own.equals(name));
  }

  private static String quoted(List<String> names) {
    return "[\"" + String.join("\" \"", names) + "\"]";
  }

  private static final class SystemDns implements Dns {
    @Override
    public boolean resolves(String name, InetAddress address) {
      try {
        return List.of(new FreshDns().addresses(name)).contains(address);
      } catch (UnknownHostException e) {
        return false; // an unknown name does not resolve to the caller
      }
    }

    @Override
    public boolean hasReverseName(InetAddress address, Predicate<String> wanted) {
      return ReverseNames.ofSystem().anyMatch(address, wanted);
    }
  }
}
