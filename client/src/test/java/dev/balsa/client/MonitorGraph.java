package dev.balsa.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Finds in class files which monitors can be taken while another is held. It follows calls, and the
 * lambdas that a collection, {@code guard} or {@code locked} runs at once. It cannot see what a
 * stored listener, a future or gRPC calls back.
 */
final class MonitorGraph {

  /** What a method does while it holds some monitors: it calls a method, or takes a monitor. */
  private record Action(List<String> held, String method, String monitor) {}

  /** Two monitors, named after their classes. */
  record Nesting(String outer, String inner) {}

  private final Map<String, ClassNode> classes = new TreeMap<>();
  private final Map<String, List<String>> subtypes = new HashMap<>();
  private final Map<String, List<Action>> methods = new TreeMap<>();

  MonitorGraph(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        ClassNode type = new ClassNode();
        new ClassReader(Files.readAllBytes(file)).accept(type, ClassReader.SKIP_DEBUG);
        classes.put(type.name, type);
        Stream.concat(Stream.of(type.superName), type.interfaces.stream())
            .forEach(
                parent ->
                    subtypes.computeIfAbsent(parent, any -> new ArrayList<>()).add(type.name));
      }
    }
    for (ClassNode type : classes.values()) {
      type.methods.forEach(
          each -> methods.put(type.name + "." + each.name + each.desc, read(type, each)));
    }
  }

  /** Returns each nesting with a chain of calls that leads to it. */
  Map<Nesting, String> nestings() {
    Map<Nesting, String> found = new HashMap<>();
    Map<String, Set<String>> visited = new HashMap<>();
    methods.forEach(
        (method, actions) -> {
          for (Action action : actions) {
            for (String outer : action.held()) {
              follow(
                  outer,
                  action,
                  shortName(method),
                  visited.computeIfAbsent(outer, any -> new HashSet<>()),
                  found);
            }
          }
        });
    return found;
  }

  private void follow(
      String outer, Action action, String path, Set<String> visited, Map<Nesting, String> found) {
    if (action.monitor() != null && !action.monitor().equals(outer)) {
      found.putIfAbsent(new Nesting(outer, action.monitor()), path);
    } else if (action.method() != null && visited.add(action.method())) {
      for (Action next : methods.getOrDefault(action.method(), List.of())) {
        follow(outer, next, path + " > " + shortName(action.method()), visited, found);
      }
    }
  }

  private List<Action> read(ClassNode type, MethodNode method) {
    List<Action> actions = new ArrayList<>();
    List<String> always = new ArrayList<>();
    if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0) {
      actions.add(new Action(List.of(), null, monitorOf(type.name)));
      always.add(monitorOf(type.name));
    }
    Map<AbstractInsnNode, String> byHandler = new HashMap<>();
    Handle lambda = null;
    for (AbstractInsnNode step : method.instructions) {
      List<String> held = new ArrayList<>(always);
      held.addAll(heldAt(method, step, byHandler));
      if (step.getOpcode() == Opcodes.MONITORENTER) {
        String monitor = monitorAt(type, step);
        actions.add(new Action(held, null, monitor));
        method.tryCatchBlocks.stream()
            .filter(block -> block.type == null && block.start.equals(step.getNext()))
            .forEach(block -> byHandler.put(block.handler, monitor));
      } else if (step instanceof InvokeDynamicInsnNode site
          && site.bsm.getName().equals("metafactory")) {
        lambda = (Handle) site.bsmArgs[1];
      } else if (step instanceof MethodInsnNode call) {
        addCalls(actions, held, call.owner, call.name + call.desc);
        if (call.name.equals("locked")) {
          held.add(monitorOf(call.owner));
        }
        if (lambda != null && runsLambda(call)) {
          addCalls(actions, held, lambda.getOwner(), lambda.getName() + lambda.getDesc());
        }
        lambda = null;
      }
    }
    return actions;
  }

  private static boolean runsLambda(MethodInsnNode call) {
    return Set.of("locked", "guard", "forEach").contains(call.name)
        || (call.owner.startsWith("java/util/") && !call.owner.contains("concurrent"));
  }

  /** The compiler covers a synchronized block with a handler that releases the monitor. */
  private static List<String> heldAt(
      MethodNode method, AbstractInsnNode step, Map<AbstractInsnNode, String> byHandler) {
    int at = method.instructions.indexOf(step);
    return method.tryCatchBlocks.stream()
        .filter(block -> byHandler.containsKey(block.handler))
        .filter(
            block ->
                method.instructions.indexOf(block.start) <= at
                    && at < method.instructions.indexOf(block.end))
        .map(block -> byHandler.get(block.handler))
        .toList();
  }

  private void addCalls(List<Action> actions, List<String> held, String owner, String signature) {
    if (classes.containsKey(owner)) {
      List<String> types = new ArrayList<>(List.of(owner, classes.get(owner).superName));
      types.addAll(subtypes.getOrDefault(owner, List.of()));
      types.forEach(
          each -> actions.add(new Action(List.copyOf(held), each + "." + signature, null)));
    }
  }

  /** The object is loaded, duplicated and stored before it is locked. */
  private String monitorAt(ClassNode type, AbstractInsnNode enter) {
    if (enter.getPrevious().getPrevious().getPrevious() instanceof FieldInsnNode field) {
      String locked = Type.getType(field.desc).getInternalName();
      return classes.containsKey(locked)
          ? monitorOf(locked)
          : shortName(field.owner) + "." + field.name;
    }
    return monitorOf(type.name);
  }

  private String monitorOf(String type) {
    String parent = classes.get(type).superName;
    return classes.containsKey(parent) ? monitorOf(parent) : shortName(type);
  }

  private static String shortName(String name) {
    String withoutParameters = name.contains("(") ? name.substring(0, name.indexOf('(')) : name;
    return withoutParameters.substring(withoutParameters.lastIndexOf('/') + 1);
  }
}
