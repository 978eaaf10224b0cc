package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All packages share one version, and package managers see it as newer than every release. */
@Tag("check")
class VersionTest {

  private static final String MAVEN = "apexkv[a-z-]*</artifactId>\\s*<version>";

  /** Maven itself checks the modules of the default build. */
  @ParameterizedTest
  @CsvSource({
    "bench/rivals/pom.xml, " + MAVEN,
    "bench/ycsb/pom.xml, " + MAVEN,
    "runtime/spring/pom.xml, " + MAVEN,
    "bench/zookeeper/pom.xml, " + MAVEN,
    "sim/spark/pom.xml, " + MAVEN,
    "docs/examples/job/pom.xml, " + MAVEN,
    "docs/guides/embedded.md, " + MAVEN,
    "docs/guides/spring.md, " + MAVEN,
    "docs/guides/client-java.md, (?:apexkv-client-|" + MAVEN + ")",
    "docs/examples/counter/pom.xml, " + MAVEN,
    "docs/guides/testing.md, " + MAVEN,
    "clients/js/package.json, \"version\": \"",
    "clients/js/README.md, apexkv-",
    "clients/python/pyproject.toml, ^version = \"",
    "clients/python/README.md, apexkv-",
    "clients/rust/Cargo.toml, ^version = \"",
    "clients/rust/Cargo.lock, ^version = \"",
    "clients/rust/README.md, apexkv-",
    "jepsen/project.clj, io.apexkv/\\S+ \""
  })
  void everyPackageHasTheProjectsVersion(String file, String prefix) throws IOException {
    assertEquals(versions("pom.xml", MAVEN), versions(file, prefix), file);
  }

  @Test
  void theVersionIsHigherThanThatOfEveryRelease() throws IOException {
    Version current = versions("pom.xml", MAVEN).getFirst();
    for (Version released : versions(".ci/compatibility/releases.txt", "^\\w+ \\d+ ")) {
      assertTrue(current.compareTo(released) > 0, "raise the version above " + released);
    }
  }

  /** The distinct versions that follow a regular expression in a file. */
  private static List<Version> versions(String file, String prefix) throws IOException {
    List<Version> found =
        Pattern.compile(prefix + "(\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?)", Pattern.MULTILINE)
            .matcher(Files.readString(Path.of("..", file)))
            .results()
            .map(match -> Version.parse(match.group(1)))
            .distinct()
            .toList();
    assertTrue(!found.isEmpty(), file + " names no version");
    return found;
  }
}
