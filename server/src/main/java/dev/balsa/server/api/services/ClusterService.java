package dev.balsa.server.api.services;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberAddResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.api.ObserverMethods;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.WireExtension;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.ReadPath;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * {@code etcdserverpb.Cluster}. Response headers carry no revision; the response to a change lists
 * all members after the change.
 */
final class ClusterService {

  /** For all peer URLs of a member. Every member keeps them in memory, and lists them. */
  private static final int MAX_URL_CHARS = 16 << 10;

  private final ApiContext context;
  private final ReadPath reads;

  ClusterService(ApiContext context) {
    this.context = context;
    this.reads = new ReadPath(context);
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(ClusterGrpc.SERVICE_NAME)
        .unary("MemberAdd", this::memberAdd)
        .unary("MemberRemove", this::memberRemove)
        .unary("MemberUpdate", this::memberUpdate)
        .unary("MemberList", this::memberList)
        .unary("MemberPromote", this::memberPromote)
        .build();
  }

  /** {@code balsa.Observers}. */
  ServerServiceDefinition bindObservers(MethodBinder binder) {
    return binder
        .service(ObserverMethods.SERVICE_NAME)
        .unary("MemberAdd", (bytes, call) -> add(MemberAddRequest.parseFrom(bytes), true, call))
        .build();
  }

  private void memberAdd(byte[] bytes, UnaryCall call) throws IOException {
    add(MemberAddRequest.parseFrom(bytes), false, call);
  }

  private void add(MemberAddRequest request, boolean observer, UnaryCall call) {
    List<String> urls = urls(request.getPeerURLsList());
    if (urls == null) {
      call.fail(EtcdError.MEMBER_BAD_URLS);
      return;
    }
    change(
        new MemberChange.Add(urls, observer || request.getIsLearner(), observer),
        call,
        this::added);
  }

  private WireMessage added(CommandOutcome.MembersChanged changed) {
    MemberAddResponse.Builder response =
        MemberAddResponse.newBuilder()
            .setHeader(header())
            .addAllMembers(MemberInfo.toWire(changed.members()));
    for (MemberInfo member : changed.members()) {
      if (member.id() == changed.memberId()) {
        response.setMember(member.toWire());
      }
    }
    return WireMessage.of(response.build());
  }

  private void memberRemove(byte[] bytes, UnaryCall call) throws IOException {
    change(
        new MemberChange.Remove(MemberRemoveRequest.parseFrom(bytes).getID()),
        call,
        changed -> listOf(changed.members()));
  }

  private void memberUpdate(byte[] bytes, UnaryCall call) throws IOException {
    MemberUpdateRequest request = MemberUpdateRequest.parseFrom(bytes);
    List<String> urls = urls(request.getPeerURLsList());
    if (urls == null) {
      call.fail(EtcdError.MEMBER_BAD_URLS);
      return;
    }
    change(
        new MemberChange.Update(request.getID(), urls), call, changed -> listOf(changed.members()));
  }

  private void memberPromote(byte[] bytes, UnaryCall call) throws IOException {
    change(
        new MemberChange.Promote(
            MemberPromoteRequest.parseFrom(bytes).getID(),
            Objects.requireNonNullElse(call.credentials().token(), "")),
        call,
        changed -> listOf(changed.members()));
  }

  private void change(
      MemberChange change,
      UnaryCall call,
      Function<CommandOutcome.MembersChanged, WireMessage> answer) {
    CallAuthorizer authorizer = context.authorizer();
    authorizer.authorize(
        call,
        CallAuthorizer.ROOT,
        () -> {
          // Catching up needs a quorum, and a timeout would hide the reason for a refusal.
          if (call.isValid(context.membership().refusalOf(change))) {
            authorizer.authorizeAfterCatchUp(
                call, CallAuthorizer.ROOT, () -> changeMembers(change, call, answer));
          }
        });
  }

  private void changeMembers(
      MemberChange change,
      UnaryCall call,
      Function<CommandOutcome.MembersChanged, WireMessage> answer) {
    context
        .membership()
        .changeMembers(
            change,
            outcome -> {
              if (outcome instanceof CommandOutcome.MembersChanged changed) {
                call.answer(answer.apply(changed));
              } else {
                call.fail(((CommandOutcome.Failed) outcome).error());
              }
            });
  }

  private void memberList(byte[] bytes, UnaryCall call) throws IOException {
    MemberListRequest request = MemberListRequest.parseFrom(bytes);
    boolean withFounding = WireExtension.WITH_FOUNDING_ID.varintIn(request).orElse(0L) != 0;
    reads.run(
        !request.getLinearizable(),
        true,
        call,
        CallAuthorizer.KNOWN,
        view -> {
          MemberListResponse.Builder list = responseWith(context.cluster().members());
          if (withFounding) {
            WireExtension.FOUNDING_ID.set(list, context.cluster().foundingId());
          }
          return WireMessage.of(list.build());
        });
  }

  /** The response of all methods but one: their responses have the same fields. */
  private WireMessage listOf(List<MemberInfo> members) {
    return WireMessage.of(responseWith(members).build());
  }

  private MemberListResponse.Builder responseWith(List<MemberInfo> members) {
    return MemberListResponse.newBuilder()
        .setHeader(header())
        .addAllMembers(MemberInfo.toWire(members));
  }

  /** The URLs of a request, without surrounding blanks; null if they are not valid peer URLs. */
  private static List<String> urls(List<String> requested) {
    if (requested.stream().mapToLong(String::length).sum() > MAX_URL_CHARS) {
      return null;
    }
    List<String> urls = new ArrayList<>();
    try {
      for (String url : requested) {
        urls.add(UrlList.parseOne(url.strip()).toString());
      }
    } catch (IllegalArgumentException e) {
      return null;
    }
    return urls.isEmpty() ? null : urls;
  }

  private ResponseHeader header() {
    return context.headers().message(0);
  }
}
