/**
 * The client port: gRPC and HTTP/1.1 on the same sockets.
 *
 * <pre>
 *   first bytes of a connection
 *     "PRI * HTTP/2.0 ..." + SETTINGS frame ---&gt; gRPC's handlers, api.ApiServices
 *     "GET ...", "POST ..."  -----------------&gt; HTTP codec, HttpConnection, pages.HttpPages
 *     anything else, or nothing for 10 s -----&gt; closed
 * </pre>
 *
 * <p>grpc-java takes longer for a call than most handlers do. Therefore usual calls bypass it:
 * {@link dev.balsa.server.api.transport.GrpcFastPath}.
 *
 * <p>{@link dev.balsa.server.api.transport.ClientPort} opens the sockets. An HTTP request that is
 * not gRPC goes to the services as JSON if its path begins with {@code /v3/} (see the {@code
 * gateway} package), and to the {@code pages} otherwise.
 *
 * <p>Use:
 *
 * <pre>{@code
 * ApiServices api = new ApiServices(memberApi, settings, metrics, clock);
 * ClientPort port = ClientPort.open(
 *     ListenSettings.on(new InetSocketAddress("127.0.0.1", 2379)), api,
 *     new HttpPages(memberApi, settings, metrics));
 * port.addresses();   // with the ports that were chosen for port 0
 * port.close();       // streams end with "server stopped"; within a second no thread is left
 * }</pre>
 *
 * <p>Nothing here blocks an event loop. Requests are limited in size, time and number, and so are
 * the unread responses of a client (see {@link dev.balsa.server.api.calls.UnreadResponseLimit}).
 *
 * <ul>
 *   <li><b>Unix domain sockets.</b> {@code unix://m1:1} is the file {@code m1:1} in the current
 *       directory, and {@code unix:///run/balsa/m1.sock} is an absolute path. {@code unixs://} adds
 *       TLS. The certificate must be valid for the host in the URL, here {@code m1}, or for {@code
 *       localhost} if the URL has no host. In a path, write a space, {@code %}, {@code #} and
 *       {@code ?} as {@code %20}, {@code %25}, {@code %23} and {@code %3F}. The Java client and
 *       balsactl take the same URL, or the plain path of an existing file.
 *   <li>An HTTP request may take any time while its bytes keep arriving. Its connection is closed
 *       once it has stalled for 30 s.
 * </ul>
 */
package dev.balsa.server.api.transport;
