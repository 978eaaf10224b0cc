package io.apexkv.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Markdown files below a folder, and what is wrong with them. Each finding is one line. */
final class Manual {

  static final int MAX_README_WORDS = 900;

  /** Folders that tools fill. */
  private static final Pattern GENERATED =
      Pattern.compile("\\.(?!(ci|github|mvn)$).*|target|node_modules|venv|__pycache__");

  private static final long MAX_SOURCE_BYTES = 1 << 20;

  private static final Pattern PAGE_NAME = Pattern.compile("docs/[\\w/-]+\\.md");
  private static final Pattern OTHER_SITE = Pattern.compile("[a-z]+:.*");

  private final Path root;
  private final Map<Path, MarkdownPage> pages = new TreeMap<>();
  private final List<Path> sources = new ArrayList<>();

  Manual(Path root) throws IOException {
    this.root = root.toAbsolutePath().normalize();
    collect(this.root);
  }

  private void collect(Path folder) throws IOException {
    try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
      for (Path child : children) {
        String name = child.getFileName().toString();
        if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          if (!GENERATED.matcher(name).matches()) {
            collect(child);
          }
        } else if (Files.isRegularFile(child) && Files.size(child) <= MAX_SOURCE_BYTES) {
          sources.add(child);
          if (name.endsWith(".md")) {
            pages.put(child, new MarkdownPage(Files.readString(child)));
          }
        }
      }
    }
  }

  /** Relative links to a file or a heading that does not exist. */
  List<String> brokenLinks() {
    List<String> found = new ArrayList<>();
    pages.forEach(
        (file, page) -> {
          for (String link : page.links()) {
            if (!OTHER_SITE.matcher(link).matches() && !resolves(file, link)) {
              found.add(root.relativize(file) + ": " + link);
            }
          }
        });
    return found;
  }

  private boolean resolves(Path from, String link) {
    Path file = target(from, link);
    MarkdownPage page = pages.get(file);
    int anchor = link.indexOf('#');
    if (page == null || anchor < 0) {
      return file.startsWith(root) && Files.exists(file);
    }
    return page.anchors().contains(link.substring(anchor + 1));
  }

  private static Path target(Path from, String link) {
    String path = link.replaceFirst("#.*", "");
    return path.isEmpty() ? from : from.resolveSibling(path).normalize();
  }

  /** Pages that a comment, a message or a script names, and that do not exist. */
  List<String> missingPages() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : sources) {
      String text = Files.readString(file, ISO_8859_1);
      Matcher name = PAGE_NAME.matcher(text);
      for (int at = text.indexOf("docs/"); at >= 0; at = text.indexOf("docs/", at + 1)) {
        if (name.region(at, text.length()).lookingAt()
            && !pages.containsKey(root.resolve(name.group()))) {
          found.add(root.relativize(file) + ": " + name.group());
        }
      }
    }
    return found.stream().sorted().toList();
  }

  /** Pages in {@code docs} to which its table of contents has no link. */
  List<String> unlistedPages() {
    Path docs = root.resolve("docs");
    Path contents = docs.resolve("README.md");
    Set<Path> listed = new HashSet<>(Set.of(contents));
    for (String link : pages.getOrDefault(contents, new MarkdownPage("")).links()) {
      listed.add(target(contents, link));
    }
    return pages.keySet().stream()
        .filter(file -> file.startsWith(docs) && !listed.contains(file))
        .map(file -> root.relativize(file).toString())
        .toList();
  }

  /** Dates and commits. Only the page about upgrading and the data of tests may name releases. */
  List<String> diaryEntries() {
    List<String> found = new ArrayList<>();
    pages.forEach(
        (file, page) -> {
          Path name = root.relativize(file);
          if (!name.endsWith("upgrading.md") && !name.toString().contains("/src/test/")) {
            page.datesAndCommits().forEach(each -> found.add(name + ": " + each));
          }
        });
    return found;
  }

  /** The README, if it is too long. */
  List<String> longReadme() {
    int words = pages.getOrDefault(root.resolve("README.md"), new MarkdownPage("")).words();
    return words > MAX_README_WORDS ? List.of("README.md: " + words + " words") : List.of();
  }
}
