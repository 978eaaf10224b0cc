package io.apexkv.tools.dist;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A minimal parser for the strings and string lists in {@code pyproject.toml}, {@code package.json}
 * or {@code Cargo.toml}. A value must be on its key's line, in double quotes, without escapes.
 */
record PackageManifest(Path file, String text) {

  private static final String QUOTED = "\"([^\"\\\\\n]*)\"";

  static PackageManifest json(Path file) throws IOException {
    return new PackageManifest(file, Files.readString(file));
  }

  /** One table of a TOML file. */
  static PackageManifest table(Path file, String name) throws IOException {
    Matcher table =
        Pattern.compile("(?ms)^\\[" + name + "]$(.*?)(^\\[|\\z)").matcher(Files.readString(file));
    return new PackageManifest(file, table.find() ? table.group(1) : "");
  }

  /** As in the names of packages: {@code apexkv-1.2.3}. */
  String nameAndVersion() {
    return value("name") + "-" + value("version");
  }

  String value(String key) {
    return find(key, QUOTED).group(1);
  }

  List<String> list(String key) {
    String list = find(key, "\\[((?: *" + QUOTED + ",?)*) *]").group(1);
    return Pattern.compile(QUOTED).matcher(list).results().map(each -> each.group(1)).toList();
  }

  private Matcher find(String key, String value) {
    Matcher line = Pattern.compile("(?m)^ *\"?" + key + "\"? *[=:] *" + value).matcher(text);
    if (!line.find()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          file + " has no '" + key + "' that can be read.",
          "Write its value on one line, in double quotes and without escapes.");
    }
    return line;
  }
}
