package dev.balsa.server.platform.tls;

import static dev.balsa.server.platform.tls.CertificateDraft.sequence;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.x509.ChainVerifier;
import dev.balsa.client.x509.DerReader;
import dev.balsa.client.x509.ParsedCertificate;
import dev.balsa.server.fuzz.DerMutator;
import dev.balsa.server.fuzz.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changed certificates and keys are refused with a reason, or are still valid. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // generating the keys is slow
class CertificateFuzzTest {

  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final byte[] NO_PADDING = {0};

  /** RFC 5280, section 4.2.1.3. Go ignores further bits. */
  private static final int DEFINED_USAGES = 9;

  /** A leaf, two intermediates and a root, with every extension that affects verification. */
  private final DraftChain chain = new DraftChain("fuzz", new HashMap<>());

  private final X509Certificate root;
  private final ChainVerifier verifier;

  CertificateFuzzTest() throws Exception {
    CertificateDraft upper = chain.intermediate();
    CertificateDraft lower = chain.intermediate();
    CertificatePolicies policy =
        new CertificatePolicies(new PolicyInformation(new ASN1ObjectIdentifier("2.999.1")));
    upper
        .with(Extension.basicConstraints, true, new BasicConstraints(1))
        .with(Extension.policyConstraints, true, new PolicyConstraints(BigInteger.ZERO, null))
        .with(Extension.inhibitAnyPolicy, true, new ASN1Integer(0));
    lower.with(
        Extension.nameConstraints,
        true,
        new NameConstraints(
            subtrees("store.test", "127.0.0.0/8", "email:store.test", "URI:.store.test"),
            subtrees("b.store.test", "127.0.1.0/24")));
    chain
        .leaf
        .names(false, "a.store.test", "127.0.0.1", "email:a@store.test", "URI:x://a.store.test/")
        .usage(KeyUsage.digitalSignature)
        .purposes(KeyPurposeId.id_kp_clientAuth);
    for (CertificateDraft each : List.of(chain.leaf, lower, upper, chain.root)) {
      each.notBefore = NOW.minusSeconds(86_400);
      each.notAfter = NOW.plusSeconds(86_400);
      each.with(Extension.certificatePolicies, false, policy);
    }
    root = ParsedCertificate.decode(chain.root.encoded());
    verifier = new ChainVerifier(List.of(root));
  }

  private static GeneralSubtree[] subtrees(String... names) {
    return Arrays.stream(names)
        .map(name -> new GeneralSubtree(CertificateDraft.name(name)))
        .toArray(GeneralSubtree[]::new);
  }

  @Test
  void aCertificateThatWasChangedAfterSigningIsNeverAccepted() throws Exception {
    assertTrue(accepts(encodedChain()));
    Fuzz.run(
        1_000,
        fuzz -> {
          List<byte[]> sent = encodedChain();
          int which = fuzz.below(sent.size());
          byte[] valid = sent.get(which);
          sent.set(which, fuzz.oneIn(2) ? fuzz.mutate(valid) : new DerMutator(fuzz).mutate(valid));
          if (accepts(sent)) {
            assertArrayEquals(signedPart(valid), signedPart(sent.get(which)));
            assertArrayEquals(signature(valid), signature(sent.get(which)));
          }
        });
  }

  @Test
  @Tag("extended")
  void aSignedChainThatTheJdkRejectsIsRefusedApartFromTheDocumentedExceptions() throws Exception {
    validateWithJdk(encodedChain());
    AtomicInteger accepted = new AtomicInteger();
    Fuzz.run(
        1_500,
        fuzz -> {
          List<byte[]> sent = encodedChain();
          int which = fuzz.below(sent.size());
          sent.set(which, changeAndSign(chain.sent.get(which), fuzz));
          if (accepts(sent)) {
            accepted.incrementAndGet();
            try {
              validateWithJdk(sent);
            } catch (GeneralSecurityException e) {
              byte[] changed = sent.get(which);
              assertTrue(
                  isDocumentedException(changed)
                      || (isAboutNames(e) && namesSubdomainOfPermittedHost(sent)),
                  e + " " + HexFormat.of().formatHex(changed));
            } catch (StringIndexOutOfBoundsException | NullPointerException e) {
              // The JDK crashes on some names, such as an empty DNS name or a URI whose host it
              // cannot parse, so it has no verdict.
              assertTrue(Arrays.toString(e.getStackTrace()).contains("Name.constrains"), "" + e);
            }
          }
        });
    assertTrue(accepted.get() > 100, "too few chains were compared: " + accepted);
  }

