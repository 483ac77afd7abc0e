package dev.balsa.jepsen.live.tls;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.programs.ChildJvm;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Self-signed certificates for servers on 127.0.0.1 and for their clients, valid for a day, as PEM
 * files.
 */
public record TlsFiles(Path directory) {

  /** A user without a password, who authenticates by certificate. */
  static final String CERTIFIED = "by-certificate";

  /** The certificate without a user name. */
  private static final String CLIENT = "client";

  private static final String SERVER = "server";
  private static final String PASSWORD = "secret";

  /** Generous, because the machine may be busy. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Creates the files with the JDK's keytool. */
  public static TlsFiles create(Path directory) throws IOException, InterruptedException {
    TlsFiles files = new TlsFiles(directory);
    files.make(SERVER, "O=" + SERVER);
    for (String client : List.of(CLIENT, CERTIFIED)) {
      files.make(client, client.equals(CLIENT) ? "O=" + client : "CN=" + client);
      Files.write(
          files.trusted(),
          Files.readAllBytes(files.certificate(client)),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
    return files;
  }

  private Path trusted() {
    return directory.resolve("clients.pem");
  }

  private Path certificate(String name) {
    return directory.resolve(name + ".pem");
  }

  private Path key(String name) {
    return directory.resolve(name + ".key");
  }

  /** The flags of a server that checks the certificates of its clients. */
  public List<String> flags() {
    return List.of(
        "--cert-file=" + certificate(SERVER),
        "--key-file=" + key(SERVER),
        "--trusted-ca-file=" + trusted(),
        "--client-cert-auth");
  }

  /** The flags of a member that checks the certificates of the others; all have the same one. */
  public List<String> peerFlags() {
    return List.of(
        "--peer-cert-file=" + certificate(SERVER),
        "--peer-key-file=" + key(SERVER),
        "--peer-trusted-ca-file=" + certificate(SERVER),
        "--peer-client-cert-auth");
  }

  /** The flags of {@code etcdctl} and {@code balsactl}. */
  public List<String> clientFlags() {
    return List.of(
        "--cacert=" + certificate(SERVER), "--cert=" + certificate(CLIENT), "--key=" + key(CLIENT));
  }

  /** The TLS context of clients without a user name. */
  public SSLContext context() throws IOException {
    try {
      KeyPairFiles own = KeyPairFiles.read(certificate(CLIENT), key(CLIENT));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {new OwnKeys(() -> own)},
          new TrustManager[] {Authorities.read(certificate(SERVER))},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** The credentials of gRPC clients without a user name. */
  public ChannelCredentials credentials() throws IOException {
    return TlsChannelCredentials.newBuilder()
        .trustManager(certificate(SERVER).toFile())
        .keyManager(certificate(CLIENT).toFile(), key(CLIENT).toFile())
        .build();
  }

  /**
   * A builder for a client of Balsa's own.
   *
   * @param isCertified whether its certificate names the user {@link #CERTIFIED}
   */
  public BalsaClient.Builder client(String endpoint, boolean isCertified) {
    return BalsaClient.builder()
        .endpoints(endpoint)
        .connectTimeout(TIMEOUT)
        .silenceLimit(TIMEOUT)
        .requestTimeout(TIMEOUT.multipliedBy(2))
        .tls(clientTls(isCertified));
  }

  /** Only the TLS settings of {@link #client}. */
  public Tls clientTls(boolean isCertified) {
    String identity = isCertified ? CERTIFIED : CLIENT;
    return Tls.trusting(certificate(SERVER)).identity(certificate(identity), key(identity));
  }

  private void make(String name, String subject) throws IOException, InterruptedException {
    Path store = directory.resolve(name + ".p12");
    String tool = ChildJvm.tool("keytool");
    String options = "-genkeypair -alias own -keyalg EC -groupname secp256r1 -validity 1";
    String[] command =
        "%s %s -ext san=ip:127.0.0.1 -dname %s -storepass %s -keystore %s"
            .formatted(tool, options, subject, PASSWORD, store)
            .split(" ", -1);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("keytool: " + output);
    }
    char[] password = PASSWORD.toCharArray();
    try {
      KeyStore keys = KeyStore.getInstance(store.toFile(), password);
      write(certificate(name), "CERTIFICATE", keys.getCertificate("own").getEncoded());
      write(key(name), "PRIVATE KEY", keys.getKey("own", password).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private static void write(Path path, String label, byte[] content) throws IOException {
    String body =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(content);
    Files.writeString(
        path, "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
  }
}
