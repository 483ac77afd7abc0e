package dev.balsa.tools.bench.compare;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Tls;
import dev.balsa.tools.bench.wire.Login;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The certificate and the users of a cluster that a benchmark starts. */
record ClusterSecurity(Path certificate, Path key) {
  private static final String ROOT = "root";
  private static final String USER = "bench";
  private static final String PASSWORD = "bench";
  private static final int MAX_LOGIN_SECONDS = 60;

  /** Creates a self-signed certificate for the loopback address, with openssl. */
  static ClusterSecurity createIn(Path directory) throws IOException, InterruptedException {
    run(directory, "openssl ecparam -genkey -name prime256v1 -noout -out key.pem");
    run(
        directory,
        "openssl req -x509 -key key.pem -out cert.pem -subj /CN=bench -addext subjectAltName=IP:127.0.0.1");
    return new ClusterSecurity(directory.resolve("cert.pem"), directory.resolve("key.pem"));
  }

  private static void run(Path directory, String command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command.split(" ", -1))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command + " failed: " + output.strip());
    }
  }

  /** The members' flags for TLS on both ports, and for tokens that outlast the run. */
  List<String> flags(boolean jwt) {
    return List.of(
        "--cert-file",
        certificate.toString(),
        "--key-file=" + key,
        "--peer-auto-tls",
        jwt
            ? "--auth-token=jwt,sign-method=ES256,ttl=1h,priv-key=" + key
            : "--auth-token-ttl=3600");
  }

  /** A client that logs in as root once authentication is enabled. */
  BalsaClient.Builder root(List<String> endpoints) {
    return BalsaClient.builder()
        .endpoints(endpoints.stream().map("https://"::concat).toArray(String[]::new))
        .tls(Tls.trusting(certificate))
        .user(ROOT, PASSWORD);
  }

  /** A new context for clients, which trusts the members. */
  SslContext tls() throws IOException {
    return GrpcSslContexts.forClient().trustManager(certificate.toFile()).build();
  }

  /** Adds root, and enables authentication. */
  static void enable(Auth auth) {
    addUserWithRole(auth, ROOT);
    auth.enable().await();
  }

  private static void addUserWithRole(Auth auth, String name) {
    auth.addUser(name, PASSWORD).await();
    auth.addRole(name).await();
    auth.grantRole(name, name).await();
  }

  /** Enables authentication, and logs in a user who may read and write only these prefixes. */
  Login enableFor(List<String> prefixes, String endpoint) throws IOException {
    try (BalsaClient root = root(List.of(endpoint)).build()) {
      Auth auth = root.auth();
      addUserWithRole(auth, USER);
      for (String prefix : prefixes) {
        auth.allow(USER, new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix(prefix))).await();
      }
      enable(auth);
    }
    SslContext tls = tls();
    ManagedChannel channel = NettyChannelBuilder.forTarget(endpoint).sslContext(tls).build();
    try {
      var request = AuthenticateRequest.newBuilder().setName(USER).setPassword(PASSWORD).build();
      var stub =
          AuthGrpc.newBlockingStub(channel).withDeadlineAfter(MAX_LOGIN_SECONDS, TimeUnit.SECONDS);
      return new Login(tls, stub.authenticate(request).getToken());
    } finally {
      channel.shutdownNow();
    }
  }
}
