package io.apexkv.sim.mutants;

import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.instr.Instrumenter;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * JaCoCo's coverage probes for the kernel. Class files are instrumented in memory only. All probes
 * of a build are numbered consecutively, so the coverage of a run is one {@link BitSet}.
 */
public final class KernelProbes {
  private static final String KERNEL = "io/apexkv/kernel/";
  private static final String ENDING = ".class";

  private static @Nullable KernelProbes instance;

  /** JaCoCo's id of a class file, and the numbers of its probes. */
  private record ProbeRange(long classId, int first, int count) {}

  private final SortedMap<String, ProbeRange> ranges = new TreeMap<>();

  private int count;

  private KernelProbes() {
    for (String name : kernelClasses()) {
      byte[] classFile = ClassFiles.find(name).orElseThrow();
      var _ =
          withProbes(
              name,
              classFile,
              (classId, probes) -> {
                ranges.put(name, new ProbeRange(classId, count, probes));
                count += probes;
              });
    }
  }

  /** The probes of the kernel on the class path. The first call takes about a second. */
  public static synchronized KernelProbes get() {
    if (instance == null) {
      instance = new KernelProbes();
    }
    return instance;
  }

  /** The binary names of the kernel's classes that have code. */
  public Set<String> classNames() {
    return Collections.unmodifiableSet(ranges.keySet());
  }

  /** The lines and branches that these probes cover in a class. Empty for a synthetic class. */
  public Optional<IClassCoverage> coverage(BitSet probes, String className) {
    ProbeRange range = ranges.get(className);
    if (range == null) {
      return Optional.empty();
    }
    boolean[] hits = new boolean[range.count];
    ofClass(probes, className).stream().forEach(probe -> hits[probe] = true);
    ExecutionDataStore store = new ExecutionDataStore();
    store.put(new ExecutionData(range.classId, className.replace('.', '/'), hits));
    List<IClassCoverage> result = new ArrayList<>();
    try {
      new Analyzer(store, result::add)
          .analyzeClass(ClassFiles.find(className).orElseThrow(), className);
    } catch (IOException invalid) {
      throw new UncheckedIOException(invalid);
    }
    return result.stream().findFirst();
  }

  /** The probes of one class, numbered from 0. Equal probes give equal {@link #coverage}. */
  public BitSet ofClass(BitSet probes, String className) {
    ProbeRange range = ranges.get(className);
    return range == null ? new BitSet() : probes.get(range.first, range.first + range.count);
  }

  /** Adds probes to a class of the kernel, which may be a mutant. Other classes are unchanged. */
  public byte[] instrument(String className, byte[] classFile) {
    return ranges.containsKey(className)
        ? withProbes(className, classFile, (_, _) -> {})
        : classFile;
  }

  /**
   * Adds probes only to the methods that branch, which suffices for branch coverage. Accessors stay
   * small enough for the JIT compiler to inline them.
   */
  public byte[] instrumentBranches(String className, byte[] classFile) {
    if (!ranges.containsKey(className)) {
      return classFile;
    }
    List<MethodNode> originals = parse(classFile).methods;
    ClassNode instrumented = parse(instrument(className, classFile));
    for (int i = 0; i < originals.size(); i++) { // JaCoCo adds its own method last
      if (!hasBranch(originals.get(i))) {
        instrumented.methods.set(i, originals.get(i));
      }
    }
    ClassWriter writer = new ClassWriter(0);
    instrumented.accept(writer);
    return writer.toByteArray();
  }

  private static ClassNode parse(byte[] classFile) {
    ClassNode node = new ClassNode();
    new ClassReader(classFile).accept(node, 0);
    return node;
  }

  /** Every branch target has a stack map frame. */
  private static boolean hasBranch(MethodNode method) {
    return Stream.of(method.instructions.toArray()).anyMatch(FrameNode.class::isInstance);
  }

  /** Moves the hits of a class into a set. A mutant's additional probes have no number. */
  void drain(String className, boolean[] hits, BitSet target) {
    ProbeRange range = ranges.get(className);
    for (int i = 0; range != null && i < Math.min(hits.length, range.count); i++) {
      if (hits[i]) {
        target.set(range.first + i);
      }
    }
    Arrays.fill(hits, false);
  }

  private static byte[] withProbes(
      String name, byte[] classFile, BiConsumer<Long, Integer> listener) {
    Instrumenter instrumenter =
        new Instrumenter(
            (classId, _, probes, code) -> {
              listener.accept(classId, probes);
              code.visitLdcInsn(name);
              code.visitLdcInsn(probes);
              code.visitMethodInsn(
                  Opcodes.INVOKESTATIC,
                  Type.getInternalName(ProbeArrays.class),
                  "register",
                  "(Ljava/lang/String;I)[Z",
                  false);
              return 2; // the stack size
            });
    try {
      return instrumenter.instrument(classFile, name);
    } catch (IOException invalid) {
      throw new UncheckedIOException(invalid);
    }
  }

  private static List<String> kernelClasses() {
    try {
      Path location =
          Path.of(Host.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(location)) {
        return kernelClasses(location);
      }
      try (FileSystem jar = FileSystems.newFileSystem(location)) {
        return kernelClasses(jar.getPath("/"));
      }
    } catch (IOException | URISyntaxException unreadable) {
      throw new IllegalStateException("the kernel's classes can't be listed", unreadable);
    }
  }

  private static List<String> kernelClasses(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve(KERNEL))) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(file -> file.endsWith(ENDING))
          .map(file -> file.substring(0, file.length() - ENDING.length()).replace('/', '.'))
          .sorted()
          .toList();
    }
  }
}
