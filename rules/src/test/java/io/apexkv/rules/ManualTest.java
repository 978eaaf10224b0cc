package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual has no dead ends, and tells of the present. Each check also finds an offender. */
@Tag("check")
class ManualTest {

  /** Apart from the names of planted pages, so that this file names no missing page. */
  private static final String DOCS = "docs/";

  private static Manual manual;

  @TempDir private Path planted;

  @BeforeAll
  static void read() throws IOException {
    manual = new Manual(Path.of(".."));
  }

  @Test
  void everyLinkResolves() {
    assertNone(manual.brokenLinks());
  }

  @Test
  void everyPageThatASourceNamesExists() throws IOException {
    assertNone(manual.missingPages());
  }

  @Test
  void everyPageIsInTheTableOfContents() {
    assertNone(manual.unlistedPages());
  }

  @Test
  void noPageHasADateOrACommit() {
    assertNone(manual.diaryEntries());
  }

  @Test
  void theReadmeIsShort() {
    assertNone(manual.longReadme());
  }

  @Test
  void brokenLinksAreFound() throws IOException {
    plant(DOCS + "b.md", "# The `--x`, and more\n## Twice\n## Twice\n```\n# Comment\n```\n");
    plant(
        DOCS + "a.md",
        """
        # Here
        [good](b.md#the---x-and-more) [good](b.md#twice-1) [good](#here) [good](../docs)
        [elsewhere](https://example.org/c.md) `[code](c.md)`

            [code](c.md)

        - [file](c.md) ![picture](c.png) [heading](b.md#twice-2)
            [own heading](#there) [no heading](b.md#comment) [outside](../..)
        """);
    assertEquals(
        Stream.of("c.md", "c.png", "b.md#twice-2", "#there", "b.md#comment", "../..")
            .map(link -> DOCS + "a.md: " + link)
            .toList(),
        new Manual(planted).brokenLinks());
  }

  @Test
  void missingPagesAreFound() throws IOException {
    plant(DOCS + "a.md", "");
    plant(".ci/run", "# See " + DOCS + "a.md and " + DOCS + "guides/b.md.");
    plant("target/Old.java", "// " + DOCS + "c.md");
    assertEquals(List.of(".ci/run: " + DOCS + "guides/b.md"), new Manual(planted).missingPages());
  }

  @Test
  void unlistedPagesAreFound() throws IOException {
    plant(DOCS + "README.md", "[a](guides/a.md#start), and guides/b.md without a link");
    plant(DOCS + "guides/a.md", "[b](b.md)");
    plant(DOCS + "guides/b.md", "");
    assertEquals(List.of(DOCS + "guides/b.md"), new Manual(planted).unlistedPages());
  }

  @Test
  void datesAndCommitsAreFound() throws IOException {
    plant(DOCS + "guides/upgrading.md", "The release `0123abc` of 2020-01-02");
    plant(
        "a.md",
        """
        On 2020-01-02, in May 2020, with `0123abc`; but 1048576 bytes were defaced.

            0000002a at commit 1234567
        """);
    assertEquals(
        List.of("a.md: 2020-01-02", "a.md: May 2020", "a.md: commit 1234567", "a.md: 0123abc"),
        new Manual(planted).diaryEntries());
  }

  @Test
  void aLongReadmeIsFound() throws IOException {
    plant("README.md", "word\n".repeat(Manual.MAX_README_WORDS));
    assertNone(new Manual(planted).longReadme());
    plant("README.md", "word ".repeat(Manual.MAX_README_WORDS + 1));
    assertEquals(List.of("README.md: 901 words"), new Manual(planted).longReadme());
  }

  private void plant(String name, String text) throws IOException {
    Path file = planted.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private static void assertNone(List<String> findings) {
    assertTrue(findings.isEmpty(), () -> "\n" + String.join("\n", findings) + "\n");
  }
}
