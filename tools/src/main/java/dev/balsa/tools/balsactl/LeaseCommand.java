package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseLeasesRequest;
import dev.balsa.api.LeaseLeasesResponse;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseStatus;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl lease …}. IDs are hexadecimal. */
@Command(
    name = "lease",
    description = "Manages leases: keys are deleted when their lease is not renewed in time.")
final class LeaseCommand extends CtlCommand {

  private static final int RENEWALS_PER_TTL = 3;

  @Command(name = "grant", description = "Creates a lease with a time to live of TTL seconds.")
  int grant(@Parameters(paramLabel = "TTL", arity = "0..*") List<String> arguments) {
    long ttl = number(only(arguments, "lease grant command needs TTL argument"), "bad TTL");
    LeaseGrantResponse response;
    try {
      response =
          write(
              LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(ttl).build());
    } catch (BalsaException e) {
      throw failed("failed to grant lease", e);
    }
    JsonObject json = json(response.getHeader(), response.getID(), response.getTTL());
    json.addProperty("Error", response.getError());
    return print(
        CommandOutput.of(response)
            .simple(lease(response.getID(), "granted with TTL(" + response.getTTL() + "s)"))
            .fields(fields(response.getHeader(), response.getID(), response.getTTL()))
            .json(() -> json));
  }

  private static String lease(long id, String how) {
    return "lease " + RawBytes.leaseId(id) + " " + how;
  }

  /**
   * The common start of etcdctl's lease output: the header's fields without an enclosing object.
   */
  private static JsonObject json(ResponseHeader header, long id, long ttl) {
    JsonObject json = GoJson.of(header);
    json.addProperty("ID", id);
    json.addProperty("TTL", ttl);
    return json;
  }

  private static FieldsOutput fields(ResponseHeader header, long id, long ttl) {
    return FieldsOutput.of(header).lease("ID", id).add("TTL", ttl);
  }

  @Command(name = "revoke", description = "Revokes a lease and deletes its keys.")
  int revoke(@Parameters(paramLabel = "ID", arity = "0..*") List<String> arguments) {
    long id = id(arguments, "lease revoke command needs 1 argument");
    try {
      return change(
          LeaseGrpc.getLeaseRevokeMethod(),
          LeaseRevokeRequest.newBuilder().setID(id).build(),
          lease(id, "revoked"));
    } catch (BalsaException e) {
      throw failed("failed to revoke lease", e);
    }
  }

  private static long id(List<String> arguments, String failureMessage) {
    return hexId(only(arguments, failureMessage), "lease ID arg");
  }

  @Command(name = "timetolive", description = "Prints the remaining time to live of a lease.")
  int timeToLive(
      @Parameters(paramLabel = "ID", arity = "0..*") List<String> arguments,
      @Option(names = "--keys", description = "Print its keys too.") boolean keys) {
    long id = id(arguments, "lease timetolive command needs lease ID as argument");
    LeaseTimeToLiveResponse response =
        connected(
            () ->
                read(
                    LeaseGrpc.getLeaseTimeToLiveMethod(),
                    LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build()));
    return print(
        CommandOutput.of(response)
            .simple(timeToLive(response, keys))
            .fields(timeToLiveFields(response))
            .json(() -> timeToLiveJson(response)));
  }

  /** For these requests, etcdctl counts every failure as one of the connection. */
  private static <A> A connected(Supplier<A> request) {
    try {
      return request.get();
    } catch (BalsaException e) {
      throw new UserError(UserError.BAD_CONNECTION, BalsaCtl.explain(e));
    }
  }

  private String timeToLive(LeaseTimeToLiveResponse response, boolean keys) {
    if (response.getTTL() == -1) {
      return lease(response.getID(), "already expired");
    }
    String text =
        lease(
            response.getID(),
            "granted with TTL("
                + response.getGrantedTTL()
                + "s), remaining("
                + response.getTTL()
                + "s)");
    List<String> names = response.getKeysList().stream().map(RawBytes::of).toList();
    return keys ? text + ", attached keys([" + String.join(" ", names) + "])" : text;
  }

  private static FieldsOutput timeToLiveFields(LeaseTimeToLiveResponse response) {
    FieldsOutput fields =
        fields(response.getHeader(), response.getID(), response.getTTL())
            .add("GrantedTTL", response.getGrantedTTL());
    response.getKeysList().forEach(each -> fields.quoted("Key", each));
    return fields;
  }

  private static JsonObject timeToLiveJson(LeaseTimeToLiveResponse response) {
    JsonObject json = GoJson.of(response.getHeader());
    json.addProperty("id", response.getID());
    json.addProperty("ttl", response.getTTL());
    json.addProperty("granted-ttl", response.getGrantedTTL());
    JsonArray keys = new JsonArray();
    for (ByteString each : response.getKeysList()) {
      keys.add(GoJson.base64(each));
    }
    json.add("keys", keys.isEmpty() ? JsonNull.INSTANCE : keys);
    return json;
  }

  @Command(name = "list", description = "Lists all leases.")
  int list() {
    LeaseLeasesResponse response =
        connected(
            () -> read(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()));
    FieldsOutput fields = FieldsOutput.of(response.getHeader());
    JsonArray leases = new JsonArray();
    List<String> lines = new ArrayList<>();
    lines.add("found " + response.getLeasesCount() + " leases");
    for (LeaseStatus each : response.getLeasesList()) {
      fields.lease("ID", each.getID());
      lines.add(RawBytes.leaseId(each.getID()));
      JsonObject lease = new JsonObject();
      lease.addProperty("id", each.getID());
      leases.add(lease);
    }
    JsonObject json = GoJson.of(response.getHeader());
    json.add("leases", leases);
    return print(CommandOutput.of(response).simple(() -> lines).fields(fields).json(() -> json));
  }

  @Command(
      name = "keep-alive",
      description = "Keeps a lease alive until the command is stopped or the lease has expired.")
  int keepAlive(
      @Parameters(paramLabel = "ID", arity = "0..*") List<String> arguments,
      @Option(names = "--once", description = "Renew it once.") boolean once) {
    long id = id(arguments, "lease keep-alive command needs lease ID as argument");
    long ttl = renew(id);
    if (once && ttl <= 0) {
      throw new UserError(UserError.BAD_CONNECTION, ServerError.LEASE_NOT_FOUND.text());
    }
    boolean on = !once;
    while (on && ttl > 0) {
      on = terminal().pause(Duration.ofMillis(Math.max(1, ttl * 1_000 / RENEWALS_PER_TTL)));
      ttl = on ? renew(id) : ttl;
    }
    if (ttl <= 0 && ctl().flags().format() == CommandOutput.Format.simple) {
      terminal().println(lease(id, "expired or revoked."));
    }
    return 0;
  }

  /** Renews a lease; returns its TTL in seconds, which is not positive if the lease is gone. */
  private long renew(long id) {
    LeaseKeepAliveResponse response =
        connected(
            () ->
                write(
                    LeaseGrpc.getLeaseKeepAliveMethod(),
                    LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    if (response.getTTL() > 0) {
      print(
          CommandOutput.of(response)
              .simple(lease(id, "keepalived with TTL(" + response.getTTL() + ")"))
              .fields(fields(response.getHeader(), response.getID(), response.getTTL()))
              .json(() -> json(response.getHeader(), response.getID(), response.getTTL())));
    }
    return response.getTTL();
  }
}
