package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.HostNames;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate under construction. Unlike the usual builders, it allows invalid ones. */
final class CertificateDraft {

  X500Name subject;
  KeyPair key;
  CertificateDraft issuer = this;

  /** Null for the issuer's subject. */
  X500Name issuerName;

  /** Null for the usual algorithm of the issuer's key. */
  String signature;

  int version = 3;
  BigInteger serial = BigInteger.TEN;
  Instant notBefore = Instant.now().minus(Duration.ofDays(10));
  Instant notAfter = Instant.now().plus(Duration.ofDays(10));
  final List<Extension> extensions = new ArrayList<>();

  private byte[] encoded;

  CertificateDraft(X500Name subject, KeyPair key) {
    this.subject = subject;
    this.key = key;
  }

  /** Returns another certificate for the same name and key. */
  CertificateDraft copy() {
    CertificateDraft copy = new CertificateDraft(subject, key);
    copy.issuer = issuer == this ? copy : issuer;
    copy.serial = serial.add(BigInteger.ONE);
    copy.extensions.addAll(extensions);
    return copy;
  }

  CertificateDraft expired() {
    notAfter = Instant.now().minus(Duration.ofDays(1));
    return this;
  }

  CertificateDraft without(ASN1ObjectIdentifier id) {
    extensions.removeIf(each -> each.getExtnId().equals(id));
    return this;
  }

  CertificateDraft with(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value)
      throws IOException {
    without(id).extensions.add(Extension.create(id, critical, value));
    return this;
  }

  CertificateDraft usage(int bits) throws IOException {
    return with(Extension.keyUsage, true, new KeyUsage(bits));
  }

  CertificateDraft purposes(KeyPurposeId... purposes) throws IOException {
    return with(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
  }

  /** Sets the alternative names; their form decides on their types. */
  CertificateDraft names(boolean critical, String... names) throws IOException {
    GeneralName[] all =
        Arrays.stream(names).map(CertificateDraft::name).toArray(GeneralName[]::new);
    return with(Extension.subjectAlternativeName, critical, new GeneralNames(all));
  }

  static GeneralName name(String text) {
    if (text.startsWith("O=")) {
      return new GeneralName(new X500Name(text));
    } else if (HostNames.isLiteral(text.replaceFirst("/\\d+$", ""))) {
      return new GeneralName(GeneralName.iPAddress, text);
    } else if (text.startsWith("URI:")) {
      return new GeneralName(
          GeneralName.uniformResourceIdentifier, new DERIA5String(text.substring(4)));
    } else if (text.startsWith("email:")) {
      return new GeneralName(GeneralName.rfc822Name, new DERIA5String(text.substring(6)));
    }
    return new GeneralName(GeneralName.dNSName, new DERIA5String(text));
  }

  /** Signs the certificate at the first call. */
  byte[] encoded() throws IOException, OperatorCreationException {
    if (encoded == null) {
      ContentSigner signer = signer();
      DERSequence body = body(signer);
      try (OutputStream out = signer.getOutputStream()) {
        out.write(body.getEncoded());
      }
      DERBitString signed = new DERBitString(signer.getSignature());
      encoded = sequence(body, signer.getAlgorithmIdentifier(), signed).getEncoded();
    }
    return encoded;
  }

  private ContentSigner signer() throws OperatorCreationException {
    String usual =
        switch (issuer.key.getPrivate().getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> "Ed25519";
        };
    JcaContentSignerBuilder builder =
        new JcaContentSignerBuilder(signature == null ? usual : signature);
    if (signature != null && signature.endsWith("MGF1")) {
      builder.setProvider(new BouncyCastleProvider());
    }
    return builder.build(issuer.key.getPrivate());
  }

  private DERSequence body(ContentSigner signer) throws IOException {
    ASN1EncodableVector fields = new ASN1EncodableVector();
    if (version > 1) {
      fields.add(new DERTaggedObject(true, 0, new ASN1Integer(version - 1L)));
    }
    fields.add(new ASN1Integer(serial));
    fields.add(signer.getAlgorithmIdentifier());
    fields.add(issuerName == null ? issuer.subject : issuerName);
    fields.add(sequence(CertificateMaker.time(notBefore), CertificateMaker.time(notAfter)));
    fields.add(subject);
    fields.add(SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded()));
    if (version == 3 && !extensions.isEmpty()) {
      fields.add(new DERTaggedObject(true, 3, sequence(extensions.toArray(Extension[]::new))));
    }
    return new DERSequence(fields);
  }

  static DERSequence sequence(ASN1Encodable... values) {
    return new DERSequence(values);
  }
}
