/**
 * Does the Java client keep its promises? The same tests run against one member of Balsa, where it
 * is on the PATH against Debian's etcd, and against three members of Balsa: the classes marked
 * {@link dev.balsa.server.client.AlsoOnThreeMembers} always, all of them with {@code -Pextended}.
 * {@code Relay} injects network faults. {@code tools/bin/client-bench} compares the client with
 * jetcd.
 *
 * <pre>
 *    mvn -pl server -am -Dtest='dev.balsa.server.client.*Test' -Pextended \
 *        -Dsurefire.failIfNoSpecifiedTests=false verify
 * </pre>
 *
 * <p>With {@code -Dclient.via=nginx}, or {@code haproxy-tcp}, {@code haproxy-http}, {@code
 * grpc-proxy} or {@code gateway}, that program stands before each server. Tests that compare a
 * member's address, read its metrics or need write IDs can fail then.
 *
 * <p>What users of Java clients complain about, and the test that keeps it from happening here:
 *
 * <pre>
 *    tests need containers              OnEachServer: every test here starts its server in this JVM;
 *                                       for users: dev.balsa.testkit.FreshServerTest, dev.balsa.embedded.FaultsTest
 *    a keep-alive stops silently        LeaseTest.aLeaseIsKeptAlive..., FaultTest.aLeaseIsRenewedAcross...,
 *                                       FaultTest.theOwnerKnowsThatItsLeaseIsLost..., LeaseTest.theOwnerIsNotified...
 *    a watch is not resumed after       FaultTest.changesDuringAnOutageAreDeliveredAfterwards,
 *    an outage                          ThreeMembersTest.theClientRecoversAfterAllMembersWereDown
 *    failover takes seconds             CutOffTest.theClientFailsOverFromASilentMember
 *    the reconnect backoff grows        FaultTest.theReconnectBackoffStaysBounded
 *    dead servers cost CPU time         CutOffTest.aPartitionIsCheap...
 *    a host's address changes           FaultTest.aHostNameIsResolvedAgainWhenItsAddressChanges
 *    one address of a host is dead      FaultTest.oneReachableAddressOfAHostNameIsEnough
 *    too many pings                     no pings are sent: see Probes
 *    tokens expire                      AdminTest.usersMayDoWhatTheirRolesAllowAndTokensAreRenewed
 * </pre>
 */
package dev.balsa.server.client;
