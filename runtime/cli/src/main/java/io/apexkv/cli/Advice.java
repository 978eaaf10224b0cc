package io.apexkv.cli;

import io.apexkv.cli.process.DirOption;
import io.apexkv.console.shell.ShellLine;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Completes the lines to paste in messages, such as {@code ./apex status}: with the path of the
 * launcher that the user called, and with the {@code --dir} that the user gave.
 */
final class Advice {

  private static final Pattern LINE =
      Pattern.compile(
          "(?<![./])\\./apex\\b(?<cluster> (?:up|cli|status|kill|restart|logs|down)\\b)?");

  private Advice() {}

  /** A message of a command, with lines that can be pasted where its user is. */
  static String completed(String message, CommandLine command) {
    String dir = message.contains(" --dir ") ? "" : dirOption(command);
    return LINE.matcher(message)
        .replaceAll(
            line -> {
              String cluster = line.group("cluster");
              String words = cluster == null ? "" : cluster + dir;
              return Matcher.quoteReplacement(ShellLine.apex() + words);
            });
  }

  /**
   * What names the cluster that a command was about; nothing if it was the default one, or none.
   */
  private static String dirOption(CommandLine command) {
    for (Object mixin : command.getMixins().values()) {
      if (mixin instanceof DirOption dir) {
        return dir.toPaste();
      }
    }
    return "";
  }
}
