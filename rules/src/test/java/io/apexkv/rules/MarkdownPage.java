package io.apexkv.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The links, headings and words of one Markdown file, as GitHub shows it. */
final class MarkdownPage {

  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)[^)]*\\)");
  private static final Pattern INLINE_CODE = Pattern.compile("`[^`\n]*`");
  private static final Pattern HEADING = Pattern.compile("#{1,6} .*");
  private static final Pattern LIST_ITEM = Pattern.compile(" *([-*]|\\d+\\.) .*");
  private static final Pattern NOT_IN_ANCHOR = Pattern.compile("[^\\p{L}\\p{N} _-]");

  private static final Pattern DATE_OR_NAMED_COMMIT =
      Pattern.compile(
          "\\b(20\\d\\d-\\d\\d-\\d\\d|commit [0-9a-f]{7,40}\\b|(January|February|March|April|May"
              + "|June|July|August|September|October|November|December) (\\d\\d?, )?20\\d\\d)");

  /** Only in prose, because code blocks show bytes and ids in the same form. */
  private static final Pattern BARE_COMMIT =
      Pattern.compile(
          "(?<![\\w/-]|commit )(?=\\d*[a-f])(?=[a-f]*\\d)([0-9a-f]{7,12}|[0-9a-f]{40})(?![\\w-])");

  private final String text;
  private final String prose;
  private final Set<String> anchors = new HashSet<>();

  MarkdownPage(String text) {
    this.text = text;
    List<String> lines = withoutCodeBlocks(text);
    prose = String.join("\n", lines);
    lines.stream().filter(line -> HEADING.matcher(line).matches()).forEach(this::addAnchor);
  }

  private static List<String> withoutCodeBlocks(String text) {
    List<String> lines = new ArrayList<>();
    boolean fenced = false;
    boolean inParagraph = false;
    for (String line : text.lines().toList()) {
      if (line.stripLeading().startsWith("```")) {
        fenced = !fenced;
        inParagraph = false;
      } else if (!fenced
          && (inParagraph || !line.startsWith("    ") || LIST_ITEM.matcher(line).matches())) {
        lines.add(line);
        inParagraph = !line.isBlank();
      }
    }
    return lines;
  }

  /** A repeated heading gets a number. */
  private void addAnchor(String heading) {
    String title = LINK.matcher(heading.substring(heading.indexOf(' '))).replaceAll("").strip();
    String first =
        NOT_IN_ANCHOR.matcher(title.toLowerCase(Locale.ROOT)).replaceAll("").replace(' ', '-');
    String anchor = first;
    for (int number = 1; !anchors.add(anchor); number++) {
      anchor = first + "-" + number;
    }
  }

  Set<String> anchors() {
    return anchors;
  }

  /** The targets of links and pictures. */
  List<String> links() {
    String withoutCode = INLINE_CODE.matcher(prose).replaceAll("");
    return LINK.matcher(withoutCode).results().map(link -> link.group(1)).toList();
  }

  List<String> datesAndCommits() {
    List<String> found = new ArrayList<>();
    DATE_OR_NAMED_COMMIT.matcher(text).results().map(MatchResult::group).forEach(found::add);
    BARE_COMMIT.matcher(prose).results().map(MatchResult::group).forEach(found::add);
    return found;
  }

  /** As {@code wc -w} counts them. */
  int words() {
    return new StringTokenizer(text).countTokens();
  }
}
