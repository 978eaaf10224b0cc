package io.apexkv.cli;

import io.apexkv.cli.process.DirOption;
import io.apexkv.console.shell.ShellLine;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Completes the lines to paste in messages, such as {@code ./apex status}: with the path of the
 * launcher that the user called, and with the {@code --dir} that the user gave. So the code that
 * throws an error needs to know neither, and must not add {@code --dir} to these commands itself.
 */
final class Advice {

  private static final Pattern LINE =
      Pattern.compile(
          "(?<![./])\\./apex\\b(?<cluster> (?:up|cli|status|kill|restart|logs|down)\\b)?");

  private Advice() {}

  /** A message of a command, with lines that can be pasted where its user is. */
  static String completed(String message, CommandLine command) {
    String dir =
        SecurityOptionInstaller.mixin(command.getCommandSpec(), DirOption.class)
            .map(DirOption::toPaste)
            .orElse("");
    return LINE.matcher(message)
        .replaceAll(
            line -> {
              String cluster = line.group("cluster");
              String words = cluster == null ? "" : cluster + dir;
              return Matcher.quoteReplacement(ShellLine.apex() + words);
            });
  }
}