  /**
   * Whether an authority has signed something that Go, and so etcd, accepts and the JDK does not.
   */
  private static boolean isDocumentedException(byte[] der) throws Exception {
    X509Certificate certificate = ParsedCertificate.decode(der);
    if (!ParsedCertificate.of(certificate).isReadableByJdk()
        || certificate.toString().contains("Unparseable certificate extensions")) {
      return true;
    }
    boolean[] usage = certificate.getKeyUsage();
    return (usage != null && IntStream.range(0, DEFINED_USAGES).noneMatch(bit -> usage[bit]))
        || constraints(certificate).stream().anyMatch(CertificateFuzzTest::hasHostBitsOrDistance);
  }

  private static boolean isAboutNames(GeneralSecurityException e) {
    return e instanceof CertPathValidatorException refused
        && refused.getReason() == PKIXReason.INVALID_NAME;
  }

  /** For email addresses and URIs, the JDK reads a constraint without a leading dot as one host. */
  private static boolean namesSubdomainOfPermittedHost(List<byte[]> sent) throws Exception {
    Collection<List<?>> names = ParsedCertificate.decode(sent.get(0)).getSubjectAlternativeNames();
    if (names == null) {
      return false;
    }
    for (GeneralSubtree subtree : constraints(ParsedCertificate.decode(sent.get(1)))) {
      int type = subtree.getBase().getTagNo();
      String below = ("." + subtree.getBase().getName()).toLowerCase(Locale.ROOT);
      if ((type == GeneralName.rfc822Name || type == GeneralName.uniformResourceIdentifier)
          && names.stream()
              .filter(name -> name.get(0).equals(type))
              .anyMatch(name -> upToHost(name.get(1).toString()).endsWith(below))) {
        return true;
      }
    }
    return false;
  }

  /** Returns an email address, or a URI without what follows its host, in lower case. */
  private static String upToHost(String name) {
    return name.toLowerCase(Locale.ROOT).replaceFirst("(?s)(//[^/?#]*?)(:\\d*)?([/?#].*)?$", "$1");
  }

  private static List<GeneralSubtree> constraints(X509Certificate certificate) throws IOException {
    byte[] value = certificate.getExtensionValue(Extension.nameConstraints.getId());
    if (value == null) {
      return List.of();
    }
    NameConstraints both =
        NameConstraints.getInstance(JcaX509ExtensionUtils.parseExtensionValue(value));
    return Stream.of(both.getPermittedSubtrees(), both.getExcludedSubtrees())
        .filter(Objects::nonNull)
        .flatMap(Arrays::stream)
        .toList();
  }

  private static boolean hasHostBitsOrDistance(GeneralSubtree subtree) {
    if (subtree.getMinimum().signum() != 0 || subtree.getMaximum() != null) {
      return true;
    }
    byte[] range =
        subtree.getBase().getName() instanceof ASN1OctetString octets
            ? octets.getOctets()
            : new byte[0];
    int half = range.length / 2;
    return IntStream.range(0, half).anyMatch(i -> (range[i] & ~range[half + i]) != 0);
  }

  @Test
  void extensionsThatBothGoAndTheJdkRejectAreRefused() throws Exception {
    ASN1Integer huge = new ASN1Integer(BigInteger.ONE.shiftLeft(64));
    for (CertificateDraft malformed :
        List.of(
            chain.leaf.copy().with(Extension.basicConstraints, true, sequence(huge)),
            chain.leaf.copy().with(Extension.cRLDistributionPoints, true, sequence(huge)))) {
      X509Certificate unparsed = new UnparsedCertificate(malformed.encoded(), null);
      assertThrows(CertificateException.class, () -> ParsedCertificate.of(unparsed));
    }
  }

