package io.apexkv.sim.mutants;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Installation;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * All mutants: the files that the build packaged from {@code sim/mutants}, and those that a user
 * has added to that folder of the installation.
 */
public final class Mutants {

  /** Seeds within which a mutant has to be found, by the median of several ranges of them. */
  public static final int SEED_BUDGET = 200;

  private static final String FOLDER = "sim/mutants";
  private static final MutantCatalog CATALOG = load();

  /** The mutants of all valid files, in the order of their numbers. */
  public static final List<Mutant> ALL = CATALOG.valid();

  private Mutants() {}

  /**
   * The mutant with a name or number.
   *
   * @throws UserMistake if its file is invalid
   */
  public static Optional<Mutant> find(String nameOrNumber) {
    return CATALOG.find(nameOrNumber);
  }

  /** Throws a {@link UserMistake} that lists the files which {@link #ALL} omits, if any. */
  public static void requireAllValid() {
    CATALOG.requireAllValid();
  }

  /** Throws a {@link UserMistake} that names the mutant's file, unless its edits compile. */
  public static void requireCompiles(Mutant mutant) {
    CATALOG.requireCompiles(mutant);
  }

  /** The folder to which users add their files. */
  public static Path installedFolder() {
    return Installation.current().root().resolve(FOLDER);
  }

  private static MutantCatalog load() {
    try {
      Path classes =
          Path.of(Mutants.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(classes)) {
        return load(classes.resolve(FOLDER));
      }
      try (FileSystem jar = FileSystems.newFileSystem(classes)) {
        return load(jar.getPath(FOLDER));
      }
    } catch (IOException | URISyntaxException unreadable) {
      throw new IllegalStateException("the mutants can't be listed", unreadable);
    }
  }

  private static MutantCatalog load(Path packaged) throws IOException {
    return new MutantCatalog(List.of(packaged, installedFolder()), Sources.packaged());
  }
}
