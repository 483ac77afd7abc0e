package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.client.tls.HostNames;
import dev.balsa.server.bootstrap.HostNetwork.InterfaceAddress;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.errors.StartException;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the address and the name under which other members reach this machine.
 *
 * @param last where the member last ran, if it has stored that
 * @param hasData whether the member has run before
 */
record LocalAddresses(
    HostNetwork network, List<HostPort> joinList, Optional<LastAddress> last, boolean hasData) {

  /** Interfaces that lead to the containers and virtual machines of this host. */
  private static final Pattern BRIDGE =
      Pattern.compile("(docker|podman|virbr|lxcbr|lxdbr|cni|flannel|vboxnet|vmnet|br-).*");

  /**
   * A local address.
   *
   * @param doubt why it is only a guess; empty if it is not
   */
  record Choice(InetSocketAddress address, String doubt) {}

  /** An address to which an entry of the join list resolves. */
  private record Target(HostPort entry, InetAddress address, boolean local) {

    InetSocketAddress socket() {
      return new InetSocketAddress(address, entry.port());
    }

    boolean isLoopback() {
      return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }
  }

  /**
   * Returns the local address that the join list names; else the last one, while a name does not
   * resolve; else the one from which the machine reaches the list; else a guess.
   *
   * @param portIsFixed if not, an entry of the list also decides the port
   */
  Choice find(int defaultPort, boolean portIsFixed) throws IOException {
    List<Target> all = new ArrayList<>();
    List<String> unresolved = new ArrayList<>();
    for (HostPort entry : joinList) {
      List<InetAddress> addresses = network.resolve(entry.host());
      for (InetAddress address : addresses) {
        all.add(
            new Target(entry, address, address.isAnyLocalAddress() || network.isLocal(address)));
      }
      if (addresses.isEmpty()) {
        unresolved.add(entry.host());
      }
    }
    all.sort(Comparator.comparing(each -> each.address() instanceof Inet6Address));
    List<Target> usable =
        all.stream().filter(each -> isUsable(each, all, unresolved.isEmpty())).toList();
    List<InetSocketAddress> named =
        usable.stream()
            .filter(each -> each.local() && (!portIsFixed || each.entry().port() == defaultPort))
            .map(Target::socket)
            .toList();
    if (!named.isEmpty()) { // several members on one machine take one entry each
      return new Choice(
          named.stream().filter(network::isFree).findFirst().orElse(named.get(0)), "");
    }
    int port =
        all.stream()
            .filter(each -> each.local() && !portIsFixed)
            .map(each -> each.entry().port())
            .findFirst()
            .orElse(defaultPort);
    Optional<InetAddress> source =
        usable.stream().flatMap(each -> network.sourceFor(each.socket()).stream()).findFirst();
    // A member that began alone on loopback must not stay there once the list names other hosts.
    if ((!unresolved.isEmpty() || source.isEmpty())
        && last.isPresent()
        && (!last.get().address().isLoopbackAddress() || hasOnlyLoopback(all))
        && network.isLocal(last.get().address())) {
      source = Optional.of(last.get().address());
    }
    if (last.isPresent() && isListedButDown(last.get().address(), all)) {
      return new Choice(
          new InetSocketAddress(
              source.orElse(guess(port, unresolved).address().getAddress()), port),
          "--balsa-join names its last address %s, which no interface has; if another member has it now, delete the file member/address in the data directory"
              .formatted(NetUtil.toAddressString(last.get().address())));
    }
    return source.isPresent()
        ? new Choice(new InetSocketAddress(source.get(), port), "")
        : guess(port, unresolved);
  }

  private static boolean hasOnlyLoopback(List<Target> all) {
    return !all.isEmpty() && all.stream().allMatch(each -> UrlList.isLoopback(each.entry().host()));
  }

  private static boolean isListedButDown(InetAddress address, List<Target> all) {
    return all.stream().anyMatch(each -> !each.local() && each.address().equals(address));
  }

  /**
   * A loopback address is of use only if all members are on this machine. A host's own name often
   * resolves to one, so a name counts only if all names do.
   */
  private static boolean isUsable(Target target, List<Target> all, boolean allResolve) {
    if (!target.isLoopback()) {
      return true;
    }
    return UrlList.isLoopback(target.entry().host())
        ? all.stream().allMatch(Target::local)
        : allResolve && all.stream().allMatch(Target::isLoopback);
  }

  private Choice guess(int port, List<String> unresolved) throws IOException {
    List<InterfaceAddress> candidates =
        network.addresses().stream()
            .filter(
                each -> !each.address().isLoopbackAddress() && !each.address().isLinkLocalAddress())
            .sorted(
                Comparator.comparing(LocalAddresses::isBridge)
                    .thenComparing(each -> each.address() instanceof Inet6Address)
                    .thenComparing(each -> !each.hasDefaultRoute()))
            .toList();
    if (candidates.isEmpty()) {
      throw new StartException(
          "cannot tell this member's address: --balsa-join leads to no address, and the machine has"
              + " none; set --listen-peer-urls");
    }
    InetAddress best = candidates.get(0).address();
    long plausible =
        candidates.stream()
            .filter(each -> !isBridge(each) && each.address().getClass() == best.getClass())
            .count();
    // Earlier releases stored no address. An empty member can do nothing without the list anyway.
    if (hasData && last.isEmpty() && plausible == 1) {
      return new Choice(new InetSocketAddress(best, port), "");
    }
    return new Choice(
        new InetSocketAddress(best, port),
        unresolved.isEmpty()
            ? "there is no route to any address of --balsa-join"
            : unresolved.stream()
                .map(name -> name + " (the name does not resolve)")
                .collect(Collectors.joining(", ", "--balsa-join leads nowhere: ", "")));
  }

  private static boolean isBridge(InterfaceAddress address) {
    return !address.hasDefaultRoute() && BRIDGE.matcher(address.interfaceName()).matches();
  }

  /**
   * Returns the host under which other members accept the certificate at this address; empty if
   * there is none.
   */
  Optional<String> nameIn(X509Certificate certificate, InetAddress address)
      throws CertificateParsingException {
    String ip = NetUtil.toAddressString(address);
    if (HostNames.matches(certificate, ip)) {
      return Optional.of(ip);
    }
    String label = network.hostName().orElse("").split("\\.", -1)[0];
    Optional<String> lastHost = last.map(LastAddress::host);
    List<String> unconfirmed = new ArrayList<>();
    for (String name : names(certificate, address, label)) {
      List<InetAddress> found = network.resolve(name);
      if (isOnly(address, found)) {
        return Optional.of(name);
      }
      // DNS may be down or learn of a new pod later, and /etc/hosts may give loopback.
      boolean own = name.equals(label) || name.startsWith(label + ".");
      boolean isLast = lastHost.equals(Optional.of(name));
      if (found.stream().allMatch(each -> each.isLoopbackAddress() || each.isAnyLocalAddress())
          && !UrlList.isLoopback(name)
          && (own || isLast || !found.isEmpty())) {
        unconfirmed.add(isLast ? 0 : unconfirmed.size(), name);
      }
    }
    // Members of earlier releases accept no address in place of a name that has worked.
    boolean hasWorked =
        hasData && !unconfirmed.isEmpty() && lastHost.map(unconfirmed::contains).orElse(true);
    if (!hasWorked) {
      for (HostPort entry : joinList) {
        if (!UrlList.isAddress(entry.host()) && HostNames.matches(certificate, entry.host())) {
          return Optional.of(ip);
        }
      }
    }
    return unconfirmed.stream().findFirst();
  }

  /** The names for which the certificate is valid, and which may be those of this machine. */
  private List<String> names(X509Certificate certificate, InetAddress address, String label)
      throws CertificateParsingException {
    List<String> names = new ArrayList<>();
    HostNames.dnsNames(certificate).forEach(name -> names.add(name.replace("*", label)));
    joinList.forEach(entry -> names.add(entry.host()));
    last.ifPresent(each -> names.add(each.host()));
    names.addAll(network.reverseLookup(address));
    if (joinList.size() == 1) { // it stands for all members, even if only this one is up yet
      names.removeIf(joinList.get(0).host()::equalsIgnoreCase);
    }
    List<String> valid = new ArrayList<>();
    for (String name : names) {
      if (HostNames.matches(certificate, name)) {
        valid.add(name);
      }
    }
    return valid;
  }

  private static boolean isOnly(InetAddress address, List<InetAddress> found) {
    return found.contains(address)
        && found.stream().filter(each -> each.getClass() == address.getClass()).count() == 1;
  }
}
