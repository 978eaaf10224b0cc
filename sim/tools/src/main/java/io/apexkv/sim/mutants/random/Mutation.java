package io.apexkv.sim.mutants.random;

import org.pitest.mutationtest.engine.MutationDetails;

/**
 * A change of one bytecode instruction of the kernel.
 *
 * @param id a hash of the class, method, source text and change; edits of other lines do not change
 *     it
 * @param source the text of the mutated line
 * @param occurrence distinguishes equal changes on one line, from 1, in the order of evaluation
 */
public record Mutation(String id, String source, int occurrence, MutationDetails details) {
  /** The binary name of the mutated class. */
  public String className() {
    return details.getClassName().asJavaName();
  }

  /** The package without the project's prefix, such as {@code kernel.raft}. */
  public String packageName() {
    return className().substring("io.apexkv.".length(), className().lastIndexOf('.'));
  }

  /** The source file, such as {@code kernel/raft/Groups.java}. */
  public String file() {
    return packageName().replace('.', '/') + "/" + details.getFilename();
  }

  public int line() {
    return details.getLineNumber();
  }

  /** PIT's description of the change, without package names. */
  public String change() {
    String change = details.getDescription().replaceAll("(\\w+/)+", "");
    return occurrence == 1 ? change : change + " (occurrence " + occurrence + ")";
  }
}
