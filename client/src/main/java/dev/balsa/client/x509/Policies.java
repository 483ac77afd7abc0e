package dev.balsa.client.x509;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the certificate policies of a path (RFC 5280, section 6.1). Every policy is acceptable
 * here, so the lowest level of the policy tree is enough to know whether the tree is empty.
 */
final class Policies {

  private static final String ANY = "2.5.29.32.0";

  private Policies() {}

  /** Whether a path, from the leaf to the trusted certificate, has a policy if it requires one. */
  static boolean areValid(List<ParsedCertificate> path) {
    if (path.size() == 1) {
      return true;
    }
    int explicit = path.size();
    int mapping = path.size();
    int any = path.size();
    Set<String> expected = Set.of(ANY);
    for (int i = path.size() - 2; i > 0; i--) {
      Extensions authority = path.get(i).extensions;
      boolean selfIssued = path.get(i).issuer.equals(path.get(i).subject);
      Set<String> valid = valid(expected, authority.policies, any > 0 || selfIssued);
      expected = new HashSet<>(valid);
      expected.removeAll(authority.policyMappings.keySet());
      for (var entry : authority.policyMappings.entrySet()) {
        if (entry.getKey().equals(ANY) || entry.getValue().contains(ANY)) {
          return false;
        }
        if (mapping > 0 && (valid.contains(entry.getKey()) || valid.contains(ANY))) {
          expected.addAll(entry.getValue());
        }
      }
      int step = selfIssued ? 0 : 1;
      explicit = Math.min(explicit - step, authority.requireExplicitPolicy);
      mapping = Math.min(mapping - step, authority.inhibitPolicyMapping);
      any = Math.min(any - step, authority.inhibitAnyPolicy);
    }
    Extensions leaf = path.get(0).extensions;
    boolean required = explicit <= 1 || leaf.requireExplicitPolicy == 0;
    return !required || !valid(expected, leaf.policies, any > 0).isEmpty();
  }

  private static Set<String> valid(Set<String> expected, Set<String> asserted, boolean anyAllowed) {
    Set<String> valid = new HashSet<>(asserted);
    boolean assertsAny = valid.remove(ANY);
    if (!expected.contains(ANY)) {
      valid.retainAll(expected);
    }
    if (assertsAny && anyAllowed) {
      valid.addAll(expected);
    }
    return valid;
  }
}
