package io.apexkv.console.command;

import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Paths in which a leading {@code ~} is the home directory: shells keep it in {@code --dir=~/a}.
 */
public final class PathConverter implements ITypeConverter<Path> {

  @Override
  public Path convert(String text) {
    if (text.equals("-")) { // see PathOrDashConverter
      throw new TypeConversionException(
          "it takes a path, and not - for standard input or output. For a file named -, write ./-");
    }
    try {
      return of(text);
    } catch (UserMistake mistake) {
      throw new TypeConversionException(mistake.paragraph());
    }
  }

  /**
   * The path of a text.
   *
   * @throws UserMistake if the literal path exists too, because it may hold the user's data
   */
  public static Path of(String text) {
    if (!text.equals("~") && !text.startsWith("~/")) {
      return requireDecoded(Path.of(text));
    }
    if (FileProblem.mayExist(Path.of(text))) {
      throw new UserMistake(
          "'" + text + "' means your home directory, but './" + text + "' exists.",
          "Write './" + text + "' to use that, or write the home directory's full path.");
    }
    String home = System.getenv().getOrDefault("HOME", "");
    return requireDecoded(
        Path.of((home.isEmpty() ? System.getProperty("user.home") : home) + text.substring(1)));
  }

  /**
   * Returns the path.
   *
   * @throws UserMistake if Java could not decode its absolute name, and would use another file
   */
  public static Path requireDecoded(Path path) {
    if (path.toAbsolutePath().toString().indexOf(TextInput.REPLACEMENT) >= 0) {
      throw new UserMistake(
          "the path '" + path.toAbsolutePath() + "' is not UTF-8.",
          "Rename it, or give the absolute path of a symbolic link to it.");
    }
    return path;
  }
}
