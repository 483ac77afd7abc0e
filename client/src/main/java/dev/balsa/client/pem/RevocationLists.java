package dev.balsa.client.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The certificate revocation lists of a file.
 *
 * @param readable in the order of the file; never empty
 * @param complete false if a damaged list was skipped
 */
public record RevocationLists(List<X509CRL> readable, boolean complete) {

  private static final Pattern BOUNDARY = Pattern.compile("--(BEGIN|END) [A-Z0-9 ]*CRL");
  private static final Pattern BEFORE_BLOCK = Pattern.compile("(?=-----BEGIN )");

  /** Only the first list must be readable, because etcd and earlier releases read no other. */
  static RevocationLists parse(byte[] content) throws GeneralSecurityException {
    byte[] plain = TextFiles.decode(content).map(text -> text.getBytes(UTF_8)).orElse(content);
    String text = new String(plain, ISO_8859_1);
    List<String> blocks = BEFORE_BLOCK.splitAsStream(text).filter(BOUNDARY.asPredicate()).toList();
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509CRL> found = new ArrayList<>();
    for (String block : blocks) {
      found.addAll(listsIn(block.getBytes(ISO_8859_1), factory));
    }
    boolean complete =
        BOUNDARY.matcher(text).results().count() <= 2L * found.size()
            && blocks.stream().noneMatch(block -> block.contains("\0")); // DER or UTF-16 follows
    if (blocks.isEmpty() || startsWithDer(plain)) {
      String head = blocks.isEmpty() ? text : BEFORE_BLOCK.split(text, 2)[0];
      List<X509CRL> leading = listsIn(head.getBytes(ISO_8859_1), factory);
      found.addAll(0, leading);
      complete &= !leading.isEmpty();
    }
    if (!complete) {
      X509CRL first = (X509CRL) factory.generateCRL(new ByteArrayInputStream(plain));
      found.remove(first);
      found.add(0, first);
    }
    return new RevocationLists(List.copyOf(found), complete);
  }

  /** Whether there is a SEQUENCE of over 127 bytes, with which no text begins. */
  private static boolean startsWithDer(byte[] content) {
    return content.length > 1 && content[0] == 0x30 && content[1] < 0;
  }

  /** Parses one PEM block, or else DER; empty if it is damaged. */
  private static List<X509CRL> listsIn(byte[] part, CertificateFactory factory) {
    try {
      byte[] encoded = PemBlock.of(part).stream().findFirst().map(PemBlock::content).orElse(part);
      return factory.generateCRLs(new ByteArrayInputStream(encoded)).stream()
          .map(X509CRL.class::cast)
          .toList();
    } catch (CRLException | IllegalArgumentException damaged) {
      return List.of();
    }
  }
}
