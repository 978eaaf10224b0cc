package io.apexkv.sim.mutants;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Counts how often changed lines and their surroundings run. Unlike {@link KernelProbes}, it leaves
 * all other classes as fast as they are.
 */
public final class LineProbes {

  /** The smallest unit around a probe that has a change. */
  public enum Scope {
    LINE,
    METHOD,
    /** Such a method has only one probe, at its start. */
    CLASS
  }

  /** A counter at a source line. Its number is its position in {@link #probes}. */
  public record Probe(ChangedSource source, int line, Scope scope) {}

  /** Beyond so many files, probes around the changed lines would slow down most of the kernel. */
  private static final int MAX_FILES_WITH_CONTEXT = 20;

  private final boolean hasContext;
  private final List<Probe> probes = new ArrayList<>();
  private final Map<String, byte[]> instrumented = new HashMap<>();

  /** Instruments the classes of the class path that were compiled from these sources. */
  public LineProbes(List<ChangedSource> sources) {
    hasContext = sources.size() <= MAX_FILES_WITH_CONTEXT;
    sources.forEach(this::instrument);
  }

  public List<Probe> probes() {
    return List.copyOf(probes);
  }

  /** Creates a simulator with the instrumented classes. They count in its {@link LineHits}. */
  public MutantLoader newLoader() {
    return new MutantLoader(instrumented);
  }

  private void instrument(ChangedSource source) {
    ClassNode outer = parse(source.className());
    List<String> nested = Objects.requireNonNullElse(outer.nestMembers, List.of());
    List<ClassNode> classes =
        Stream.concat(Stream.of(outer), nested.stream().map(LineProbes::parse)).toList();
    // A static initializer runs only once, so its hits say nothing about a plan.
    List<MethodNode> methods =
        classes.stream()
            .flatMap(type -> type.methods.stream())
            .filter(method -> !method.name.equals("<clinit>"))
            .filter(method -> (method.access & Opcodes.ACC_BRIDGE) == 0)
            .toList();
    NavigableSet<Integer> executable = new TreeSet<>();
    methods.forEach(method -> lines(method).forEach(start -> executable.add(start.line)));
    Set<Integer> changed = source.affected(executable);
    methods.forEach(method -> instrument(method, source, changed));
    for (ClassNode type : classes) {
      ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
      type.accept(writer);
      instrumented.put(type.name.replace('/', '.'), writer.toByteArray());
    }
  }

  private void instrument(MethodNode method, ChangedSource source, Set<Integer> changed) {
    List<LineNumberNode> lines = lines(method);
    boolean isChanged = lines.stream().anyMatch(start -> changed.contains(start.line));
    for (LineNumberNode start : isChanged ? lines : lines.stream().limit(1).toList()) {
      if (!hasContext && !changed.contains(start.line)) {
        continue;
      }
      AbstractInsnNode first = start;
      while (first.getOpcode() < 0) {
        first = first.getNext();
      }
      InsnList hit = new InsnList();
      hit.add(new LdcInsnNode(probes.size()));
      hit.add(
          new MethodInsnNode(
              Opcodes.INVOKESTATIC, Type.getInternalName(LineHits.class), "hit", "(I)V"));
      // Stack map frames name an uninitialized object by the label of its NEW.
      method.instructions.insertBefore(
          first.getOpcode() == Opcodes.NEW ? first.getNext() : first, hit);
      Scope around = isChanged ? Scope.METHOD : Scope.CLASS;
      probes.add(new Probe(source, start.line, changed.contains(start.line) ? Scope.LINE : around));
    }
  }

  private static List<LineNumberNode> lines(MethodNode method) {
    return Stream.of(method.instructions.toArray())
        .filter(LineNumberNode.class::isInstance)
        .map(LineNumberNode.class::cast)
        .toList();
  }

  private static ClassNode parse(String className) {
    ClassNode type = new ClassNode();
    new ClassReader(ClassFiles.find(className).orElseThrow()).accept(type, 0);
    return type;
  }
}
