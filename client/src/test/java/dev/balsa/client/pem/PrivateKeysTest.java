package dev.balsa.client.pem;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.x509.DerReader;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateKeysTest {

  private static final int CURVE_BITS = 256;

  /** Object identifier 1.2.840.10045.3.1.7. */
  private static final byte[] CURVE = HexFormat.of().parseHex("06082a8648ce3d030107");

  @ParameterizedTest
  @CsvSource({"RSA,1024", "EC,256", "Ed25519,255"})
  void aPrivateKeyMatchesOnlyItsOwnPublicKey(String kind, int bits)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
    generator.initialize(bits);
    KeyPair one = generator.generateKeyPair();
    KeyPair other = generator.generateKeyPair();

    assertTrue(PrivateKeys.belongTogether(one.getPrivate(), one.getPublic()));
    assertFalse(PrivateKeys.belongTogether(one.getPrivate(), other.getPublic()));
  }

  @Test
  void aKeyFileThatContainsThePublicKeyMatchesOnlyThatKey() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(CURVE_BITS);
    KeyPair one = generator.generateKeyPair();
    PrivateKey key = readAsOpensslWritesIt(one);

    assertTrue(PrivateKeys.belongTogether(key, one.getPublic()));
    assertFalse(PrivateKeys.belongTogether(key, generator.generateKeyPair().getPublic()));
  }

  private static PrivateKey readAsOpensslWritesIt(KeyPair pair) throws GeneralSecurityException {
    byte[] secret = new byte[CURVE_BITS / 8];
    byte[] number = ((ECPrivateKey) pair.getPrivate()).getS().toByteArray();
    for (int i = 1; i <= Math.min(secret.length, number.length); i++) {
      secret[secret.length - i] = number[number.length - i];
    }
    byte[] open = pair.getPublic().getEncoded();
    byte[] point = Arrays.copyOfRange(open, open.length - 1 - CURVE_BITS / 4, open.length);
    byte[] content =
        DerReader.wrap(
            DerReader.SEQUENCE,
            DerReader.wrap(DerReader.INTEGER, BigInteger.ONE.toByteArray()),
            DerReader.wrap(DerReader.OCTETS, secret),
            DerReader.wrap(DerReader.CONTEXT_0, CURVE),
            DerReader.wrap(
                DerReader.CONTEXT_0 + 1, DerReader.wrap(DerReader.BITS, new byte[1], point)));
    return PrivateKeys.read(new PemBlock("EC PRIVATE KEY", content));
  }
}