  @Test
  void aDamagedKeyOrCertificateFileIsReadOrRefusedByName(@TempDir Path directory) throws Exception {
    record Block(String label, byte[] der) {}
    List<Block> blocks = new ArrayList<>(List.of(new Block("CERTIFICATE", chain.leaf.encoded())));
    for (byte[] key :
        List.of(
            chain.leaf.key.getPrivate().getEncoded(),
            KeyKind.P256.make().getPrivate().getEncoded())) {
      DerReader pkcs8 = new DerReader(key).enter(DerReader.SEQUENCE);
      pkcs8.next(DerReader.INTEGER);
      pkcs8.next(DerReader.SEQUENCE);
      String label = blocks.size() == 1 ? "RSA PRIVATE KEY" : "EC PRIVATE KEY";
      blocks.add(new Block(label, pkcs8.next(DerReader.OCTETS)));
      blocks.add(new Block("PRIVATE KEY", key));
    }
    Path file = directory.resolve("fuzzed.pem");
    Fuzz.run(
        500,
        fuzz -> {
          Block block = fuzz.oneOf(blocks);
          byte[] text =
              DraftChain.pem(block.label(), new DerMutator(fuzz).mutate(block.der()))
                  .getBytes(StandardCharsets.US_ASCII);
          PemFile pem = new PemFile(Files.write(file, fuzz.oneIn(3) ? fuzz.mutate(text) : text));
          try {
            if (block.label().equals("CERTIFICATE")) {
              assertFalse(pem.certificates().isEmpty());
            } else {
              assertFalse(pem.privateKey().getAlgorithm().isEmpty());
            }
          } catch (IOException e) {
            assertTrue(e.getMessage().contains("fuzzed.pem"), e.getMessage());
          }
        });
  }

  private List<byte[]> encodedChain() throws Exception {
    List<byte[]> encoded = new ArrayList<>();
    for (CertificateDraft each : chain.sent) {
      encoded.add(each.encoded());
    }
    return encoded;
  }

  /** Anything but a {@link CertificateException} fails the test. */
  private boolean accepts(List<byte[]> sent) {
    X509Certificate[] certificates =
        sent.stream()
            .map(der -> new UnparsedCertificate(der, null))
            .toArray(X509Certificate[]::new);
    try {
      for (byte[] der : sent) {
        assertFalse(ParsedCertificate.decode(der).getPublicKey().getAlgorithm().isEmpty());
      }
      verifier.verify(certificates, ChainVerifier.Purpose.CLIENT, NOW);
      return true;
    } catch (CertificateException refused) {
      return false;
    }
  }

  @SuppressWarnings("JavaUtilDate") // required by PKIXParameters
  private void validateWithJdk(List<byte[]> sent) throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> path = new ArrayList<>();
    for (byte[] der : sent) {
      path.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
    }
    PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(NOW));
    CertPathValidator.getInstance("PKIX").validate(factory.generateCertPath(path), parameters);
  }

  private static byte[] changeAndSign(CertificateDraft draft, Fuzz fuzz) throws Exception {
    DerReader parts = new DerReader(draft.encoded()).enter(DerReader.SEQUENCE);
    byte[] fields = new DerMutator(fuzz).mutate(parts.next(DerReader.SEQUENCE));
    byte[] body = DerReader.wrap(DerReader.SEQUENCE, fields);
    Signature signer = Signature.getInstance("SHA256withRSA");
    signer.initSign(draft.issuer.key.getPrivate());
    signer.update(body);
    return DerReader.wrap(
        DerReader.SEQUENCE,
        body,
        DerReader.wrap(DerReader.SEQUENCE, parts.next(DerReader.SEQUENCE)),
        DerReader.wrap(DerReader.BITS, NO_PADDING, signer.sign()));
  }

  private static byte[] signedPart(byte[] certificate) throws CertificateException {
    return new DerReader(certificate).enter(DerReader.SEQUENCE).next(DerReader.SEQUENCE);
  }

  private static byte[] signature(byte[] certificate) throws CertificateException {
    DerReader parts = new DerReader(certificate).enter(DerReader.SEQUENCE);
    parts.next(DerReader.SEQUENCE);
    parts.next(DerReader.SEQUENCE);
    return parts.next(DerReader.BITS);
  }
}
