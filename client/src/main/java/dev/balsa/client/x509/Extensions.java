package dev.balsa.client.x509;

import java.security.cert.CertificateParsingException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The extensions of a certificate that affect its verification. Not modified after parsing. */
final class Extensions {

  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final String KEY_USAGE = "2.5.29.15";
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final String CRL_DISTRIBUTION_POINTS = "2.5.29.31";
  private static final String POLICIES = "2.5.29.32";
  private static final String POLICY_MAPPINGS = "2.5.29.33";
  private static final String AUTHORITY_KEY_ID = "2.5.29.35";
  private static final String POLICY_CONSTRAINTS = "2.5.29.36";
  private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
  private static final String INHIBIT_ANY_POLICY = "2.5.29.54";
  private static final String AUTHORITY_INFO_ACCESS = "1.3.6.1.5.5.7.1.1";

  private static final Set<String> NEVER_CRITICAL =
      Set.of(SUBJECT_KEY_ID, AUTHORITY_KEY_ID, AUTHORITY_INFO_ACCESS);

  /** The bit string, padded to two bytes; 0 if the extension is absent. */
  int keyUsage;

  boolean isAuthority;
  int maxPathLength = Integer.MAX_VALUE;
  GeneralNames names = new GeneralNames();
  byte[] encodedNames = {};

  /** Null if the extension is absent. */
  NameConstraints nameConstraints;

  final Set<String> extendedKeyUsage = new HashSet<>();
  final Set<String> policies = new HashSet<>();
  final Map<String, Set<String>> policyMappings = new HashMap<>();
  int requireExplicitPolicy = Integer.MAX_VALUE;
  int inhibitPolicyMapping = Integer.MAX_VALUE;
  int inhibitAnyPolicy = Integer.MAX_VALUE;

  /** A critical extension that is not fully understood; null if there is none. */
  String unhandled;

  /** Reads the content of the sequence of extensions. */
  Extensions(DerReader all) throws CertificateParsingException {
    Set<String> seen = new HashSet<>();
    while (all.hasMore()) {
      DerReader extension = all.enter(DerReader.SEQUENCE);
      String id = extension.oid();
      boolean critical = extension.flag();
      if (!seen.add(id)) {
        throw new CertificateParsingException("x509: duplicate extension " + id);
      }
      if (critical && NEVER_CRITICAL.contains(id)) {
        throw new CertificateParsingException(
            "x509: extension " + id + " incorrectly marked critical");
      }
      if (!read(id, extension.enter(DerReader.OCTETS)) && critical) {
        unhandled = id;
      }
    }
  }

  /** Reads one extension, and returns whether it was fully understood. */
  private boolean read(String id, DerReader value) throws CertificateParsingException {
    switch (id) {
      case KEY_USAGE -> {
        byte[] bits = value.bits();
        keyUsage =
            (bits.length > 0 ? (bits[0] & 0xff) << 8 : 0) | (bits.length > 1 ? bits[1] & 0x80 : 0);
      }
      case BASIC_CONSTRAINTS -> {
        DerReader constraints = value.enter(DerReader.SEQUENCE);
        isAuthority = constraints.flag();
        maxPathLength = constraints.limit(DerReader.INTEGER);
      }
      case ALTERNATIVE_NAMES -> {
        encodedNames = value.rest();
        names = GeneralNames.alternatives(value.enter(DerReader.SEQUENCE));
        return names.size() > 0;
      }
      case NAME_CONSTRAINTS -> {
        nameConstraints = NameConstraints.read(value);
        return !nameConstraints.hasOthers();
      }
      case EXTENDED_KEY_USAGE -> {
        for (DerReader usages = value.enter(DerReader.SEQUENCE); usages.hasMore(); ) {
          extendedKeyUsage.add(usages.oid());
        }
      }
      case POLICIES -> {
        for (DerReader list = value.enter(DerReader.SEQUENCE); list.hasMore(); ) {
          if (!policies.add(list.enter(DerReader.SEQUENCE).oid())) {
            throw new CertificateParsingException("x509: invalid certificate policies");
          }
        }
      }
      case POLICY_MAPPINGS -> {
        for (DerReader list = value.enter(DerReader.SEQUENCE); list.hasMore(); ) {
          DerReader pair = list.enter(DerReader.SEQUENCE);
          policyMappings.computeIfAbsent(pair.oid(), from -> new HashSet<>()).add(pair.oid());
        }
      }
      case POLICY_CONSTRAINTS -> {
        DerReader constraints = value.enter(DerReader.SEQUENCE);
        requireExplicitPolicy = constraints.limit(DerReader.PRIMITIVE_0);
        inhibitPolicyMapping = constraints.limit(DerReader.PRIMITIVE_0 + 1);
      }
      case INHIBIT_ANY_POLICY ->
          inhibitAnyPolicy =
              new DerReader(value.element(DerReader.INTEGER)).limit(DerReader.INTEGER);
      case SUBJECT_KEY_ID -> value.next(DerReader.OCTETS);
      case AUTHORITY_KEY_ID, AUTHORITY_INFO_ACCESS -> value.next(DerReader.SEQUENCE);
      case CRL_DISTRIBUTION_POINTS -> {
        for (DerReader list = value.enter(DerReader.SEQUENCE); list.hasMore(); ) {
          list.next(DerReader.SEQUENCE);
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }
}
