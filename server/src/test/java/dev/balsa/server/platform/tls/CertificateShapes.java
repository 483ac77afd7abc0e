package dev.balsa.server.platform.tls;

import static dev.balsa.server.platform.tls.CertificateDraft.sequence;
import static dev.balsa.server.platform.tls.DraftChain.EMPTY;
import static org.bouncycastle.asn1.x509.Extension.basicConstraints;
import static org.bouncycastle.asn1.x509.Extension.subjectAlternativeName;
import static org.bouncycastle.asn1.x509.KeyPurposeId.anyExtendedKeyUsage;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_clientAuth;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_codeSigning;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_serverAuth;
import static org.bouncycastle.asn1.x509.KeyUsage.dataEncipherment;
import static org.bouncycastle.asn1.x509.KeyUsage.digitalSignature;
import static org.bouncycastle.asn1.x509.KeyUsage.keyAgreement;
import static org.bouncycastle.asn1.x509.KeyUsage.keyCertSign;
import static org.bouncycastle.asn1.x509.KeyUsage.keyEncipherment;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;

/** Certificates that exercise the rules of Go's crypto/x509 and crypto/tls, with Go's verdicts. */
final class CertificateShapes {

  /** Changes a valid chain. */
  interface Change {
    void apply(DraftChain chain) throws Exception;
  }

  /**
   * A row of the table.
   *
   * @param sinceGo the minor version of Go since which the verdicts hold
   */
  record Shape(String name, boolean asServer, boolean asClient, int sinceGo, Change change) {}

  private static final ASN1ObjectIdentifier PRIVATE = new ASN1ObjectIdentifier("2.999.1");
  private static final ASN1ObjectIdentifier OTHER = new ASN1ObjectIdentifier("2.999.2");
  private static final String IP = "127.0.0.1";

  private final List<Shape> rows = new ArrayList<>();

  static List<Shape> all() {
    CertificateShapes table = new CertificateShapes();
    table.keyUsages();
    table.purposes();
    table.authorities();
    table.constraints();
    table.policies();
    table.extensions();
    table.subjects();
    table.hosts();
    table.numbersAndDates();
    table.keys();
    table.bundles();
    return List.copyOf(table.rows);
  }

  private void accept(String name, Change change) {
    rows.add(new Shape(name, true, true, 0, change));
  }

  private void reject(String name, Change change) {
    rejectSince(0, name, change);
  }

  private void rejectSince(int go, String name, Change change) {
    rows.add(new Shape(name, false, false, go, change));
  }

  private void serverOnly(String name, Change change) {
    rows.add(new Shape(name, true, false, 0, change));
  }

  private void clientOnly(String name, Change change) {
    rows.add(new Shape(name, false, true, 0, change));
  }

  /** The certificates of Kubernetes' openssl recipe. */
  static void kubernetes(DraftChain c) throws Exception {
    c.root.without(Extension.keyUsage);
    c.leaf.usage(keyEncipherment | dataEncipherment);
    c.leaf.purposes(id_kp_serverAuth, id_kp_clientAuth);
  }

  /** What cert-manager's self-signed issuer makes if no subject is given. */
  static void certManager(DraftChain c) throws Exception {
    c.leaf.usage(digitalSignature | keyEncipherment).names(true, IP, "localhost");
    c.selfSigned().with(basicConstraints, true, new BasicConstraints(false)).subject = EMPTY;
  }

  private void keyUsages() {
    accept("ordinary", c -> {});
    accept("Kubernetes' recipe", CertificateShapes::kubernetes);
    accept(
        "EC for key agreement", c -> c.leaf.usage(keyAgreement).key = c.key(KeyKind.P256, "leaf"));
    accept("RSA for signatures only", c -> c.leaf.usage(digitalSignature));
    accept("leaf for signing certificates", c -> c.leaf.usage(keyCertSign));
    reject("root not for signing certificates", c -> c.root.usage(digitalSignature));
    reject("intermediate not for signing", c -> c.intermediate().usage(digitalSignature));
  }

  private void purposes() {
    serverOnly("serverAuth", c -> c.leaf.purposes(id_kp_serverAuth));
    clientOnly("clientAuth", c -> c.leaf.purposes(id_kp_clientAuth));
    accept("any purpose", c -> c.leaf.purposes(anyExtendedKeyUsage));
    reject("code signing", c -> c.leaf.purposes(id_kp_codeSigning));
    serverOnly("root for servers", c -> c.root.purposes(id_kp_serverAuth));
    clientOnly("intermediate for clients", c -> c.intermediate().purposes(id_kp_clientAuth));
    accept("intermediate for any purpose", c -> c.intermediate().purposes(anyExtendedKeyUsage));
    serverOnly("self-signed for servers", c -> c.selfSigned().purposes(id_kp_serverAuth));
    accept(
        "Netscape type for mail",
        c -> c.leaf.with(MiscObjectIdentifiers.netscapeCertType, false, new DERBitString(0x20)));
  }

