/**
 * Discovery: how the members of a new cluster find each other if {@code --initial-cluster} does not
 * list them, either through SRV records of DNS, or through a registry in a running Balsa or etcd
 * cluster.
 *
 * <pre>
 *   --discovery-srv example.com           _etcd-server-ssl._tcp.example.com   SRV 0 0 2380 m1.example.com.   https
 *                                         _etcd-server._tcp.example.com       SRV 0 0 2380 m2.example.com.   http
 *   --discovery-srv-name blue             _etcd-server-ssl-blue._tcp.example.com, and so on
 *
 *   --discovery-token abc                 /_etcd/registry/abc/_config/size                  3, written by the operator
 *   --discovery-endpoints http://old:2379 /_etcd/registry/abc/members/8e9e05c52164694d      m1=http://10.0.0.1:2380
 * </pre>
 *
 * <p>{@link dev.balsa.server.cluster.discovery.SrvMembers} finds this member among the records by
 * comparing resolved addresses with those of its advertised peer URLs. The other members get
 * numbers as names, because SRV records contain no member names. {@link
 * dev.balsa.server.cluster.discovery.Registry} registers this member, waits until as many members
 * have registered as the size key says, and takes them in the order of their registration; later
 * members are refused.
 *
 * <p>Discovery runs only at a member's first start; afterwards its log has its identity. Everything
 * here blocks the thread that starts the server. DNS queries go through the JDK's JNDI provider;
 * {@code SrvLookup.SearchList} appends the machine's search domains, which the provider does not
 * support.
 */
package dev.balsa.server.cluster.discovery;
