import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.JavaDocLikeClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code JavaApi RELEASE TODAY}: prints each change that could break a program that was written or
 * compiled against the release. RELEASE and TODAY are folders of jars.
 *
 * <p>japicmp finds what breaks source and class files. It accepts a new case of an enum or sealed
 * type, and a new component of a record. These break switches and patterns, so {@link PublicTypes}
 * compares them too.
 */
public final class JavaApi {

  private final Set<String> breaks = new TreeSet<>();

  private JavaApi() {}

  public static void main(String[] args) throws Exception {
    JavaApi api = new JavaApi();
    api.compare(jars(args[0]), jars(args[1]));
    api.breaks.forEach(System.out::println);
  }

  private static List<File> jars(String folder) throws IOException {
    File[] jars = new File(folder).listFiles();
    if (jars == null || jars.length == 0) {
      throw new IOException(folder + " has no jars");
    }
    return List.of(jars);
  }

  private void compare(List<File> old, List<File> today) throws Exception {
    PublicTypes before = new PublicTypes(old);
    PublicTypes now = new PublicTypes(today);
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(withLibraries(old));
    options.setNewClassPath(withLibraries(today));
    for (Class<?> type : before.all()) {
      options.getFilters().getIncludes().add(new JavaDocLikeClassFilter(type.getName()));
      now.grown(type).forEach(growth -> add(type.getName(), growth));
    }
    Set<String> names = before.all().stream().map(Class::getName).collect(Collectors.toSet());
    List<JApiClass> compared =
        new JarArchiveComparator(options)
            .compare(archives(old), archives(today)).stream()
                .filter(type -> names.contains(type.getFullyQualifiedName()))
                .toList();
    if (names.isEmpty() || compared.size() != names.size()) {
      throw new IllegalStateException("compared " + compared.size() + " of " + names.size());
    }
    compared.forEach(this::collect);
    Set<String> spring = SpringNames.of(before.all());
    System.err.printf(
        "compared %d public types, and %d Spring properties and beans%n",
        compared.size(), spring.size());
    spring.removeAll(SpringNames.of(now.all()));
    breaks.addAll(spring);
  }

  private static List<String> withLibraries(List<File> jars) {
    String[] libraries = System.getProperty("java.class.path").split(File.pathSeparator);
    return Stream.concat(jars.stream().map(File::getPath), Arrays.stream(libraries)).toList();
  }

  private static List<JApiCmpArchive> archives(List<File> jars) {
    return jars.stream().map(jar -> new JApiCmpArchive(jar, "1")).toList();
  }

  private void collect(JApiClass type) {
    String name = type.getFullyQualifiedName();
    collect(name, type);
    if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
      return; // one difference, not one for each member
    }
    collect(name, type.getSuperclass());
    type.getInterfaces().forEach(one -> collect(name, one));
    type.getFields().forEach(field -> collect(name + "#" + field.getName(), field));
    type.getConstructors().forEach(one -> collect(name + "#new" + parameters(one), one));
    type.getMethods().forEach(one -> collect(name + "#" + one.getName() + parameters(one), one));
  }

  private static String parameters(JApiBehavior behavior) {
    return behavior.getParameters().stream()
        .map(JApiParameter::getType)
        .map(type -> type.substring(type.lastIndexOf('.') + 1))
        .collect(Collectors.joining(",", "(", ")"));
  }

  private void collect(String name, JApiCompatibility element) {
    if (element instanceof JApiHasAccessModifier member
        && member.getAccessModifier().getOldModifier().filter(JavaApi::isHidden).isPresent()) {
      return;
    }
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> add(name, change.getType().name()));
  }

  private static boolean isHidden(AccessModifier access) {
    return access.getLevel() < AccessModifier.PROTECTED.getLevel();
  }

  private void add(String name, String change) {
    breaks.add("java " + name.replaceFirst("^io\\.apexkv\\.", "") + " " + change);
  }
}
