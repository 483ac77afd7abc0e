package dev.balsa.server.state.auth;

import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwa.AlgorithmFactoryFactory;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/**
 * A signature algorithm for JSON Web Tokens (RFC 7518, RFC 8037), implemented by jose4j.
 *
 * @param name the name in the header of a token
 */
record JwtAlgorithm(String name) {

  /**
   * @throws IllegalArgumentException with etcd's message, if there is no such algorithm
   */
  JwtAlgorithm {
    if (!name.matches("[HRPE]S(256|384|512)|EdDSA")) {
      throw new IllegalArgumentException("auth: invalid auth signature method: \"" + name + "\"");
    }
    AlgorithmFactoryFactory.getInstance(); // slow: better at the start than at the first request
    var _ = ConstraintType.PERMIT; // a jose4j before 0.7.2 fails here, at the start
  }

  boolean usesSecret() {
    return name.startsWith("HS");
  }

  /** The JDK's name for the type of key pair that this algorithm needs. */
  String keyType() {
    return name.equals("EdDSA") ? name : name.startsWith("ES") ? "EC" : "RSA";
  }

  /** This algorithm, or for an EC key the only one that its curve allows. */
  JwtAlgorithm forKey(Key key) {
    return key instanceof ECKey ec
        ? new JwtAlgorithm("ES" + Math.min(512, ec.getParams().getOrder().bitLength()))
        : this;
  }

  /** Returns a token with these claims. */
  String sign(Key key, String claims) throws JoseException {
    JsonWebSignature token = signature(key);
    token.setAlgorithmHeaderValue(name);
    token.setHeader("typ", "JWT");
    token.setPayload(claims);
    return token.getCompactSerialization();
  }

  /** The claims of a token with a valid signature of this algorithm; null for all others. */
  String verify(Key key, String token) {
    try {
      JsonWebSignature signed = signature(key);
      signed.setCompactSerialization(token);
      return signed.verifySignature() ? signed.getPayload() : null;
    } catch (JoseException | ClassCastException | IllegalArgumentException e) {
      return null; // a malformed token is invalid
    }
  }

  /** Whether the public key verifies what the private key signs. */
  boolean isPair(PrivateKey signing, PublicKey verifying) throws JoseException {
    return verify(verifying, sign(signing, "{}")) != null;
  }

  private JsonWebSignature signature(Key key) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, name));
    signature.setKey(key);
    signature.setDoKeyValidation(false); // etcd also accepts short secrets and keys
    return signature;
  }
}
