package dev.balsa.spring;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves a directory over HTTP, in place of a config server. */
final class RemoteFiles implements AutoCloseable {
  final List<String> fetched = new CopyOnWriteArrayList<>();
  volatile Runnable beforeRequest = () -> {};
  private final HttpServer server;

  RemoteFiles(Path directory) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          beforeRequest.run();
          String name = exchange.getRequestURI().getPath().substring(1);
          boolean exists = Files.exists(directory.resolve(name));
          boolean fetch = exists && exchange.getRequestMethod().equals("GET");
          exchange.getResponseHeaders().add("Connection", "close");
          exchange.sendResponseHeaders(exists ? 200 : 404, fetch ? 0 : -1);
          if (fetch) {
            fetched.add(name);
            Files.copy(directory.resolve(name), exchange.getResponseBody());
          }
          exchange.close();
        });
    server.start();
  }

  String url(String name) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name + ".properties";
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
