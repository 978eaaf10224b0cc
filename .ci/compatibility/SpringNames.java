import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;

/**
 * The Spring starter's properties, with their types and defaults, and the names of its beans.
 * Applications depend on them, although the classes that declare them are not public.
 */
final class SpringNames {

  private SpringNames() {}

  /** The names that a build's public types declare. */
  static Set<String> of(Set<Class<?>> types) {
    Set<String> names = new TreeSet<>();
    for (Class<?> type : types) {
      var enabled = type.getAnnotation(EnableConfigurationProperties.class);
      if (enabled != null) {
        addBeans(type, names);
        for (Class<?> properties : enabled.value()) {
          String prefix = properties.getAnnotation(ConfigurationProperties.class).value();
          addProperties(prefix, properties, names);
        }
      }
    }
    return names;
  }

  private static void addBeans(Class<?> configuration, Set<String> names) {
    for (Class<?> member : configuration.getNestMembers()) {
      for (Method method : member.getDeclaredMethods()) {
        if (method.isAnnotationPresent(Bean.class)
            && PublicTypes.isVisible(method.getReturnType())) {
          names.add("bean " + method.getName());
        }
      }
    }
  }

  private static void addProperties(String prefix, Class<?> type, Set<String> names) {
    for (Parameter property :
        BindConstructorProvider.DEFAULT.getBindConstructor(type, true).getParameters()) {
      String name = prefix + "." + DataObjectPropertyName.toDashedForm(property.getName());
      if (property.getType().isRecord()) {
        addProperties(name, property.getType(), names);
      } else {
        DefaultValue preset = property.getAnnotation(DefaultValue.class);
        String value = preset == null ? "" : " = " + String.join(",", preset.value());
        names.add(
            "property " + name + ": " + property.getParameterizedType().getTypeName() + value);
      }
    }
  }
}
