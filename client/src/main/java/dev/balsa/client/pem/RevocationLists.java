package dev.balsa.client.pem;

import static java.nio.charset.StandardCharsets.UTF_8;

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
 * The certificate revocation lists of a file.
 *
 * @param readable in the order of the file; never empty
 * @param complete false if anything but comments, certificates and keys was skipped
 */
public record RevocationLists(List<X509CRL> readable, boolean complete) {

  /** Only the first list must be readable, because etcd and earlier releases read no other. */
  static RevocationLists parse(byte[] content) throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    Parser parser = new Parser(factory);
    parser.readDer(content, parser::readText);
    List<X509CRL> found = new ArrayList<>(parser.found);
    if (found.isEmpty() || parser.beginsDamaged) {
      byte[] plain = TextFiles.decode(content).map(text -> text.getBytes(UTF_8)).orElse(content);
      X509CRL first = (X509CRL) factory.generateCRL(new ByteArrayInputStream(plain));
      found.remove(first);
      found.add(0, first);
    }
    return new RevocationLists(List.copyOf(found), parser.complete);
  }

  /** Accounts for every byte: the JDK stops without a word at one that it does not expect. */
  private static final class Parser {
    private final CertificateFactory factory;
    private final List<X509CRL> found = new ArrayList<>();
    private boolean complete = true;
    private boolean beginsDamaged;

    Parser(CertificateFactory factory) {
      this.factory = factory;
    }

    /** Reads the lists in DER, and passes on the bytes before, between and after them. */
    void readDer(byte[] content, Consumer<byte[]> rest) {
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

    void readText(byte[] content) {
      PemText text = PemText.of(content);
      for (int i = 0; i < text.gaps().size(); i++) {
        skipIf(PemText.hasData(text.gaps().get(i)));
        if (i < text.blocks().size()) {
          readBlock(text.blocks().get(i));
        }
      }
    }

    private void readBlock(PemBlock block) {
      boolean isList = !PemFile.isCertificateOrKey(block);
      int before = found.size();
      readDer(block.content(), rest -> skipIf(isList && PemText.of(rest).hasStrayData()));
      skipIf(isList && found.size() == before);
    }

    private void skipIf(boolean damaged) {
      complete &= !damaged;
      beginsDamaged |= damaged && found.isEmpty();
    }

    /** Empty if these bytes are damaged, or something else. */
    private List<X509CRL> listsIn(byte[] content, int at, int length) {
      try {
        return factory.generateCRLs(new ByteArrayInputStream(content, at, length)).stream()
            .map(X509CRL.class::cast)
            .toList();
      } catch (CRLException | IllegalArgumentException damaged) {
        return List.of();
      }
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
