package dev.balsa.server.api.transport;

import dev.balsa.server.platform.env.BusyShutdown;
import dev.balsa.server.platform.env.GrpcPorts;
import io.grpc.Server;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventLoopsTest {

  @Test
  void aPortThatIsClosedWhileItsThreadIsBusyHangsUpOnItsClients() throws Exception {
    EventLoops loops = new EventLoops(1);
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server server = GrpcPorts.listen(List.of(anyPort), loops.group(), loops.sockets()).build();
    int port = loops.sockets().start(server).getPort();
    BusyShutdown.assertHangsUp(port, loops.group().next(), loops);
  }
}
