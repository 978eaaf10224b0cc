package io.apexkv.sim.mutants;

import static java.util.stream.Collectors.joining;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The mutants of some folders, one in each file {@code NUMBER-NAME.mutant}. An invalid file is an
 * error only for a caller that asks for its mutant, or for all mutants.
 */
final class MutantCatalog {

  private static final String EXTENSION = ".mutant";
  private static final int MAX_FILE_CHARS = 1 << 20;

  /** A file, and the parts of its name. The number has no leading zeros. */
  private record Entry(Path path, String number, String name) {
    static Entry of(Path path) {
      String file = path.getFileName().toString();
      String stem = file.substring(0, file.length() - EXTENSION.length());
      return new Entry(
          path, stem.replaceFirst("0*(\\d*).*", "$1"), stem.replaceFirst("^\\d+-", ""));
    }

    boolean matches(String nameOrNumber) {
      return name.equals(nameOrNumber) || number.equals(nameOrNumber.replaceFirst("^0+", ""));
    }
  }

  private final Sources sources;
  private final List<Entry> entries;
  private final Map<Entry, Mutant> mutants = new LinkedHashMap<>();
  private final Map<Entry, UserMistake> errors = new LinkedHashMap<>();

  /** Reads the folders that exist. A file hides one with the same name in an earlier folder. */
  MutantCatalog(List<Path> folders, Sources sources) throws IOException {
    this.sources = sources;
    Map<String, Path> files = new TreeMap<>();
    for (Path folder : folders.stream().filter(Files::isDirectory).toList()) {
      try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder)) {
        paths.forEach(path -> files.put(path.getFileName().toString(), path));
      }
    }
    // Editors give their backup and lock files a leading dot, or another extension.
    files.keySet().removeIf(file -> file.startsWith(".") || !file.endsWith(EXTENSION));
    entries = files.values().stream().map(Entry::of).toList();
    for (Entry entry : entries) {
      try {
        mutants.put(entry, read(entry));
      } catch (UserMistake invalid) {
        errors.put(entry, invalid);
      }
    }
  }

  private Mutant read(Entry entry) {
    Path path = entry.path();
    if (!entry.number().matches("\\d{1,9}") || !entry.name().matches("[a-z][a-z0-9-]*")) {
      throw new UserMistake(
          path + ": expected a positive number and a lower-case name as the file's name.",
          "Rename it like 900-my-bug" + EXTENSION + ".");
    }
    for (Entry other : entries) {
      boolean sameName = other.name().equals(entry.name());
      if ((sameName || other.number().equals(entry.number())) && !other.equals(entry)) {
        String part = sameName ? "name" : "number";
        throw new UserMistake(
            path + " has the same " + part + " as " + other.path() + ".",
            "Give the new file an unused " + part + ".");
      }
    }
    try {
      return new MutantParser(path.toString(), TextInput.read(path, MAX_FILE_CHARS), sources)
          .parse(Integer.parseInt(entry.number()), entry.name());
    } catch (IOException unreadable) {
      throw new UserMistake(path + " can't be read:", FileProblem.of(unreadable) + ".");
    }
  }

  /** The mutants of the valid files, by number. */
  List<Mutant> valid() {
    return mutants.values().stream().sorted(Comparator.comparingInt(Mutant::number)).toList();
  }

  void requireAllValid() {
    if (!errors.isEmpty()) {
      throw new UserMistake(
          "found invalid mutant files.",
          errors.values().stream().map(error -> "\n" + error.paragraph()).collect(joining()));
    }
  }

  Optional<Mutant> find(String nameOrNumber) {
    Optional<Entry> entry = entry(nameOrNumber);
    Optional<UserMistake> error = entry.map(errors::get);
    if (error.isPresent()) {
      throw error.get();
    }
    return entry.map(mutants::get);
  }

  void requireCompiles(Mutant mutant) {
    MutantCompiler compiler = new MutantCompiler(sources);
    try {
      compiler.compile(mutant.ground(), false);
      compiler.compile(mutant.allEdits());
    } catch (IllegalStateException invalid) {
      throw new UserMistake(
          entry(mutant.name()).orElseThrow().path() + ": " + invalid.getMessage(),
          "Correct the file's '+' lines.");
    }
  }

  private Optional<Entry> entry(String nameOrNumber) {
    return entries.stream().filter(entry -> entry.matches(nameOrNumber)).findFirst();
  }
}