  private void authorities() {
    BasicConstraints no = new BasicConstraints(false);
    BasicConstraints last = new BasicConstraints(0);
    accept("leaf that is an authority", c -> c.leaf.with(basicConstraints, true, last));
    reject("root without basic constraints", c -> c.root.without(basicConstraints));
    reject("root that is no authority", c -> c.root.with(basicConstraints, true, no));
    reject("intermediate without them", c -> c.intermediate().without(basicConstraints));
    reject("leaf as intermediate", c -> c.intermediate().with(basicConstraints, true, no));
    accept("path length 0 above leaf", c -> c.intermediate().with(basicConstraints, false, last));
    reject("root's path length", c -> c.intermediate().issuer.with(basicConstraints, true, last));
    reject(
        "intermediate's path length",
        c -> {
          c.intermediate().with(basicConstraints, true, last);
          c.intermediate();
        });
    accept("version 1 root", c -> c.root.version = 1);
    reject("version 1 intermediate", c -> c.intermediate().version = 1);
    clientOnly("version 1 leaf", c -> c.leaf.version = 1);
    reject("unknown root", c -> c.leaf.issuer = c.authority());
    reject("unknown self-signed", c -> c.leaf.issuer = c.leaf);
    reject(
        "forged issuer",
        c -> {
          c.leaf.issuer = c.authority();
          c.leaf.issuerName = c.root.subject;
        });
  }

  private static Change constrained(String permitted, String excluded, String... names) {
    return c -> {
      constrain(c.intermediate(), true, permitted, excluded);
      List<String> all = new ArrayList<>(List.of(names));
      all.add(IP);
      c.leaf.names(false, all.toArray(String[]::new));
    };
  }

  private static void constrain(
      CertificateDraft authority, boolean critical, String permitted, String excluded)
      throws Exception {
    authority.with(
        Extension.nameConstraints,
        critical,
        new NameConstraints(subtrees(permitted), subtrees(excluded)));
  }

  private static GeneralSubtree[] subtrees(String names) {
    return names.isEmpty()
        ? null
        : Arrays.stream(names.split(" "))
            .map(name -> new GeneralSubtree(CertificateDraft.name(name)))
            .toArray(GeneralSubtree[]::new);
  }

  private void constraints() {
    accept("permitted domain", constrained("b.test", "", "b.test", "A.B.test", "*.b.test"));
    accept("permitted subdomains", constrained(".b.test", "", "a_1.b.test"));
    reject("parent of subdomains", constrained(".b.test", "", "b.test"));
    reject("similar domain", constrained("b.test", "", "ab.test"));
    reject("one of two domains", constrained("b.test", "", "b.test", "c.test"));
    reject("excluded domain", constrained("", "b.test", "a.B.test"));
    reject("excluded domain with final dot", constrained("", "b.test", "b.test."));
    rejectSince(26, "wildcard over excluded host", constrained("", "a.b.test", "*.b.test"));
    accept("permitted addresses", constrained("127.0.0.0/8", "10.0.0.0/8"));
    reject("other addresses", constrained("10.0.0.0/8", ""));
    reject("IPv6 beside permitted IPv4", constrained("127.0.0.0/8", "", "::1"));
    reject("excluded addresses", constrained("", "127.0.0.0/31"));
    accept("permitted URI", constrained("URI:b.test", "", "URI:spiffe://u@b.test:1/x"));
    reject("other URI", constrained("URI:b.test", "", "URI:spiffe://b.test@c.test/b.test"));
    rejectSince(26, "URI without host", constrained("b.test", "", "URI:urn:a"));
    accept("permitted mailbox", constrained("email:a@b.test", "", "email:a@b.test"));
    reject("excluded mail domain", constrained("", "email:b.test", "email:a@b.test"));
    reject("critical directory constraint", constrained("O=other", ""));
    accept("other directory constraint", c -> constrain(c.intermediate(), false, "O=other", ""));
    accept(
        "constraint with distances",
        c -> {
          GeneralSubtree[] permitted = {
            new GeneralSubtree(CertificateDraft.name("localhost"), BigInteger.ONE, BigInteger.TWO)
          };
          c.intermediate()
              .with(Extension.nameConstraints, true, new NameConstraints(permitted, null));
        });
    accept("root's constraint met", c -> constrain(c.root, true, "localhost", ""));
    reject("root's constraint broken", c -> constrain(c.root, false, "b.test", ""));
    accept(
        "common name outside of constraint",
        c -> {
          constrained("b.test", "").apply(c);
          c.leaf.subject = new X500Name("CN=c.test");
        });
  }

