package dev.balsa.tools.balsautl;

import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.SecretAuthority;
import dev.balsa.client.tls.SecretAuthority.Role;
import dev.balsa.client.tls.SecretTrust;
import dev.balsa.client.tls.SharedSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.cert.CertificateEncodingException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "certificates",
    description =
        "Writes ca.pem, client.pem and client.key, with which etcdctl and other clients reach a"
            + " cluster that has a join secret. They work for as long as that secret does, and"
            + " no one can pose as a member with them.")
final class CertificatesCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "DIR",
      description = "Where to write the files; existing ones are replaced.")
  private Path directory;

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      required = true,
      description = "The join secret of the cluster.")
  private Path secretFile;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, CertificateEncodingException {
    SharedSecrets secrets = SharedSecrets.read(secretFile);
    StringBuilder authorities = new StringBuilder();
    for (SecretAuthority each : new SecretTrust(secrets, Role.MEMBER).authorities()) {
      authorities.append(pem("CERTIFICATE", each.certificate().getEncoded()));
    }
    KeyPair key = SecretAuthority.newKey();
    KeyPairFiles client =
        new SecretAuthority(secrets.all().get(0), Role.CLIENT).issue(key, List.of());
    Files.createDirectories(directory);
    spec.commandLine()
        .getOut()
        .printf(
            "--cacert %s --cert %s --key %s%n",
            write("ca.pem", authorities.toString()),
            write("client.pem", pem("CERTIFICATE", client.chain().get(0).getEncoded())),
            write("client.key", pem("PRIVATE KEY", SecretAuthority.encode(key))))
        .flush();
    return 0;
  }

  private static String pem(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(label, lines);
  }

  /** Only its owner can read a temporary file. */
  private Path write(String name, String text) throws IOException {
    Path temporary = Files.writeString(Files.createTempFile(directory, name, ".new"), text);
    return Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }
}
