package dev.balsa.server.api.gateway;

import com.google.protobuf.Message;
import dev.balsa.server.api.wire.MethodCatalog;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Maps the paths of the gateway to gRPC methods, as in etcd's API definition. The services {@code
 * balsa.*} are Balsa's own.
 */
final class Routes {

  private static final String TABLE =
      """
      /v3/kv/range                         etcdserverpb.KV/Range
      /v3/kv/put                           etcdserverpb.KV/Put
      /v3/kv/deleterange                   etcdserverpb.KV/DeleteRange
      /v3/kv/txn                           etcdserverpb.KV/Txn
      /v3/kv/compaction                    etcdserverpb.KV/Compact
      /v3/watch                            etcdserverpb.Watch/Watch
      /v3/lease/grant                      etcdserverpb.Lease/LeaseGrant
      /v3/lease/revoke                     etcdserverpb.Lease/LeaseRevoke
      /v3/kv/lease/revoke                  etcdserverpb.Lease/LeaseRevoke
      /v3/lease/keepalive                  etcdserverpb.Lease/LeaseKeepAlive
      /v3/lease/timetolive                 etcdserverpb.Lease/LeaseTimeToLive
      /v3/kv/lease/timetolive              etcdserverpb.Lease/LeaseTimeToLive
      /v3/lease/leases                     etcdserverpb.Lease/LeaseLeases
      /v3/kv/lease/leases                  etcdserverpb.Lease/LeaseLeases
      /v3/cluster/member/add               etcdserverpb.Cluster/MemberAdd
      /v3/cluster/member/remove            etcdserverpb.Cluster/MemberRemove
      /v3/cluster/member/update            etcdserverpb.Cluster/MemberUpdate
      /v3/cluster/member/list              etcdserverpb.Cluster/MemberList
      /v3/cluster/member/promote           etcdserverpb.Cluster/MemberPromote
      /v3/cluster/observer/add             balsa.Observers/MemberAdd
      /v3/cluster/status                   balsa.Autopilot/ClusterStatus
      /v3/cluster/voters                   balsa.Autopilot/SetVoters
      /v3/cluster/shrink-to                balsa.Autopilot/ShrinkTo
      /v3/cluster/pause                    balsa.Autopilot/PauseAutopilot
      /v3/cluster/resume                   balsa.Autopilot/ResumeAutopilot
      /v3/cluster/finish-upgrade           balsa.Autopilot/FinishUpgrade
      /v3/maintenance/alarm                etcdserverpb.Maintenance/Alarm
      /v3/maintenance/status               etcdserverpb.Maintenance/Status
      /v3/maintenance/defragment           etcdserverpb.Maintenance/Defragment
      /v3/maintenance/hash                 etcdserverpb.Maintenance/Hash
      /v3/maintenance/hashkv               etcdserverpb.Maintenance/HashKV
      /v3/maintenance/snapshot             etcdserverpb.Maintenance/Snapshot
      /v3/maintenance/transfer-leadership  etcdserverpb.Maintenance/MoveLeader
      /v3/maintenance/downgrade            etcdserverpb.Maintenance/Downgrade
      /v3/auth/enable                      etcdserverpb.Auth/AuthEnable
      /v3/auth/disable                     etcdserverpb.Auth/AuthDisable
      /v3/auth/status                      etcdserverpb.Auth/AuthStatus
      /v3/auth/authenticate                etcdserverpb.Auth/Authenticate
      /v3/auth/user/add                    etcdserverpb.Auth/UserAdd
      /v3/auth/user/get                    etcdserverpb.Auth/UserGet
      /v3/auth/user/list                   etcdserverpb.Auth/UserList
      /v3/auth/user/delete                 etcdserverpb.Auth/UserDelete
      /v3/auth/user/changepw               etcdserverpb.Auth/UserChangePassword
      /v3/auth/user/grant                  etcdserverpb.Auth/UserGrantRole
      /v3/auth/user/revoke                 etcdserverpb.Auth/UserRevokeRole
      /v3/auth/role/add                    etcdserverpb.Auth/RoleAdd
      /v3/auth/role/get                    etcdserverpb.Auth/RoleGet
      /v3/auth/role/list                   etcdserverpb.Auth/RoleList
      /v3/auth/role/delete                 etcdserverpb.Auth/RoleDelete
      /v3/auth/role/grant                  etcdserverpb.Auth/RoleGrantPermission
      /v3/auth/role/revoke                 etcdserverpb.Auth/RoleRevokePermission
      /v3/lock/lock                        v3lockpb.Lock/Lock
      /v3/lock/unlock                      v3lockpb.Lock/Unlock
      /v3/election/campaign                v3electionpb.Election/Campaign
      /v3/election/proclaim                v3electionpb.Election/Proclaim
      /v3/election/leader                  v3electionpb.Election/Leader
      /v3/election/observe                 v3electionpb.Election/Observe
      /v3/election/resign                  v3electionpb.Election/Resign
      """;

  /** Loaded with the first request, to keep the start fast. */
  private static final class Methods {
    static final Map<String, String> BY_PATH =
        TABLE
            .lines()
            .map(line -> line.split(" +", 2))
            .collect(Collectors.toUnmodifiableMap(columns -> columns[0], columns -> columns[1]));
  }

  private final List<ServerServiceDefinition> services;
  private final HandlerRegistry others;
  private final Map<String, Route> found = new ConcurrentHashMap<>();

  /**
   * @param services the available services
   * @param others handles methods that are not available
   */
  Routes(List<ServerServiceDefinition> services, HandlerRegistry others) {
    this.services = services;
    this.others = others;
  }

  static String methodOf(String path) {
    return Methods.BY_PATH.get(path);
  }

  /** The method of a path; null if there is none. */
  Route find(String path) {
    String method = methodOf(path);
    return method == null
        ? null
        : found.computeIfAbsent(method, name -> route(served(name), MethodCatalog.method(name)));
  }

  private ServerMethodDefinition<?, ?> served(String method) {
    for (ServerServiceDefinition service : services) {
      ServerMethodDefinition<?, ?> served = service.getMethod(method);
      if (served != null) {
        return served;
      }
    }
    return others.lookupMethod(method, null);
  }

  private static Route route(ServerMethodDefinition<?, ?> method, MethodDescriptor<?, ?> contract) {
    return new Route(
        method,
        prototype(contract.getRequestMarshaller()),
        prototype(contract.getResponseMarshaller()),
        contract.getType());
  }

  private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
    return (Message) ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype();
  }

  /**
   * The method of a path.
   *
   * @param request a message of the request type
   * @param response a message of the response type
   */
  record Route(
      ServerMethodDefinition<?, ?> method,
      Message request,
      Message response,
      MethodDescriptor.MethodType type) {

    /** Whether the request body may contain several messages. */
    boolean takesMany() {
      return !type.clientSendsOneMessage();
    }

    /** Whether the response is a stream of lines. */
    boolean answersMany() {
      return !type.serverSendsOneMessage();
    }
  }
}
