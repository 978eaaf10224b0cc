package io.apexkv.tools.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The Python client's wheel (PEP 427). It has the same files as the one that pip builds with {@code
 * clients/python/backend}; {@code .ci/packages} compares them.
 *
 * @param modules by their names in the wheel
 */
record Wheel(Path client, PackageManifest project, SortedMap<String, byte[]> modules) {

  /** The fixed timestamp of all entries. Zip files have no time zone. */
  private static final LocalDateTime TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  private static final String WHEEL =
      "Wheel-Version: 1.0\nGenerator: apexkv\nRoot-Is-Purelib: true\nTag: py3-none-any\n";

  void writeTo(OutputStream stream) throws IOException {
    String info = project.nameAndVersion() + ".dist-info/";
    Map<String, byte[]> files = new LinkedHashMap<>(modules);
    files.put(info + "METADATA", metadata().getBytes(UTF_8));
    files.put(info + "WHEEL", WHEEL.getBytes(UTF_8));
    for (String licence : project.list("license-files")) {
      files.put(info + "licenses/" + licence, Files.readAllBytes(client.resolve(licence)));
    }
    files.put(info + "RECORD", (checksums(files) + info + "RECORD,,\n").getBytes(UTF_8));
    try (ZipOutputStream zip = new ZipOutputStream(stream)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(TIME);
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
  }

  private String metadata() throws IOException {
    StringBuilder text = new StringBuilder("Metadata-Version: 2.4\n");
    text.append("Name: " + project.value("name") + "\n");
    text.append("Version: " + project.value("version") + "\n");
    text.append("Summary: " + project.value("description") + "\n");
    text.append("Requires-Python: " + project.value("requires-python") + "\n");
    text.append("License-Expression: " + project.value("license") + "\n");
    project.list("license-files").forEach(file -> text.append("License-File: " + file + "\n"));
    project.list("classifiers").forEach(each -> text.append("Classifier: " + each + "\n"));
    text.append("Description-Content-Type: text/markdown\n\n");
    return text + Files.readString(client.resolve(project.value("readme")));
  }

  private static String checksums(Map<String, byte[]> files) {
    StringBuilder lines = new StringBuilder();
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    files.forEach(
        (name, content) -> {
          String digest = base64.encodeToString(ArtifactContent.sha256().digest(content));
          lines.append(name + ",sha256=" + digest + "," + content.length + "\n");
        });
    return lines.toString();
  }
}
