package io.apexkv.rules;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The Java files below a folder. */
final class SourceFiles {

  /** Folders that tools fill: hidden ones, and builds. */
  private static final Pattern GENERATED = Pattern.compile("\\..*|target|node_modules|venv");

  /** Names that mean the same wherever they are. */
  private static final Set<String> CONVENTIONAL = Set.of("Main.java", "package-info.java");

  private final List<Path> files = new ArrayList<>();

  SourceFiles(Path root) throws IOException {
    collect(root);
  }

  private void collect(Path folder) throws IOException {
    try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
      for (Path child : children) {
        if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          if (!GENERATED.matcher(name(child)).matches()) {
            collect(child);
          }
        } else if (name(child).endsWith(".java")) {
          files.add(child);
        }
      }
    }
  }

  /** Top-level Java types, without tests, that share their name. */
  List<Path> withSameName() {
    Map<String, List<Path>> byName =
        files.stream()
            .filter(file -> file.toString().contains("/src/main/java/"))
            .filter(file -> !CONVENTIONAL.contains(name(file)))
            .collect(Collectors.groupingBy(SourceFiles::name));
    return byName.values().stream()
        .filter(same -> same.size() > 1)
        .flatMap(List::stream)
        .sorted()
        .toList();
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
