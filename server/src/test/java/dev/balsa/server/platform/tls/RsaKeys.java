package dev.balsa.server.platform.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** RSA keys of 2048 bits from known primes, because the search for new ones takes seconds. */
public final class RsaKeys {
  /** For each index i, {@code (48 + i) * 2^1018 + offset} is a prime of 1024 bits. */
  private static final List<Integer> OFFSETS =
      List.of(1037, 45, 197, 2435, 1125, 1065, 287, 277, 309, 919, 55, 915, 1627, 7, 1875, 1117);

  private static final AtomicInteger MADE = new AtomicInteger();

  private RsaKeys() {}

  /** Returns a key that differs from the 63 before it. */
  public static KeyPair next() throws GeneralSecurityException {
    int number = MADE.getAndIncrement();
    int half = OFFSETS.size() / 2;
    BigInteger p = prime(half + number / half % half);
    BigInteger q = prime(number % half);
    BigInteger pMinusOne = p.subtract(BigInteger.ONE);
    BigInteger qMinusOne = q.subtract(BigInteger.ONE);
    BigInteger n = p.multiply(q);
    BigInteger e = RSAKeyGenParameterSpec.F4;
    BigInteger d = e.modInverse(pMinusOne.multiply(qMinusOne));
    KeyFactory factory = KeyFactory.getInstance("RSA");
    return new KeyPair(
        factory.generatePublic(new RSAPublicKeySpec(n, e)),
        factory.generatePrivate(
            new RSAPrivateCrtKeySpec(
                n, e, d, p, q, d.mod(pMinusOne), d.mod(qMinusOne), q.modInverse(p))));
  }

  private static BigInteger prime(int index) {
    return BigInteger.valueOf(48L + index)
        .shiftLeft(1018)
        .add(BigInteger.valueOf(OFFSETS.get(index)));
  }
}
