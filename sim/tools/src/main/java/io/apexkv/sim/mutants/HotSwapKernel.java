package io.apexkv.sim.mutants;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A loaded kernel and simulator into which mutants are hot-swapped one at a time. Only the edited
 * classes are redefined, so the rest keeps its JIT-compiled code. In its own class loader, a mutant
 * spends more time in the JIT compiler than in its seeds.
 */
final class HotSwapKernel {

  private static final String KERNEL = "io.apexkv.kernel";
  private static final String CHECK = KERNEL + ".base.Check";

  /** Nearly all optimized code contains assertions. A switch turns them off and keeps that code. */
  private static final List<Edit> SWITCHED_ASSERTIONS =
      List.of(
          new Edit(CHECK, "private Check() {}", "public static volatile boolean isOff;"),
          switched("throw new InvariantViolation(invariant);"),
          switched("throw new InvariantViolation(invariant + \": \" + value);"));

  private final Instrumentation instrumentation;
  private final MutantLoader loader;
  private final MutantLoader.Transformer transformer;
  private Map<String, byte[]> planted = Map.of();

  /** Initializes the kernel's classes now, so that no bug is left behind in a static field. */
  HotSwapKernel(
      Instrumentation instrumentation,
      MutantCompiler compiler,
      MutantLoader.Transformer transformer) {
    this.transformer = transformer;
    this.instrumentation = instrumentation;
    loader = new MutantLoader(compiler.compile(SWITCHED_ASSERTIONS), transformer);
    compiler.topLevelClasses(KERNEL).forEach(this::initialized);
  }

  private static Edit switched(String statement) {
    return new Edit(CHECK, statement, "if (!isOff) " + statement);
  }

  MutantLoader loader() {
    return loader;
  }

  /**
   * Redefines these classes, and reverts the classes of the previous call. The kernel must not be
   * running.
   *
   * @return false if the classes can't be redefined
   */
  boolean plant(Map<String, byte[]> classes, boolean withoutAssertions) {
    boolean fits =
        classes.entrySet().stream()
            .allMatch(each -> hasSameStaticInitializer(each.getKey(), each.getValue()));
    if (!fits || !replace(classes)) {
      return false;
    }
    try {
      initialized(CHECK).getField("isOff").setBoolean(null, withoutAssertions);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
    return true;
  }

  /** False if the JVM rejects the whole set because a class has different fields or methods. */
  private boolean replace(Map<String, byte[]> classes) {
    Set<String> names = new TreeSet<>(planted.keySet());
    names.addAll(classes.keySet());
    List<ClassDefinition> changed = new ArrayList<>();
    for (String name : names) {
      byte[] wanted = classes.get(name);
      if (!Arrays.equals(wanted, planted.get(name))) {
        byte[] bytes = wanted != null ? wanted : ClassFiles.find(name).orElseThrow();
        changed.add(new ClassDefinition(initialized(name), transformer.transform(name, bytes)));
      }
    }
    try {
      instrumentation.redefineClasses(changed.toArray(ClassDefinition[]::new));
    } catch (UnsupportedOperationException | UnmodifiableClassException otherShape) {
      return false;
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException(impossible);
    }
    planted = classes;
    return true;
  }

  private Class<?> initialized(String name) {
    try {
      return Class.forName(name, true, loader);
    } catch (ClassNotFoundException missing) {
      throw new IllegalStateException("there is no class " + name, missing);
    }
  }

  /** Redefinition does not rerun a static initializer, so the initializer must be unchanged. */
  private static boolean hasSameStaticInitializer(String name, byte[] classFile) {
    return ClassFiles.find(name)
        .filter(original -> staticInitializer(original).equals(staticInitializer(classFile)))
        .isPresent();
  }

  private static List<String> staticInitializer(byte[] classFile) {
    return ClassFile.of().parse(classFile).methods().stream()
        .filter(method -> method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME))
        .flatMap(method -> method.code().stream())
        .flatMap(CodeModel::elementStream)
        .filter(Instruction.class::isInstance)
        .map(Object::toString)
        .toList();
  }
}
