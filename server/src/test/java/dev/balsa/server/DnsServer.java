package dev.balsa.server;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A DNS server on loopback for SRV and PTR records, and for host names whose address can change.
 */
public final class DnsServer implements AutoCloseable {

  private static final int HEADER_BYTES = 12;
  private static final int SRV = 33;
  private static final int PTR = 12;
  private static final int ADDRESS = 1;
  private static final int INTERNET = 1;
  private static final int ANSWER = 0x8580;
  private static final int NO_SUCH_NAME = 3;

  /** Host and port of a service. */
  public record Place(String host, int port) {}

  private final DatagramSocket socket;
  private final Thread thread;

  /** By fully qualified name, without the dot at its end. */
  private final Map<String, List<Place>> records;

  /** By fully qualified name in lower case. */
  private final Map<String, InetAddress> hosts = new ConcurrentHashMap<>();

  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  public DnsServer(Map<String, List<Place>> records) throws IOException {
    this(records, 0);
  }

  DnsServer(Map<String, List<Place>> records, int port) throws IOException {
    this.records = new TreeMap<>(records);
    this.socket = new DatagramSocket(port, InetAddress.getLoopbackAddress());
    this.thread = new Thread(this::serve, "dns");
    thread.start();
  }

  /** Answers queries for a name with this response code. */
  public void fail(String name, int code) {
    failures.put(name, code);
  }

  /** Changes the address of a host. */
  void move(String host, InetAddress address) {
    hosts.put(host, address);
  }

  /** Returns host and port of this server. */
  public String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private void serve() {
    byte[] buffer = new byte[512];
    try {
      while (true) {
        DatagramPacket request = new DatagramPacket(buffer, buffer.length);
        socket.receive(request);
        byte[] response = response(Arrays.copyOf(buffer, request.getLength()));
        socket.send(new DatagramPacket(response, response.length, request.getSocketAddress()));
      }
    } catch (SocketException closed) {
      // closed
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private byte[] response(byte[] request) throws IOException {
    DataInputStream in = new DataInputStream(new java.io.ByteArrayInputStream(request));
    int id = in.readUnsignedShort();
    in.skipNBytes(HEADER_BYTES - 2);
    StringBuilder name = new StringBuilder();
    int length = HEADER_BYTES;
    for (int label = in.read(); label > 0; label = in.read()) {
      name.append(name.isEmpty() ? "" : ".");
      name.append(new String(in.readNBytes(label), StandardCharsets.US_ASCII));
      length += label + 1;
    }
    length += 1 + 4; // end of the name, type and class
    int type = in.readUnsignedShort();
    InetAddress host = hosts.get(name.toString().toLowerCase(Locale.ROOT));
    if (host != null) {
      return addressed(request, length, type == ADDRESS ? host : null);
    }
    List<Place> places = records.get(name.toString());
    boolean found = places != null && (type == SRV || type == PTR);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeShort(id);
    out.writeShort(found ? ANSWER : ANSWER | failures.getOrDefault(name.toString(), NO_SUCH_NAME));
    out.writeShort(1);
    out.writeShort(found ? places.size() : 0);
    out.writeInt(0);
    out.write(request, HEADER_BYTES, length - HEADER_BYTES);
    if (found) {
      for (Place place : places) {
        write(place, type, out);
      }
    }
    return bytes.toByteArray();
  }

  /**
   * Returns the response for an existing host: its address, or no record if {@code host} is null.
   */
  private static byte[] addressed(byte[] request, int length, InetAddress host) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(request, 0, 2);
    out.writeShort(ANSWER);
    out.writeShort(1);
    out.writeShort(host == null ? 0 : 1);
    out.writeInt(0);
    out.write(request, HEADER_BYTES, length - HEADER_BYTES);
    if (host != null) {
      out.writeShort(0xc000 | HEADER_BYTES);
      out.writeShort(ADDRESS);
      out.writeShort(INTERNET);
      out.writeInt(0); // time to live: not to be cached
      out.writeShort(host.getAddress().length);
      out.write(host.getAddress());
    }
    return bytes.toByteArray();
  }

  private static void write(Place place, int type, DataOutputStream out) throws IOException {
    byte[] target = encoded(place.host());
    out.writeShort(0xc000 | HEADER_BYTES); // pointer to the name in the question
    out.writeShort(type);
    out.writeShort(INTERNET);
    out.writeInt(60);
    out.writeShort(target.length + (type == SRV ? 6 : 0));
    if (type == SRV) {
      out.writeInt(0); // priority and weight
      out.writeShort(place.port());
    }
    out.write(target);
  }

  private static byte[] encoded(String host) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (String label : host.split("\\.", -1)) {
      bytes.write(label.length());
      bytes.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
    }
    bytes.write(0);
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    socket.close();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
