package io.apexkv.sim.mutants.random;

import java.util.HashSet;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Makes every loop call {@link LoopCounter}. Java cannot stop a thread, and a new process would
 * lose the JIT-compiled code, so an infinite loop has to be left by an exception.
 */
final class LoopInstrumenter {
  private static final String COUNTER = Type.getInternalName(LoopCounter.class);

  private LoopInstrumenter() {}

  static byte[] instrument(byte[] classFile) {
    ClassNode type = new ClassNode();
    new ClassReader(classFile).accept(type, 0);
    for (MethodNode method : type.methods) {
      Set<LabelNode> earlier = new HashSet<>();
      for (AbstractInsnNode instruction : method.instructions.toArray()) {
        if (instruction instanceof LabelNode label) {
          earlier.add(label);
        } else if (instruction instanceof JumpInsnNode jump && earlier.contains(jump.label)) {
          method.instructions.insertBefore(
              jump, new MethodInsnNode(Opcodes.INVOKESTATIC, COUNTER, "count", "()V"));
        }
      }
    }
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    return writer.toByteArray();
  }
}
