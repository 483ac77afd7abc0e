package dev.balsa.server.fuzz;

import dev.balsa.client.x509.DerReader;
import java.io.ByteArrayOutputStream;
import java.security.cert.CertificateParsingException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Changes one value deep inside DER and corrects the lengths around it, so that a parser gets as
 * far as that value.
 */
public record DerMutator(Fuzz fuzz) {

  private static final int CONSTRUCTED = 0x20;
  private static final List<Integer> TAGS =
      List.of(
          1, 2, 3, 4, 5, 6, 12, 19, 20, 22, 23, 24, 30, 0x30, 0x31, 0x80, 0x81, 0x82, 0x86, 0x87,
          0xa0, 0xa1, 0xa3, 0xa4);

  private record Value(int tag, byte[] content) {}

  /** Returns a series of values with one change. */
  public byte[] mutate(byte[] series) {
    List<Value> values = parse(series);
    if (values.isEmpty()) {
      return fuzz.mutate(series);
    }
    int at = choose(values);
    Value value = values.get(at);
    boolean mayNest = (value.tag() & CONSTRUCTED) != 0 || value.tag() == DerReader.OCTETS;
    if (mayNest && !fuzz.oneIn(8)) {
      values.set(at, new Value(value.tag(), mutate(value.content())));
    } else {
      switch (fuzz.below(10)) {
        case 0 -> values.remove(at);
        case 1 -> values.add(at, value);
        case 2 -> Collections.swap(values, at, fuzz.below(values.size()));
        case 3 -> values.set(at, new Value(fuzz.oneOf(TAGS), value.content()));
        case 4 -> values.add(at + fuzz.below(2), new Value(fuzz.oneOf(TAGS), fuzz.noise(3)));
        default -> values.set(at, new Value(value.tag(), fuzz.mutate(value.content())));
      }
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    values.forEach(each -> out.writeBytes(DerReader.wrap(each.tag(), each.content())));
    return out.toByteArray();
  }

  /** Prefers the last value, which in a certificate holds the extensions. */
  private int choose(List<Value> values) {
    return fuzz.oneIn(3) ? values.size() - 1 : fuzz.below(values.size());
  }

  /** The values of a series; none if the bytes are something else. */
  private static List<Value> parse(byte[] series) {
    List<Value> values = new ArrayList<>();
    try {
      for (DerReader in = new DerReader(series); in.hasMore(); ) {
        values.add(new Value(in.tag(), in.next(in.tag())));
      }
      return values;
    } catch (CertificateParsingException notDer) {
      return new ArrayList<>();
    }
  }
}
