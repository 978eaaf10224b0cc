package io.apexkv.sim.mutants.random;

import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.pitest.mutationtest.engine.Location;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * Recognizes mutations that correspond to no edit of the source: those in generated methods of
 * enums and records, and those that replace a returned constant with itself. PIT has such filters
 * in its test runner, but not in its engine.
 */
final class JunkFilter {
  private static final Set<String> ENUM_METHODS = Set.of("values", "valueOf");
  private static final Set<String> RECORD_METHODS = Set.of("equals", "hashCode", "toString");

  /** For each mutator of return values, the opcodes that push the value that it returns. */
  private static final Map<String, Set<Integer>> RETURNED_CONSTANTS =
      Map.of(
          "BooleanTrueReturnValsMutator", Set.of(Opcodes.ICONST_1),
          "BooleanFalseReturnValsMutator", Set.of(Opcodes.ICONST_0),
          "PrimitiveReturnsMutator", Set.of(Opcodes.ICONST_0, Opcodes.LCONST_0),
          "NullReturnValsMutator", Set.of(Opcodes.ACONST_NULL));

  private final ClassNode type = new ClassNode();

  JunkFilter(byte[] classFile) {
    new ClassReader(classFile).accept(type, ClassReader.EXPAND_FRAMES); // as PIT counts them
  }

  boolean isJunk(MutationDetails mutation) {
    Location location = mutation.getId().getLocation();
    MethodNode method =
        type.methods.stream()
            .filter(each -> each.name.equals(location.getMethodName()))
            .filter(each -> each.desc.equals(location.getMethodDesc()))
            .findFirst()
            .orElseThrow();
    AbstractInsnNode previous =
        method.instructions.get(mutation.getInstructionIndex()).getPrevious();
    String mutator = mutation.getMutator().substring(mutation.getMutator().lastIndexOf('.') + 1);
    return isGenerated(method)
        || RETURNED_CONSTANTS.getOrDefault(mutator, Set.of()).contains(previous.getOpcode())
        || (mutator.equals("EmptyObjectReturnValsMutator") && pushesEmptyValue(previous));
  }

  private boolean isGenerated(MethodNode method) {
    if ((type.access & Opcodes.ACC_ENUM) != 0) {
      return ENUM_METHODS.contains(method.name);
    }
    if (type.recordComponents == null) {
      return false;
    }
    boolean isAccessor =
        method.desc.startsWith("()")
            && type.recordComponents.stream().anyMatch(each -> each.name.equals(method.name));
    return isAccessor
        || (RECORD_METHODS.contains(method.name) && (method.access & Opcodes.ACC_FINAL) != 0);
  }

  private static boolean pushesEmptyValue(AbstractInsnNode instruction) {
    return switch (instruction) {
      case LdcInsnNode constant -> constant.cst.equals("");
      case MethodInsnNode call ->
          call.owner.startsWith("java/util/")
              && call.desc.startsWith("()")
              && (call.name.equals("of") || call.name.equals("empty"));
      default -> false;
    };
  }
}
