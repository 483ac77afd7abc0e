package dev.balsa.server.state.auth;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.RSAPublicKeySpec;
import java.util.List;
import javax.crypto.KeyAgreement;
import org.jose4j.lang.JoseException;

/**
 * Derives the public key from a private key, for which neither the JDK nor jose4j has a method. The
 * JDK does all arithmetic with the secret.
 */
final class PublicKeyDerivation {

  private PublicKeyDerivation() {}

  static PublicKey of(PrivateKey key) throws GeneralSecurityException, JoseException {
    if (key instanceof RSAPrivateCrtKey rsa) {
      return KeyFactory.getInstance("RSA")
          .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
    } else if (key instanceof ECPrivateKey ec) {
      return ec(ec);
    } else if (key instanceof EdECPrivateKey ed) {
      return ed25519(ed.getBytes().orElseThrow());
    }
    throw new InvalidKeySpecException("cannot derive a public key for " + key.getAlgorithm());
  }

  /** The JDK generates a key pair from random bytes; here these are the existing private key. */
  private static PublicKey ed25519(byte[] seed) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
    generator.initialize(255, new FixedSeed(seed));
    return generator.generateKeyPair().getPublic();
  }

  private static final class FixedSeed extends SecureRandom {
    private static final long serialVersionUID = 1L;
    private final byte[] bytes;

    FixedSeed(byte[] bytes) {
      this.bytes = bytes.clone();
    }

    @Override
    public void nextBytes(byte[] target) {
      System.arraycopy(bytes, 0, target, 0, target.length);
    }
  }

  /**
   * A key agreement with the curve's generator yields the public point's x. Two points have that x;
   * the right one verifies a signature.
   */
  private static PublicKey ec(ECPrivateKey key) throws GeneralSecurityException, JoseException {
    ECParameterSpec params = key.getParams();
    KeyFactory factory = KeyFactory.getInstance("EC");
    KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
    agreement.init(key);
    agreement.doPhase(
        factory.generatePublic(new ECPublicKeySpec(params.getGenerator(), params)), true);
    BigInteger x = new BigInteger(1, agreement.generateSecret());
    EllipticCurve curve = params.getCurve();
    BigInteger p = ((ECFieldFp) curve.getField()).getP();
    BigInteger square = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB());
    // A square root, because p is 3 modulo 4 for P-256, P-384 and P-521.
    BigInteger root = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
    for (BigInteger y : List.of(root, p.subtract(root))) {
      PublicKey candidate = factory.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), params));
      if (new JwtAlgorithm("ES256").forKey(key).isPair(key, candidate)) {
        return candidate;
      }
    }
    throw new InvalidKeySpecException("unsupported elliptic curve");
  }
}
