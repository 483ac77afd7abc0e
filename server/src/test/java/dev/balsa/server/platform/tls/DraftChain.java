package dev.balsa.server.platform.tls;

import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;

/**
 * A root and a leaf that everything accepts, for a test to change. Chains with different ids have
 * different names, so that one bundle can hold all their roots, although they share keys.
 */
final class DraftChain {

  static final X500Name EMPTY = new X500Name(new RDN[0]);

  final CertificateDraft root;
  final CertificateDraft leaf;

  /** The content of the file of trusted certificates. */
  List<CertificateDraft> trusted;

  /** The content of the certificate file. */
  List<CertificateDraft> sent = new ArrayList<>();

  /** The name under which clients know the server. */
  String host = "127.0.0.1";

  /** The content of the key file; null for PKCS #8. */
  String keyFile;

  private final String id;
  private final Map<String, KeyPair> keys;
  private int authorities;

  /** The map caches keys, because generating them is slow. */
  DraftChain(String id, Map<String, KeyPair> keys) throws Exception {
    this.id = id;
    this.keys = keys;
    root = authority();
    leaf = new CertificateDraft(new X500Name("CN=leaf " + id), key("leaf"));
    leaf.names(false, "127.0.0.1", "localhost").issuer = root;
    trusted = List.of(root);
    sent.add(leaf);
  }

  KeyPair key(KeyKind kind, String owner) throws GeneralSecurityException {
    String name = kind + owner;
    if (!keys.containsKey(name)) {
      keys.put(name, kind.make());
    }
    return keys.get(name);
  }

  /** Returns a key of the kind with the cheapest signatures. */
  KeyPair key(String owner) throws GeneralSecurityException {
    if (!keys.containsKey(owner)) {
      keys.put(owner, rsa(1024));
    }
    return keys.get(owner);
  }

  static KeyPair rsa(int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  /** Returns a self-signed authority that is not part of the chain. */
  CertificateDraft authority() throws Exception {
    String name = "authority " + authorities++;
    return new CertificateDraft(new X500Name("CN=" + name + " " + id), key(name))
        .with(Extension.basicConstraints, true, new BasicConstraints(true))
        .usage(KeyUsage.keyCertSign | KeyUsage.cRLSign);
  }

  /** Inserts an authority directly above the leaf. */
  CertificateDraft intermediate() throws Exception {
    CertificateDraft added = authority();
    added.issuer = leaf.issuer;
    leaf.issuer = added;
    sent.add(1, added);
    return added;
  }

  /** Makes the leaf its own issuer, and the only trusted certificate. */
  CertificateDraft selfSigned() {
    leaf.issuer = leaf;
    trusted = List.of(leaf);
    return leaf;
  }

  KeyFiles writeOwn(Path directory) throws Exception {
    String key = keyFile != null ? keyFile : pem("PRIVATE KEY", leaf.key.getPrivate().getEncoded());
    return new KeyFiles(
        write(directory.resolve(id + ".pem"), sent),
        Files.writeString(directory.resolve(id + ".key"), key));
  }

  Path writeTrusted(Path directory) throws Exception {
    return write(directory.resolve(id + "-ca.pem"), trusted);
  }

  static Path write(Path file, List<CertificateDraft> certificates) throws Exception {
    StringBuilder text = new StringBuilder();
    for (CertificateDraft each : certificates) {
      text.append(pem("CERTIFICATE", each.encoded()));
    }
    return Files.writeString(file, text);
  }

  static String pem(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
