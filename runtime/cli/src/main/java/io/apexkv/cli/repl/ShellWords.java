package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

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
  private Set<Ambiguity> doubts = Set.of();

  ShellWords(List<String> words) {
    this.words = words;
  }

  @Override
  public @Nullable Word next() {
    return at == words.size() ? null : new Word(words.get(at++).getBytes(UTF_8), false);
  }

  @Override
  public @Nullable Word rest() {
    if (at == words.size()) {
      return null;
    }
    doubts = StoredOptions.find(words.subList(0, at), words.subList(at, words.size()));
    String rest = String.join(" ", words.subList(at, words.size()));
    at = words.size();
    return new Word(rest.getBytes(UTF_8), false);
  }

  @Override
  public Set<Ambiguity> doubts() {
    return doubts;
  }
}
