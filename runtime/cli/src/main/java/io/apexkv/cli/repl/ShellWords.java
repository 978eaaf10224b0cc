package io.apexkv.cli.repl;

import io.apexkv.console.shell.ByteText;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.Set;

/**
 * Words that a shell has cut and unquoted, taken as they are: {@code ./apex cli PUT name "$name"}
 * stores whatever the variable holds.
 */
final class ShellWords implements CommandWords {

  private final List<String> words;
  private int at;
  private Set<SyntaxWarning> doubts = Set.of();

  /**
   * @param words as {@link ByteText}
   */
  ShellWords(List<String> words) {
    this.words = words;
  }

  @Override
  public @Nullable Word next() {
    return at == words.size() ? null : new Word(ByteText.bytes(words.get(at++)), false);
  }

  @Override
  public @Nullable Word rest() {
    if (at == words.size()) {
      return null;
    }
    doubts = StoredOptions.find(words.subList(0, at), words.subList(at, words.size()));
    String rest = String.join(" ", words.subList(at, words.size()));
    at = words.size();
    return new Word(ByteText.bytes(rest), false);
  }

  @Override
  public Set<SyntaxWarning> doubts() {
    return doubts;
  }
}
