import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.JavaDocLikeClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code JavaApi EXCEPTIONS TODAY RELEASE...}: fails if a program that was written or compiled
 * against a release could break. TODAY and each RELEASE are folders of jars.
 *
 * <p>japicmp finds what breaks source and class files. It accepts a new case of an enum or sealed
 * type, and a new component of a record. These break switches and patterns, so {@link PublicTypes}
 * compares them too.
 */
public final class JavaApi {

  private final Set<String> breaks = new TreeSet<>();
  private final String release;

  private JavaApi(String release) {
    this.release = release;
  }

  public static void main(String[] args) throws Exception {
    Set<String> breaks = new TreeSet<>();
    Set<String> releases = new TreeSet<>();
    List<File> today = jars(args[1]);
    for (String folder : Arrays.asList(args).subList(2, args.length)) {
      JavaApi api = new JavaApi(Path.of(folder).getFileName().toString());
      api.compare(jars(folder), today);
      breaks.addAll(api.breaks);
      releases.add(api.release);
    }
    Set<String> exceptions = new TreeSet<>(Files.readAllLines(Path.of(args[0])));
    exceptions.removeIf(line -> !releases.contains(line.split(" ")[0]));
    List<String> faults = new ArrayList<>();
    for (String line : breaks) {
      if (exceptions.stream().noneMatch(exception -> covers(exception, line))) {
        faults.add("breaks a program: " + line);
      }
    }
    for (String exception : exceptions) {
      if (breaks.stream().noneMatch(line -> covers(exception, line))) {
        faults.add("an exception that is not needed: " + exception);
      }
    }
    faults.forEach(System.out::println);
    System.exit(faults.isEmpty() ? 0 : 1);
  }

  /** In an exception, "#*" stands for any member. */
  private static boolean covers(String exception, String line) {
    return exception.equals(line) || exception.equals(line.replaceFirst("#\\S+", "#*"));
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
    System.out.printf(
        "%s: compared %d public types, and %d Spring properties and beans%n",
        release, compared.size(), spring.size());
    spring.removeAll(SpringNames.of(now.all()));
    spring.forEach(name -> add(name, "REMOVED_OR_CHANGED"));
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
    breaks.add(release + " " + name.replaceFirst("^io\\.apexkv\\.", "") + " " + change);
  }
}
