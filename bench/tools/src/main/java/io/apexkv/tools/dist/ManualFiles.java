package io.apexkv.tools.dist;

import io.apexkv.console.shell.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects a release's documentation: {@code docs}, {@code deploy}, and the pages they link to. */
record ManualFiles(Path repository) {

  private static final Pattern PAGE_LINK = Pattern.compile("]\\(([^():#]+\\.(md|scenario))[#)]");

  /** The paths, relative to the repository. */
  Set<String> names() throws IOException {
    Queue<String> pending = new ArrayDeque<>(filesIn("docs"));
    pending.addAll(filesIn("deploy"));
    Set<String> names = new TreeSet<>();
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (names.add(name) && name.endsWith(".md")) {
        PAGE_LINK
            .matcher(Files.readString(repository.resolve(name)))
            .results()
            .map(link -> Path.of(name).resolveSibling(link.group(1)).normalize().toString())
            .forEach(pending::add);
      }
    }
    return names;
  }

  /** Only tracked files where git knows them: operators may keep secrets in {@code deploy}. */
  private List<String> filesIn(String folder) throws IOException {
    Optional<String> tracked = new Installation(repository).git("ls-files", "-z", folder);
    if (tracked.isPresent()) {
      return List.of(tracked.get().split("\0"));
    }
    try (Stream<Path> files = Files.walk(repository.resolve(folder))) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> repository.relativize(file).toString())
          .toList();
    }
  }
}
