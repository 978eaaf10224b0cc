package io.apexkv.sim.mutants.random;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.sim.mutants.ClassFiles;
import io.apexkv.sim.mutants.Sources;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.pitest.classinfo.ClassName;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;

/** All mutations that PIT's default mutators find in a set of classes. */
public final class Mutations {
  private static final int ID_DIGITS = 12;

  /** A regular expression for ids. */
  static final String ID = "[0-9a-f]{" + ID_DIGITS + "}";

  private final GregorMutater engine =
      new GregorMutater(ClassFiles::find, method -> true, Mutator.newDefaults());
  private final List<Mutation> all = new ArrayList<>();

  /**
   * @param classNames binary names; nested classes must be listed too
   */
  public Mutations(Collection<String> classNames) {
    classNames.forEach(this::addAll);
  }

  private void addAll(String className) {
    List<MutationDetails> found = engine.findMutations(ClassName.fromString(className));
    if (found.isEmpty()) {
      return;
    }
    JunkFilter filter = new JunkFilter(ClassFiles.find(className).orElseThrow());
    List<String> lines =
        Sources.packaged().of(className.replaceFirst("\\$.*", "")).lines().toList();
    Map<String, Integer> occurrences = new HashMap<>();
    for (MutationDetails details : found) {
      if (!filter.isJunk(details)) {
        int line = details.getLineNumber();
        String source = lines.get(line - 1).strip();
        String method = details.getMethod().replaceFirst("\\$\\d+$", ""); // lambdas are numbered
        String key = String.join(" ", className, method, source, details.getMutator());
        String id = hash(key + occurrences.merge(key, 1, Integer::sum)).substring(0, ID_DIGITS);
        int onLine = occurrences.merge(line + details.getDescription(), 1, Integer::sum);
        all.add(new Mutation(id, source, onLine, details));
      }
    }
  }

  public int size() {
    return all.size();
  }

  /**
   * A uniform sample without replacement: the mutations with the lowest hashes of seed and id. So a
   * larger sample extends a smaller one, and a small edit of the kernel changes few members.
   */
  public List<Mutation> sample(int count, long seed) {
    TreeMap<String, Mutation> ranked = new TreeMap<>();
    all.forEach(mutation -> ranked.put(hash(seed + " " + mutation.id()), mutation));
    return ranked.values().stream().limit(count).toList();
  }

  public Optional<Mutation> find(String id) {
    return all.stream().filter(mutation -> mutation.id().equals(id)).findFirst();
  }

  /** The mutated class file, by class name. */
  Map<String, byte[]> apply(Mutation mutation) {
    // With the original constant pool, the static initializer stays recognizably unchanged.
    ClassReader original = new ClassReader(ClassFiles.find(mutation.className()).orElseThrow());
    ClassWriter writer = new ClassWriter(original, 0);
    new ClassReader(engine.getMutation(mutation.details().getId()).getBytes()).accept(writer, 0);
    return Map.of(mutation.className(), writer.toByteArray());
  }

  static String hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().replace("-", "");
  }
}
