package io.apexkv.tools.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * The licences and notices of the libraries in a release, as their jars state them: in the POM, in
 * the manifest, and in files with names such as LICENSE and NOTICE.
 */
final class Notices {

  static final String FILE = "THIRD-PARTY-NOTICES.txt";

  private static final String HEAD =
      """
      ApexKV is under the MIT licence: see LICENSE. Its releases hold the libraries
      below, unchanged, in the folder lib. The licences of the Java runtime, if there
      is one, are in runtime/legal. The sources of each library are on Maven Central.
      """;

  private static final String APACHE_2 =
      "Apache License, Version 2.0, https://www.apache.org/licenses/LICENSE-2.0.txt";

  /** Libraries whose jars state no licence, by their first word, with the one in their POM. */
  private static final Map<String, String> NOT_IN_THE_JAR =
      Map.of(
          "grpc",
          APACHE_2,
          "jetcd",
          APACHE_2,
          "perfmark",
          APACHE_2,
          "picocli",
          APACHE_2,
          "pitest",
          APACHE_2,
          "xchart",
          APACHE_2);

  private static final Pattern TEXT_FILE =
      Pattern.compile("(?i)(.*[/-])?(licen[cs]e|notice|copying)(\\.txt|\\.md)?");
  private static final Pattern POM_LICENCE = Pattern.compile("(?s)<license>.*?</license>");
  private static final Pattern NAME_OR_URL = Pattern.compile("<(?:name|url)>([^<]*)<");

  private final StringBuilder text = new StringBuilder(HEAD);

  /** Where each licence text was first printed, to avoid duplicates. */
  private final Map<String, String> printed = new HashMap<>();

  private Notices() {}

  /**
   * The file for these jars; ApexKV's own are left out.
   *
   * @throws UserMistake if the licence of one is not known
   */
  static String of(List<Path> jars) throws IOException {
    Notices notices = new Notices();
    for (Path file : jars.stream().sorted().toList()) {
      String name = file.getFileName().toString();
      if (!name.startsWith("apexkv-")) {
        try (JarFile jar = new JarFile(file.toFile())) {
          notices.add(name, jar);
        }
      }
    }
    return notices.text.toString();
  }

  private void add(String name, JarFile jar) throws IOException {
    List<String> licences = licences(name, jar);
    List<JarEntry> texts = entries(jar, TEXT_FILE);
    if (licences.isEmpty() && texts.isEmpty()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          name + " states no licence, so it can't be listed in " + FILE + ".",
          "Look its licence up, and add it to NOT_IN_THE_JAR in Notices.java.");
    }
    text.append("\n" + "=".repeat(80) + "\n" + name + "\n");
    licences.forEach(licence -> text.append("Licence: " + licence + "\n"));
    for (JarEntry entry : texts) {
      String content = read(jar, entry).replace("\r\n", "\n").stripTrailing();
      String first = printed.putIfAbsent(content.strip(), entry.getName() + " of " + name);
      text.append("\n--- " + entry.getName() + "\n");
      text.append(first == null ? content + "\n" : "The same as " + first + ", above.\n");
    }
  }

  /** The licences in the jar's POM, which names them; else those in its manifest. */
  private static List<String> licences(String name, JarFile jar) throws IOException {
    List<String> licences = new ArrayList<>();
    for (JarEntry pom : entries(jar, Pattern.compile("META-INF/maven/.*/pom\\.xml"))) {
      for (var licence : POM_LICENCE.matcher(read(jar, pom)).results().toList()) {
        var parts = NAME_OR_URL.matcher(licence.group()).results();
        licences.add(String.join(", ", parts.map(part -> part.group(1).strip()).toList()));
      }
    }
    if (!licences.isEmpty()) {
      return licences;
    }
    Manifest manifest = jar.getManifest();
    String stated =
        manifest == null ? null : manifest.getMainAttributes().getValue("Bundle-License");
    String known = stated != null ? stated : NOT_IN_THE_JAR.get(name.replaceFirst("-.*", ""));
    return known == null ? List.of() : List.of(known);
  }

  private static List<JarEntry> entries(JarFile jar, Pattern name) {
    return jar.stream()
        .filter(entry -> name.matcher(entry.getName()).matches())
        .sorted(Comparator.comparing(JarEntry::getName))
        .toList();
  }

  private static String read(JarFile jar, JarEntry entry) throws IOException {
    try (InputStream stream = jar.getInputStream(entry)) {
      return new String(stream.readAllBytes(), UTF_8);
    }
  }
}
