import java.io.File;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The Java API of a build: the public types of its packages, and all that their members name. */
final class PublicTypes {

  private static final Pattern IN_API =
      Pattern.compile("io/apexkv/(client|embedded|junit|sim/guest|spring)/[\\w/$]+\\.class");

  private final List<File> jars;
  private final ClassLoader loader;
  private final Set<Class<?>> all = new LinkedHashSet<>();

  PublicTypes(List<File> jars) throws IOException {
    this.jars = jars;
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = jars.get(i).toURI().toURL();
    }
    loader = new URLClassLoader(urls, ClassLoader.getSystemClassLoader());
  }

  Set<Class<?>> all() throws IOException, ClassNotFoundException {
    if (all.isEmpty()) {
      for (File jar : jars) {
        try (ZipFile zip = new ZipFile(jar)) {
          for (String name :
              zip.stream().map(ZipEntry::getName).filter(IN_API.asMatchPredicate()).toList()) {
            visit(loader.loadClass(name.replaceFirst("\\.class$", "").replace('/', '.')));
          }
        }
      }
    }
    return all;
  }

  private void visit(Type... types) {
    for (Type type : types) {
      switch (type) {
        case Class<?> array when array.isArray() -> visit(array.componentType());
        case Class<?> plain -> visitClass(plain);
        case GenericArrayType array -> visit(array.getGenericComponentType());
        case ParameterizedType generic -> {
          visit(generic.getRawType());
          visit(generic.getActualTypeArguments());
        }
        case WildcardType wildcard -> {
          visit(wildcard.getUpperBounds());
          visit(wildcard.getLowerBounds());
        }
        case null, default -> {}
      }
    }
  }

  private void visitClass(Class<?> type) {
    if (!type.getName().startsWith("io.apexkv.") || !isVisible(type) || !all.add(type)) {
      return;
    }
    visit(type.getGenericSuperclass());
    visit(type.getGenericInterfaces());
    if (type.isSealed()) {
      visit(type.getPermittedSubclasses());
    }
    for (Field field : type.getFields()) {
      visit(field.getGenericType());
    }
    Arrays.stream(type.getConstructors()).forEach(this::visitSignature);
    for (Method method : type.getMethods()) {
      visit(method.getGenericReturnType());
      visitSignature(method);
    }
  }

  private void visitSignature(Executable member) {
    visit(member.getGenericParameterTypes());
    visit(member.getGenericExceptionTypes());
  }

  static boolean isVisible(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isVisible(type.getEnclosingClass()));
  }

  /** What this build's type has gained on an older one, and what a switch or pattern would miss. */
  List<String> grown(Class<?> old) throws IOException, ClassNotFoundException {
    Class<?> type;
    try {
      type = loader.loadClass(old.getName());
    } catch (ClassNotFoundException gone) {
      return List.of("CLASS_REMOVED");
    }
    List<String> grown = new ArrayList<>();
    if ((old.isEnum() || old.isSealed()) && reachesPrograms(type)) {
      cases(type).stream()
          .filter(name -> !cases(old).contains(name))
          .forEach(name -> grown.add("NEW_CASE " + name));
    }
    if (old.isSealed() != type.isSealed()
        && !Modifier.isFinal(old.getModifiers())
        && !old.isEnum()) {
      grown.add("SEALING_CHANGED");
    }
    if (old.isRecord() && !components(old).equals(components(type))) {
      grown.add("RECORD_COMPONENTS_CHANGED");
    }
    return grown;
  }

  /**
   * Whether a program may get values of a type. One from outside the API's packages that programs
   * only pass in, such as the kind of a fault, may gain cases.
   */
  private boolean reachesPrograms(Class<?> type) throws IOException, ClassNotFoundException {
    String name = type.getName();
    if (IN_API.matcher(name.replace('.', '/') + ".class").matches()) {
      return true;
    }
    for (Class<?> other : all()) {
      if (other != type && handsOut(other, name)) {
        return true;
      }
    }
    return false;
  }

  /** As a field, as a result, to a callback, or to a method that a program implements. */
  private static boolean handsOut(Class<?> owner, String name) {
    for (Method method : owner.getMethods()) {
      boolean isImplemented = owner.isInterface() || Modifier.isAbstract(method.getModifiers());
      for (Type parameter : method.getGenericParameterTypes()) {
        if (parameter.getTypeName().contains(name)
            && (isImplemented || !(parameter instanceof Class<?>))) {
          return true;
        }
      }
      if (method.getGenericReturnType().getTypeName().contains(name)) {
        return true;
      }
    }
    return Arrays.stream(owner.getFields()).anyMatch(one -> one.toGenericString().contains(name));
  }

  private static List<String> cases(Class<?> type) {
    if (type.isEnum()) {
      return Arrays.stream(type.getFields())
          .filter(Field::isEnumConstant)
          .map(Field::getName)
          .toList();
    }
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).map(Class::getSimpleName).toList()
        : List.of();
  }

  private static List<String> components(Class<?> type) {
    return type.isRecord()
        ? Arrays.stream(type.getRecordComponents()).map(RecordComponent::toString).toList()
        : List.of("no record");
  }
}
