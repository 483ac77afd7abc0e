package dev.balsa.embedded;

import dev.balsa.client.BalsaException;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.Cluster;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.MemberInfo;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.dns.HostPort;
import dev.balsa.server.platform.env.SystemEnvironment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Adds an observer to a cluster. If its peer URLs are listed already, an operator has added it, or
 * it has run before and lost its data; then it takes the place of the lost member.
 *
 * @param peerUrls the observer's peer URLs
 */
record ObserverAdmission(Cluster cluster, List<String> peerUrls) {

  /** Members refuse changes until all others have been connected for five seconds. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** A running observer behind a slow link must not pass for lost. */
  private static final int CONNECT_MILLIS = 4_000;

  ObserverAdmission {
    peerUrls = List.copyOf(peerUrls);
  }

  /**
   * Adds the observer and returns its member id. Repeats the request while the reason for a refusal
   * may be temporary.
   *
   * @throws BalsaException if the cluster refuses
   */
  long add() {
    long end = SystemEnvironment.SYSTEM_CLOCK.nanoTime() + TIMEOUT_NANOS;
    while (true) {
      try {
        return addOnce();
      } catch (NotAllowedException | InvalidRequestException | ClientClosedException lasting) {
        throw lasting;
      } catch (BalsaException transientFailure) {
        if (SystemEnvironment.SYSTEM_CLOCK.nanoTime() - end >= 0) {
          throw transientFailure;
        }
        LockSupport.parkNanos(RETRY_DELAY_NANOS);
      }
    }
  }

  private long addOnce() {
    for (MemberInfo member : cluster.members().await()) {
      if (member.peerUrls().equals(peerUrls) && member.learner()) {
        if (member.name().isEmpty()) {
          return member.id();
        } else if (!isReachable()) {
          var unused = cluster.remove(member.id()).await();
        }
      }
    }
    return cluster.addObserver(peerUrls.toArray(String[]::new)).await().id();
  }

  /** Whether a member with these peer URLs is running. */
  private boolean isReachable() {
    HostPort place = HostPort.of(URI.create(peerUrls.get(0)));
    try {
      return Stream.of(InetAddress.getAllByName(place.host()))
          .anyMatch(address -> accepts(new InetSocketAddress(address, place.port())));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static boolean accepts(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
