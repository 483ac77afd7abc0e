package dev.balsa.server.platform.dns;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Queries DNS for the records of a name. Blocks.
 *
 * @param server host and port of the name server; empty for the machine's own configuration
 * @param attempts the first one times out after a second, each further one after twice as long
 */
public record DnsRecords(String server, int attempts) {

  /**
   * Returns the records of a fully qualified name as text; empty if there are none.
   *
   * @param type such as {@code SRV}
   * @throws NamingException if no name server answers
   */
  @SuppressWarnings("BanJNDI") // the DNS provider only reads text records and creates no objects
  public List<String> find(String name, String type) throws NamingException {
    DirContext dns = new InitialDirContext(environment());
    try {
      Attribute found = dns.getAttributes(name, new String[] {type}).get(type);
      List<String> records = new ArrayList<>();
      for (int i = 0; found != null && i < found.size(); i++) {
        records.add(String.valueOf(found.get(i)));
      }
      return records;
    } catch (NameNotFoundException e) {
      return List.of();
    } finally {
      dns.close();
    }
  }

  @SuppressWarnings("JdkObsolete") // required by the JNDI interface
  private Hashtable<String, String> environment() {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, server.isEmpty() ? "dns:" : "dns://" + server);
    environment.put("com.sun.jndi.dns.timeout.initial", "1000");
    environment.put("com.sun.jndi.dns.timeout.retries", Integer.toString(attempts));
    return environment;
  }
}
