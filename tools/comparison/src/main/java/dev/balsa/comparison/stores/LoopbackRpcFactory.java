package dev.balsa.comparison.stores;

import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;

/** RheaKV's usual transport, except that it listens only on its own address, and not on all. */
@SPI(priority = 1)
public final class LoopbackRpcFactory extends BoltRaftRpcFactory {

  /** For JRaft's service loader. */
  public LoopbackRpcFactory() {}

  @Override
  public RpcServer createRpcServer(Endpoint endpoint, ConfigHelper<RpcServer> helper) {
    RpcServer server =
        new BoltRpcServer(
            new com.alipay.remoting.rpc.RpcServer(endpoint.getIp(), endpoint.getPort(), true));
    if (helper != null) {
      helper.config(server);
    }
    return server;
  }
}
