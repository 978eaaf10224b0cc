package io.apexkv.tools.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NoticesTest {

  @TempDir private Path folder;

  /** Makes a jar of names and their contents, in turn. */
  static Path jar(Path file, String... entries) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < entries.length; i += 2) {
        ZipEntry entry = new ZipEntry(entries[i]);
        entry.setTime(0);
        zip.putNextEntry(entry);
        zip.write(entries[i + 1].getBytes(UTF_8));
      }
    }
    return file;
  }

  @Test
  void eachLibraryIsListedWithWhatItsJarStates() throws IOException {
    String pom = "<name>A</name><license>\n<name>MIT</name>\n<url>urn:mit</url></license>";
    String notices =
        Notices.of(
            List.of(
                jar(
                    folder.resolve("b-2.jar"),
                    "META-INF/MANIFEST.MF",
                    "Bundle-License: urn:bsd\n",
                    "META-INF/LICENSE.txt",
                    "terms\r\n",
                    "META-INF/Part-LICENSE",
                    "more terms",
                    "b/License.class",
                    "code"),
                jar(
                    folder.resolve("a-1.jar"),
                    "META-INF/maven/g/a/pom.xml",
                    pom,
                    "META-INF/LICENSE",
                    "terms\n",
                    "META-INF/NOTICE",
                    "© A"),
                jar(folder.resolve("apexkv-kernel-1.jar"), "LICENSE", "our own")));
    assertEquals(
        """
        =
        a-1.jar
        Licence: MIT, urn:mit

        --- META-INF/LICENSE
        terms

        --- META-INF/NOTICE
        © A

        =
        b-2.jar
        Licence: urn:bsd

        --- META-INF/LICENSE.txt
        The same as META-INF/LICENSE of a-1.jar, above.

        --- META-INF/Part-LICENSE
        more terms
        """,
        notices.substring(notices.indexOf('=')).replaceAll("=+", "="));
  }

  @Test
  void aLibraryWhoseLicenceIsNotKnownIsRefused() throws IOException {
    List<Path> known = List.of(jar(folder.resolve("picocli-4.7.7.jar"), "A.class", ""));
    assertTrue(Notices.of(known).contains("picocli-4.7.7.jar\nLicence: Apache License"));

    List<Path> unknown = List.of(jar(folder.resolve("other-1.jar"), "A.class", ""));
    String said = assertThrows(UserMistake.class, () -> Notices.of(unknown)).paragraph();
    assertTrue(said.contains("other-1.jar states no licence"), said);
  }
}