  /** An intermediate that requires its policy, and perhaps maps it to the other one. */
  private static Change requiring(boolean maps, ASN1ObjectIdentifier ofLeaf) {
    return c -> {
      DERTaggedObject explicit = new DERTaggedObject(false, 0, new ASN1Integer(0));
      CertificateDraft authority =
          c.intermediate()
              .with(Extension.policyConstraints, false, sequence(explicit))
              .with(Extension.certificatePolicies, false, sequence(sequence(PRIVATE)));
      if (maps) {
        authority.with(Extension.policyMappings, false, sequence(sequence(PRIVATE, OTHER)));
      }
      c.leaf.with(Extension.certificatePolicies, true, sequence(sequence(ofLeaf)));
    };
  }

  private void policies() {
    accept("required policy", requiring(false, PRIVATE));
    accept("mapped policy", requiring(true, OTHER));
    rejectSince(24, "other policy", requiring(false, OTHER));
    rejectSince(24, "policy before its mapping", requiring(true, PRIVATE));
  }

  private void extensions() {
    DERNull nothing = DERNull.INSTANCE;
    DEROctetString id = new DEROctetString(new byte[] {1});
    accept("unknown extension", c -> c.leaf.with(PRIVATE, false, nothing));
    reject("critical unknown extension", c -> c.leaf.with(PRIVATE, true, nothing));
    reject("the same in an intermediate", c -> c.intermediate().with(PRIVATE, true, nothing));
    reject("the same in a root", c -> c.root.with(PRIVATE, true, nothing));
    reject("duplicate extension", c -> c.leaf.extensions.add(c.leaf.extensions.get(0)));
    reject("malformed purposes", c -> c.leaf.with(Extension.extendedKeyUsage, false, nothing));
    rejectSince(24, "critical key id", c -> c.leaf.with(Extension.subjectKeyIdentifier, true, id));
    accept(
        "key ids that differ",
        c -> {
          c.root.with(Extension.subjectKeyIdentifier, false, id);
          c.leaf.with(
              Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(new byte[] {2}));
        });
  }

  private void subjects() {
    accept("cert-manager's self-signed", CertificateShapes::certManager);
    accept("empty subject, critical names", c -> c.leaf.names(true, IP).subject = EMPTY);
    accept("empty subject", c -> c.leaf.subject = EMPTY);
    clientOnly("no name at all", c -> c.leaf.without(subjectAlternativeName).subject = EMPTY);
    accept(
        "empty issuer",
        c -> {
          c.root.key = c.key("root without a name");
          c.root.subject = EMPTY;
        });
    accept(
        "BMP string",
        c -> c.leaf.subject = new X500Name(new RDN[] {new RDN(BCStyle.CN, new DERBMPString("ü"))}));
    reject(
        "issuer in another string type",
        c -> {
          String name = c.root.subject.toString().substring("CN=".length());
          RDN printable = new RDN(BCStyle.CN, new DERPrintableString(name));
          c.leaf.issuerName = new X500Name(new RDN[] {printable});
        });
  }

  private static Change calledByName(String... names) {
    return c -> {
      c.host = "localhost";
      c.leaf.subject = new X500Name("CN=localhost");
      if (names.length == 0) {
        c.leaf.without(subjectAlternativeName);
      } else {
        c.leaf.names(false, names);
      }
    };
  }

  private void hosts() {
    accept("name in capitals", calledByName("LocalHost"));
    clientOnly("common name only", calledByName());
    clientOnly("common name beside an address", calledByName(IP));
    rows.add(new Shape("bare wildcard", false, true, 24, calledByName("*")));
    clientOnly("partial wildcard", calledByName("local*"));
    clientOnly("other address", c -> c.leaf.names(false, "127.0.0.2", "localhost"));
    accept("IPv4 mapped to IPv6", c -> c.leaf.names(false, "::ffff:7f00:1"));
    accept("odd other names", c -> c.leaf.names(false, "a_b", "a b", "email:x", "O=x", IP));
    accept("relative URI", c -> c.leaf.names(false, "URI:etcd", IP));
    accept("critical relative URI", c -> c.leaf.names(true, "URI:etcd", IP));
    reject("name that is not ASCII", c -> c.leaf.names(false, "ü.test", IP));
    reject("critical names of unknown type", c -> c.leaf.names(true, "O=x"));
  }

