package dev.balsa.jepsen.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.balsa.jepsen.requests.Setup.Feature;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Whatever is added to the API, the console or the tools must be added to the generator, too. */
class RequestCoverageTest {
  private static final Path ROOT = Path.of("..");
  private static final int DRAWS = 600;

  /** What the generator leaves out, and why. */
  private static final Map<String, String> EXCLUDED =
      Map.ofEntries(
          Map.entry("grpc.health.v1.Health/List", "not served, as in etcd"),
          Map.entry("balsactl auth disable", "the API's call is sent, and undone in the same step"),
          Map.entry("balsactl member rebuild", "needs a damaged member"),
          Map.entry("balsactl job status", "needs an application, and reads only a few keys"),
          Map.entry("balsactl job run", "needs an application, and reads only a few keys"),
          Map.entry("balsactl job skip", "needs an application, and reads only a few keys"),
          Map.entry("balsactl job pause", "needs an application, and reads only a few keys"),
          Map.entry("balsactl job delete", "needs an application, and deletes only a few keys"),
          Map.entry("balsactl job resume", "needs an application, and reads only a few keys"),
          Map.entry("balsactl group status", "needs an application, and reads only a few keys"),
          Map.entry("balsactl queue status", "needs an application with a queue"),
          Map.entry("balsactl queue dead-letters", "needs an application with a queue"),
          Map.entry("balsactl queue retry", "needs an application with a queue"),
          Map.entry("balsactl queue delete", "needs an application with a queue"),
          Map.entry("balsactl console", "relays the calls of the console, which are sent directly"),
          Map.entry("balsactl completion", "sends no request"),
          Map.entry("balsautl certificates", "sends no request"),
          Map.entry("balsautl completion", "sends no request"),
          Map.entry("balsautl help", "sends no request"),
          Map.entry("balsautl version", "sends no request"),
          Map.entry("balsactl options", "sends no request"),
          Map.entry("balsactl help", "sends no request"),
          Map.entry("balsactl version", "sends no request"),
          Map.entry("balsautl migrate", "needs the directory of an etcd member"),
          Map.entry("balsautl convert-to-etcd", "leaves no directory of a Balsa member"));

  private static Set<String> drawn;

  @BeforeAll
  static void drawSteps() {
    drawn = new HashSet<>();
    Setup setup = new Setup(ROOT, 3, 1, 0.1, EnumSet.allOf(Feature.class));
    Dice dice = new Dice(1);
    StoreModel model = new StoreModel();
    Set<String> kinds = new Steps(setup, dice, model, List.of()).names();
    for (String kind : kinds) {
      Steps steps = new Steps(setup, dice, model, List.of(kind));
      // One step of this kind has hundreds of requests, which are the same each time.
      for (int i = kind.equals("locks") ? DRAWS - 1 : 0; i < DRAWS; i++) {
        steps.next().getValue().requests().stream().flatMap(Request::names).forEach(drawn::add);
      }
    }
  }

  @Test
  void everyMethodFieldAndConstantOfTheApiIsUsed() throws Exception {
    Set<String> names = new TreeSet<>();
    for (MethodDescriptor<?, ?> method : methods()) {
      names.add(method.getFullMethodName());
      addFields(Call.empty(method).request().getDescriptorForType(), names);
    }
    assertDrawn(names);
  }

  @Test
  void everyPathOfTheGatewayIsUsed() throws Exception {
    Set<String> used = new TreeSet<>();
    methods().forEach(method -> used.addAll(GatewayExchange.pathsOf(method)));
    Path routes = ROOT.resolve("server/src/main/java/dev/balsa/server/api/gateway/Routes.java");
    assertEquals(matches("(/v3/\\S+) +\\S+/", Files.readString(routes)), used);
  }

  @Test
  void everyCallAndFieldOfTheConsoleIsUsed() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String row : Files.readAllLines(ROOT.resolve("server/docs/tools.md"))) {
      if (row.startsWith("| `/balsa/")) {
        String[] cells = row.split("\\|", -1);
        for (String path : matches("`(/balsa/[^`]+)`", cells[1])) {
          names.add(path);
          matches("`(\\w+)`", cells[2]).forEach(field -> names.add(path + " " + field));
        }
      }
    }
    assertDrawn(names);
  }

  @Test
  void everyCommandOfTheToolsIsUsed() throws IOException {
    assertDrawn(
        Set.copyOf(Files.readAllLines(ROOT.resolve("tools/src/test/resources/commands.txt"))));
  }

  private static void assertDrawn(Set<String> names) {
    assertTrue(names.size() > 10, "too few names were found: " + names);
    assertEquals(
        List.of(),
        names.stream().filter(name -> drawn.contains(name) == EXCLUDED.containsKey(name)).toList(),
        "each name must be either used by a step or excluded");
  }

  /** The methods of all services that the server's catalog names. */
  private static List<MethodDescriptor<?, ?>> methods() throws Exception {
    String catalog =
        Files.readString(
            ROOT.resolve("server/src/main/java/dev/balsa/server/api/wire/MethodCatalog.java"));
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    for (String name : matches("case (\\w+)\\.SERVICE_NAME", catalog)) {
      String type =
          matches("import (\\S+\\." + name + ");", catalog).stream()
              .findFirst()
              .orElse("dev.balsa.server.api.wire." + name);
      for (Method getter : Class.forName(type).getMethods()) {
        if (getter.getReturnType() == MethodDescriptor.class && getter.getParameterCount() == 0) {
          methods.add((MethodDescriptor<?, ?>) getter.invoke(null));
        }
      }
      for (Field field : Class.forName(type).getFields()) {
        if (field.get(null) instanceof MethodDescriptor<?, ?> method) {
          methods.add(method);
        }
      }
    }
    return methods;
  }

  private static void addFields(Descriptor message, Set<String> names) {
    for (FieldDescriptor field : message.getFields()) {
      if (names.add(field.getFullName()) && field.getType() == FieldDescriptor.Type.MESSAGE) {
        addFields(field.getMessageType(), names);
      } else if (field.getType() == FieldDescriptor.Type.ENUM) {
        // A request does not show the constant 0 of a single field.
        field.getEnumType().getValues().stream()
            .filter(constant -> constant.getNumber() != 0 || field.isRepeated())
            .forEach(constant -> names.add(constant.getFullName()));
      }
    }
  }

  private static Set<String> matches(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
