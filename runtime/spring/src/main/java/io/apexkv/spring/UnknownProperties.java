package io.apexkv.spring;

import java.lang.System.Logger.Level;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Warns of the {@code apexkv.*} properties that Spring's binder ignores. As a post-processor, it
 * runs before a bean can fail for lack of a misspelled property.
 */
final class UnknownProperties implements BeanFactoryPostProcessor {
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("apexkv");

  /** A system property of {@code apexkv-junit}. */
  private static final ConfigurationPropertyName PAGES = PREFIX.append("pages");

  private final Environment environment;

  UnknownProperties(Environment environment) {
    this.environment = environment;
  }

  /** Does not fail, so that old applications keep starting. Omits values, which may be secrets. */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Set<String> unknown = new TreeSet<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      // Kubernetes sets variables such as APEXKV_PORT for a service of that name.
      if (source instanceof IterableConfigurationPropertySource names
          && !(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)) {
        names.stream()
            .filter(name -> PREFIX.isAncestorOf(name) && !name.equals(PAGES))
            .filter(name -> !isBound(name, PREFIX, ApexProperties.class))
            .forEach(name -> unknown.add(name.toString()));
      }
    }
    for (String name : unknown) {
      System.getLogger(UnknownProperties.class.getName())
          .log(
              Level.WARNING,
              "The property " + name + " is unknown to ApexKV; see docs/guides/spring.md");
    }
  }

  /** Whether a name belongs to the value of this type at this path. */
  private static boolean isBound(
      ConfigurationPropertyName name, ConfigurationPropertyName path, Class<?> type) {
    if (name.equals(path)) {
      return true;
    }
    if (!type.isRecord()) {
      return type == List.class
          && path.isParentOf(name)
          && name.getLastElement(ConfigurationPropertyName.Form.UNIFORM).matches("\\d+");
    }
    for (RecordComponent field : type.getRecordComponents()) {
      // Names are compared without their dashes.
      if (isBound(name, path.append(field.getName().toLowerCase(Locale.ROOT)), field.getType())) {
        return true;
      }
    }
    return false;
  }
}