  private void numbersAndDates() {
    accept("serial 0", c -> c.leaf.serial = BigInteger.ZERO);
    accept("serial of 30 bytes", c -> c.leaf.serial = BigInteger.ONE.shiftLeft(238));
    rejectSince(23, "negative serial", c -> c.leaf.serial = BigInteger.valueOf(-5));
    accept("valid until 9999", c -> c.leaf.notAfter = Instant.parse("9999-12-31T23:59:59Z"));
    reject("not valid yet", c -> c.leaf.notBefore = Instant.now().plus(Duration.ofDays(1)));
    reject("expired leaf", c -> c.leaf.expired());
    reject("expired intermediate", c -> c.intermediate().expired());
    reject("expired root", c -> c.root.expired());
    reject("expired self-signed", c -> c.selfSigned().expired());
  }

  private void keys() {
    rejectSince(24, "RSA 768", c -> c.leaf.key = DraftChain.rsa(768));
    rejectSince(24, "root with RSA 768", c -> c.root.key = DraftChain.rsa(768));
    for (KeyKind kind : KeyKind.values()) {
      accept(kind + " leaf", c -> c.leaf.key = c.key(kind, "leaf"));
      accept(kind + " intermediate", c -> c.intermediate().key = c.key(kind, "intermediate"));
    }
    accept("SHA-512", c -> c.leaf.signature = "SHA512withRSA");
    accept("RSA-PSS", c -> c.leaf.signature = "SHA384withRSAandMGF1");
    reject("SHA-224", c -> c.leaf.signature = "SHA224withRSA");
    reject("SHA-1", c -> c.leaf.signature = "SHA1withRSA");
    reject(
        "ECDSA with SHA-1",
        c -> {
          c.root.key = c.key(KeyKind.P256, "intermediate");
          c.leaf.signature = "SHA1withECDSA";
        });
    reject("MD5", c -> c.leaf.signature = "MD5withRSA");
    accept("root that signs itself with SHA-1", c -> c.root.signature = "SHA1withRSA");
    accept(
        "PKCS #8 labelled as PKCS #1",
        c -> c.keyFile = DraftChain.pem("RSA PRIVATE KEY", privateKey(c).getEncoded()));
    accept(
        "PKCS #1 labelled as PKCS #8",
        c -> c.keyFile = DraftChain.pem("PRIVATE KEY", privateKey(c).getPrivateKey().getOctets()));
  }

  private static PrivateKeyInfo privateKey(DraftChain c) throws Exception {
    return PrivateKeyInfo.getInstance(c.leaf.key.getPrivate().getEncoded());
  }

  private void bundles() {
    accept("self-signed", DraftChain::selfSigned);
    accept("leaf trusted without its issuer", c -> c.trusted = List.of(c.leaf));
    accept("intermediate trusted", c -> c.trusted = List.of(c.intermediate()));
    accept("expired root first", c -> c.trusted = List.of(c.root.copy().expired(), c.root));
    accept("root sent", c -> c.sent.add(c.root));
    accept("leaf sent twice", c -> c.sent.add(c.leaf));
    accept("unrelated expired certificate sent", c -> c.sent.add(c.authority().expired()));
    accept("expired intermediate first", c -> c.sent.add(1, c.intermediate().copy().expired()));
    reject("intermediate missing", c -> c.sent.remove(c.intermediate()));
    reject(
        "unknown root sent",
        c -> {
          c.leaf.issuer = c.authority();
          c.sent.add(c.leaf.issuer);
        });
    reject(
        "trusted certificate sent after a stranger's",
        c -> {
          c.leaf.issuer = c.authority();
          c.sent.add(c.root);
        });
    accept(
        "intermediates reversed",
        c -> {
          c.intermediate();
          c.intermediate();
          Collections.swap(c.sent, 1, 2);
        });
    accept(
        "cross-signed by an unknown root",
        c -> {
          CertificateDraft cross = c.root.copy();
          cross.issuer = c.authority();
          c.sent.add(cross);
        });
    accept(
        "first intermediate for another purpose",
        c -> c.sent.add(1, c.intermediate().copy().purposes(id_kp_codeSigning)));
    reject(
        "intermediates that sign each other",
        c -> {
          CertificateDraft upper = c.intermediate();
          upper.issuer = c.intermediate();
        });
    accept(
        "root with a new key beside the old one",
        c -> {
          CertificateDraft old = c.root.copy();
          old.key = c.key("old root");
          c.trusted = List.of(old, c.root);
        });
  }
}
