package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.client.BalsaClient;
import dev.balsa.jepsen.sim.SimRandom;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A process with a real client, which is remote or has an embedded member, and its threads. */
final class Application {

  final AppRun run;
  final String name;
  final AppProcess process;
  final BalsaClient client;
  final LeaseClaims claims;
  final Downlink downlink;

  /** Whether the client has only the address of a balancer. */
  final boolean balanced;

  /** Null if no proxy stands between the client and the members. */
  final ProxyModel proxy;

  final WriteAttempts attempts = new WriteAttempts();

  /** Runs the callbacks of gRPC. */
  final AppProcess.Lane eventLoop;

  /** Selects unary requests that get lost with their connection. */
  Predicate<Object> losesRequest = any -> false;

  private final List<Actor> actors = new ArrayList<>();
  private final SimRandom random;

  /** Null if the client is remote. */
  private final EmbeddedHome home;

  private final Map<String, Route> routes = new TreeMap<>();
  private final List<SimConnection> connections = new ArrayList<>();
  private final List<Expected> expected = new ArrayList<>();
  private List<String> endpoints;
  private int unforcedConnections;
  private boolean closing;

  private record Expected(String what, CompletableFuture<?> reply) {}

  Application(AppRun run, String name) {
    this.run = run;
    this.name = name;
    random = SimRandom.of(run.seed, "application " + name);
    process = new AppProcess(run, name);
    claims = new LeaseClaims(process);
    eventLoop = process.new Lane();
    downlink = new Downlink(run);
    boolean failover = run.settings.isFailover();
    boolean embedded = failover ? name.equals(FailoverWorkload.EMBEDDED) : random.oneIn(3);
    home = embedded ? new EmbeddedHome(this, random.pick(run.cluster.urls()), random) : null;
    balanced = !embedded && isBehind(AppFault.BALANCER);
    proxy = embedded ? null : drawProxy();
    endpoints = addresses();
    Executor callbacks =
        callback -> {
          process.allocate("a callback");
          process.execute(callback);
        };
    BalsaClient.Builder builder = BalsaClient.builder().executor(run.plant.callbacks(callbacks));
    if (home == null) {
      builder.endpoints(endpoints.toArray(String[]::new));
    } else {
      builder.endpoints(home.url).channels(home);
    }
    if (name.equals(FailoverWorkload.LISTER)) {
      builder.requestTimeout(FailoverWorkload.LIST_TIMEOUT);
    } else if (!failover && random.nextBoolean()) {
      builder.requestTimeout(Duration.ofMillis(random.logBetween(1_000, 10_000)));
    }
    List<String> login = run.cluster.login();
    if (!login.isEmpty()) {
      builder.user(login.get(0), login.get(1));
    }
    new ProcessEnvironment(process, url -> new SimChannel(this, route(url))).applyTo(builder);
    process.note(home == null ? "starts" : "starts with the member " + home.url);
    run.plant.configure(builder);
    client = builder.build();
  }

  private boolean isBehind(AppFault middlebox) {
    return run.settings.has(middlebox) && (run.settings.isFailover() || random.nextBoolean());
  }

  private ProxyModel drawProxy() {
    boolean ordinary = isBehind(AppFault.PROXY);
    if (isBehind(AppFault.GRPC_PROXY)) {
      return ProxyModel.ETCD;
    }
    boolean unrouted = isBehind(AppFault.UNROUTED);
    SimRandom kinds = SimRandom.of(run.seed, "proxy of " + name);
    return ordinary || unrouted
        ? new ProxyModel(kinds.pick(List.of(ProxyModel.Outage.values())), !unrouted, false)
        : null;
  }

  /** The addresses at which the application can reach the cluster now. */
  List<String> addresses() {
    return balanced ? List.of(Route.BALANCER_URL) : run.cluster.urls();
  }

  Route route(String url) {
    return routes.computeIfAbsent(
        url, any -> new Route(run, name, url, home != null && home.url.equals(url), proxy));
  }

  void add(SimConnection connection) {
    connections.removeIf(SimConnection::isClosed);
    connections.add(connection);
    unforcedConnections++;
    process.note("connects to " + connection);
  }

  void connectionEndedByServer() {
    unforcedConnections--;
  }

  /** The connections that the client has opened, less those that it had to replace. */
  int unforcedConnections() {
    return unforcedConnections;
  }

  void receiveGoAway() {
    anyConnection().ifPresent(connection -> connection.toServer(connection::goAway));
  }

  void forgetConnection() {
    anyConnection().ifPresent(SimConnection::forget);
  }

  private Optional<SimConnection> anyConnection() {
    List<SimConnection> open = openConnections();
    return open.isEmpty() ? Optional.empty() : Optional.of(random.pick(open));
  }

  List<SimConnection> openConnections() {
    return connections.stream().filter(each -> !each.isClosed()).toList();
  }

  /** The client URL of the member in this process; empty if the client is remote. */
  Optional<String> ownMember() {
    return Optional.ofNullable(home).map(own -> own.url);
  }

  /** Starts a thread. */
  void spawn(String role, Actor.Script script) {
    actors.add(new Actor(this, name + "/" + role, script));
  }

  /** Notes a reply that has to complete sooner or later. */
  void expect(String what, CompletionStage<?> reply) {
    expected.removeIf(each -> each.reply().isDone());
    expected.add(new Expected(what, reply.toCompletableFuture()));
  }

  /** Describes a reply that is not complete, or a thread that has not ended. */
  Optional<String> unfinished() {
    return Stream.concat(
            expected.stream()
                .filter(each -> !each.reply().isDone())
                .map(each -> name + " has no reply to " + each.what()),
            actors.stream()
                .filter(each -> !each.isDone())
                .map(each -> each.name + " is still in or after " + each.doing()))
        .findFirst();
  }

  /** Whether the process lives and its client is open. */
  boolean isActive() {
    return !closing && !process.hasEnded();
  }

  /** Throws now and then; for callbacks of the application. */
  void mayThrow(String callback) {
    if (run.injects(AppFault.THROW) && random.oneIn(8)) {
      run.cluster.count("errors injected");
      throw new InjectedError(callback);
    }
  }

  /** Lets the application notice what has happened to members; called after every event. */
  void watchMembers() {
    for (SimConnection connection : connections) {
      connection.watchMember();
    }
    if (home != null) {
      home.follow();
    }
  }

  /** Gives a remote client the current members, as an operator does after a replacement. */
  void updateEndpoints() {
    List<String> urls = addresses();
    if (home == null && !urls.equals(endpoints)) {
      endpoints = urls;
      spawn("configuration", actor -> actor.persist(() -> client.setEndpoints(urls)));
    }
  }

  /** Whether all members that an embedded client knew were replaced while it was cut off. */
  boolean knowsNoMember() {
    return home != null
        && run.nemesis.hasDisconnected(this)
        && !client.endpoints().contains(home.url)
        && Collections.disjoint(client.endpoints(), run.cluster.urls());
  }

  /** Closes the client while the other threads go on, and starts a successor. */
  void close() {
    if (isActive()) {
      closing = true;
      run.cluster.count("clients closed");
      spawn(
          "shutdown",
          actor -> {
            actor.note("closes the client");
            actor.persist(client::close);
          });
      run.startApplication(random.logBetween(1, 2_000) * MILLI);
    }
  }

  /** Ends the process at once, and starts a successor. */
  void kill() {
    if (isActive()) {
      process.note("is killed");
      process.end();
      connections.forEach(each -> each.close(Status.UNAVAILABLE));
      run.startApplication(random.logBetween(1, 2_000) * MILLI);
    }
  }
}
