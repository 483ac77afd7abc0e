package dev.balsa.client.pem;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the certificate revocation lists of a file. It accounts for every byte, because the JDK
 * stops without a word at one that it does not expect.
 */
final class RevocationLists {

  private final CertificateFactory factory;
  private final List<X509CRL> found = new ArrayList<>();
  private boolean damaged;

  private RevocationLists(CertificateFactory factory) {
    this.factory = factory;
  }

  /**
   * Returns the lists in the order of the file; there is at least one.
   *
   * @throws GeneralSecurityException if the file has anything else but comments, certificates and
   *     keys: skipping a list would admit the certificates that it revokes
   */
  static List<X509CRL> parse(byte[] content) throws GeneralSecurityException {
    RevocationLists lists = new RevocationLists(CertificateFactory.getInstance("X.509"));
    lists.readDer(content, lists::readText);
    if (lists.damaged) {
      throw new CRLException("a list is damaged, cut off or commented out; replace or remove it");
    } else if (lists.found.isEmpty()) {
      throw new CRLException("the file has no list in PEM or DER");
    }
    return List.copyOf(lists.found);
  }

  /** Reads the lists in DER, and passes on the bytes before, between and after them. */
  private void readDer(byte[] content, Consumer<byte[]> rest) {
    int end = 0;
    int at = 0;
    while (at < content.length) {
      int length = sequenceLength(content, at);
      List<X509CRL> lists = length == 0 ? List.of() : listsIn(content, at, length);
      if (lists.isEmpty()) {
        at++;
      } else {
        rest.accept(Arrays.copyOfRange(content, end, at));
        found.addAll(lists);
        at += length;
        end = at;
      }
    }
    rest.accept(Arrays.copyOfRange(content, end, content.length));
  }

  private void readText(byte[] content) {
    PemText text = PemText.of(content);
    damaged |= text.gaps().stream().anyMatch(PemText::hasData);
    text.blocks().forEach(this::readBlock);
  }

  private void readBlock(PemBlock block) {
    boolean isList = !PemFile.isCertificateOrKey(block);
    int before = found.size();
    readDer(block.content(), rest -> damaged |= isList && PemText.of(rest).hasStrayData());
    damaged |= isList && found.size() == before;
  }

  /** Empty if these bytes are damaged, or something else. */
  private List<X509CRL> listsIn(byte[] content, int at, int length) {
    try {
      return factory.generateCRLs(new ByteArrayInputStream(content, at, length)).stream()
          .map(X509CRL.class::cast)
          .toList();
    } catch (CRLException | IllegalArgumentException notAList) {
      return List.of();
    }
  }

  /**
   * The length of a SEQUENCE of over 127 bytes, with which no text begins, including its header; 0
   * if there is none at that position, or it is cut off.
   */
  private static int sequenceLength(byte[] content, int at) {
    int count = content[at] == 0x30 && at + 1 < content.length ? content[at + 1] + 0x80 : 0;
    if (count < 1 || count > Integer.BYTES || count > content.length - at - 2) {
      return 0;
    }
    long length = 0;
    for (int i = 0; i < count; i++) {
      length = length << 8 | (content[at + 2 + i] & 0xff);
    }
    length += 2 + count;
    return length <= content.length - at ? (int) length : 0;
  }
}
