package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** What {@code import} makes of a file, without a cluster. */
class JsonSourceTest {

  private static final String A = "{\"key\":\"a}\",\"value\":\"é\\\"😀\"}";
  private static final String B = "{\"key\":\"b\",\"value\":\"\\\\\"}";
  private static final List<String> BOTH = List.of("a}=é\"😀", "b=\\");

  /** Format 1, as users have stored it. Never change these lines. */
  private static final List<String> EXPORT =
      """
      {"apexkv":"begin","format":1}
      {"keyBase64":"/wA=","value":"v","expiry":"2099-01-31T12:00:00.001Z","keyspace":"default"}
      {"apexkv":"keyspace","name":"carts","copies":3,"read":3,"write":1,"sloppy":true,\
      "graceMillis":5000}
      {"key":"k","valueBase64":"gA==","expiry":null,"keyspace":"carts"}
      {"apexkv":"end","keys":2}
      """
          .lines()
          .toList();

  private static final class Received implements ImportSource.Receiver {
    final List<PortableEntry> keys = new ArrayList<>();
    final List<KeyspaceSettings> keyspaces = new ArrayList<>();
    final List<String> said = new ArrayList<>();

    @Override
    public void key(String place, PortableEntry key) {
      keys.add(key);
    }

    @Override
    public void keyspace(String place, KeyspaceSettings settings) {
      keyspaces.add(settings);
    }

    @Override
    public void skipped(SkippedItem what) {
      said.add(what.cause() + " " + what.location() + ": " + what.problem());
    }

    @Override
    public void note(String sentence) {
      said.add(sentence);
    }

    List<String> texts() {
      return keys.stream()
          .map(key -> new String(key.key(), UTF_8) + "=" + new String(key.value(), UTF_8))
          .toList();
    }

    void assertSaidOnly(String beginning, String part) {
      assertEquals(1, said.size(), said::toString);
      assertTrue(said.getFirst().startsWith(beginning), said::toString);
      assertTrue(said.getFirst().contains(part), said::toString);
    }
  }

  @Test
  void formatOneIsReadAndWrittenAsItWas() throws IOException {
    Received read = read(String.join("\n", EXPORT));
    assertEquals(List.of(), read.said);
    assertArrayEquals(new byte[] {-1, 0}, read.keys.getFirst().key());
    assertEquals(Instant.ofEpochMilli(4_073_544_000_001L), read.keys.getFirst().expiry());
    assertEquals(List.of(new KeyspaceSettings("carts", 3, 3, 1, true, 5000)), read.keyspaces);
    assertEquals(
        EXPORT,
        List.of(
            ExportFormat.begin(),
            ExportFormat.key(read.keys.get(0)),
            ExportFormat.keyspace(read.keyspaces.getFirst()),
            ExportFormat.key(read.keys.get(1)),
            ExportFormat.end(2)));
  }

  @Property(tries = 300)
  void anyBytesAndAnyTextComeBack(@ForAll byte[] key, @ForAll String text) throws IOException {
    byte[] value = (text + "\u001b\u009b\u2028").getBytes(UTF_8);
    String line = ExportFormat.key(new PortableEntry("default", key, value, null));
    assertTrue(line.matches("[^\\p{Cc}\\p{Zl}\\p{Zp}]*"), line);
    PortableEntry back = read(line).keys.getFirst();
    assertArrayEquals(key, back.key());
    assertArrayEquals(value, back.value());
  }

  @Test
  void everyWayToSaveAFileGivesTheSameKeys() throws IOException {
    String pretty = (A + "," + B).replace("{\"", "{\n  \"").replace("\"}", "\"\n}");
    for (String text :
        List.of(
            A + "\n" + B,
            A + "\r" + B + "\r",
            "\r\n \r\n" + A + "\r\n\r\n" + B + " \r\n\r\n",
            "\uFEFF" + A + "\n\uFEFF" + B,
            "[" + A + "," + B + "]",
            "[\n" + pretty + "\n]\n",
            pretty.replace("},", "}\n"))) {
      for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
        String mark = charset.equals("UTF-8") ? "" : "\uFEFF";
        byte[] bytes = (mark + text).getBytes(Charset.forName(charset));
        for (Received read : List.of(read(bytes), read(gzip(bytes)))) {
          assertEquals(List.of(), read.said, charset + text);
          assertEquals(BOTH, read.texts(), charset + text);
        }
      }
    }
  }

  @Test
  void anInvalidLineIsNamedWithItsNumberAndCostsNoOther() throws IOException {
    Map<String, String> problems =
        Map.ofEntries(
            Map.entry("{'key':'x','value':'cut", "cut off"),
            Map.entry("{'key':'x','value':", "cut off"),
            Map.entry("{'key':'x' 'value':'y'}", "not valid JSON"),
            Map.entry("['x','y']", "expected a JSON object"),
            Map.entry("# \u001b[2J", "\\x1b[2J"),
            Map.entry("{'key':'x','Value':'y'}", "\"value\" is missing or null; it has 'Value'"),
            Map.entry("{'key':'x','value':null}", "missing or null"),
            Map.entry("{'key':'x','value':{'a':1}}", "object or array"),
            Map.entry("{'key':'x','value':'y','value':'z'}", "twice"),
            Map.entry("{'key':'x','value':'y','valueBase64':'eQ=='}", "both"),
            Map.entry("{'key':'x','valueBase64':'e!Q'}", "not Base64"),
            Map.entry("{'key':'x','value':'\\ud83d'}", "surrogate"),
            Map.entry("{'key':'x','value':'y','expiry':60}", "expected a time"),
            Map.entry("{'key':'x','value':'y','expiry':'2099-01-01T00:00:00'}", "its zone"),
            Map.entry("{'key':'x','value':'y','expiry':'2001-01-01T00:00:00Z'}", "has expired"),
            Map.entry("{'key':'x','value':'y','ttl':60}", "unknown field 'ttl'"),
            Map.entry("{'apexkv':'keyspace','name':'c'}", "\"copies\" must be"),
            Map.entry("{'key':'" + "x".repeat(JsonSplitter.MAX_CHARS) + "'}", "longer than"));
    for (Map.Entry<String, String> problem : problems.entrySet()) {
      Received read = read(A + "\r\n\r\n" + problem.getKey().replace('\'', '"') + "\r\n" + B);
      assertEquals(BOTH, read.texts());
      read.assertSaidOnly("", " line 3: ");
      read.assertSaidOnly("", problem.getValue());
    }
  }

  @Test
  void anotherEncodingIsNamedAndNotMisread() throws IOException {
    Received read = read((B + "\n{\"key\":\"é\",\"value\":\"\"}").getBytes(ISO_8859_1));
    assertEquals(1, read.keys.size());
    read.assertSaidOnly("INVALID line 2", "UTF-8");
  }

  @Test
  void numbersAreTakenAsWrittenAndChosenFieldsAreIgnored() throws IOException {
    assertEquals(List.of("7=1.50"), read("{\"key\":7,\"value\":1.50,\"version\":[{}]}").texts());
  }

  @Test
  void anExpiryMayHaveAnyOffset() throws IOException {
    for (String time : List.of("2099-01-01T02:00:00+02:00", "2098-12-31 23:00:00-0100")) {
      Received read = read("{\"key\":1,\"value\":1,\"expiry\":\"" + time + "\"}");
      assertEquals(Instant.parse("2099-01-01T00:00:00Z"), read.keys.getFirst().expiry());
    }
  }

  @Test
  void anExportThatIsCutAnywhereIsNoticed() throws IOException {
    String whole = String.join("\n", EXPORT);
    for (int length = 1; length < whole.length(); length++) {
      String cut = whole.substring(0, length);
      assertTrue(String.join("", read(cut).said).matches(".*(CUT_OFF|cut off).*"), cut);
    }
    read("[" + A + ",\n" + B).assertSaidOnly("CUT_OFF line 1", "array");
    byte[] packed = gzip((B + "\n").repeat(1000).getBytes(UTF_8));
    assertThrows(IOException.class, () -> read(Arrays.copyOf(packed, packed.length - 4)));
  }

  @Test
  void aBrokenLaterMemberOfAGzipFileIsNotTakenForItsEnd() throws IOException {
    byte[] second = gzip((B + "\n").getBytes(UTF_8));
    byte[] damaged = second.clone();
    damaged[0] = 0;
    for (byte[] rest : List.of(Arrays.copyOf(second, 6), damaged)) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      file.writeBytes(gzip((A + "\n").repeat(10_000).getBytes(UTF_8)));
      file.writeBytes(rest);
      IOException refused = assertThrows(IOException.class, () -> read(file.toByteArray()));
      assertTrue(refused.toString().contains("the gzip file is"), refused::toString);
    }
  }

  @Test
  void anEditedExportGetsANoteAndALaterFormatIsRefused() throws IOException {
    String whole = String.join("\n", EXPORT);
    read(whole.replace(EXPORT.get(1), "")).assertSaidOnly("the export was changed", "now has 1");
    assertThrows(IOException.class, () -> read(whole.replace("\"format\":1", "\"format\":2")));
  }

  @Test
  void otherKindsOfFilesAreNamed() {
    Map.of(
            "", "is empty",
            "APXK\0\0\0\1{", "apex restore",
            "REDIS0010\372{", "redis-server",
            "*2\r\n$6\r\nSELECT", "redis-server",
            "PK\003\004\024\0{", "Unpack",
            "\037\213\010", "gzip file that is cut off",
            "key,value\na,b\n", "convert CSV",
            "{\0\"\0k\0", "another encoding")
        .forEach(
            (head, cause) -> {
              UserMistake refused =
                  assertThrows(UserMistake.class, () -> read(head.getBytes(ISO_8859_1)));
              assertTrue(refused.paragraph().contains(cause), refused::paragraph);
            });
  }

  @Test
  void anEndlessGzipFileIsRefused() throws IOException {
    Map<String, String> causes =
        Map.of(
            " ", "no valid record in",
            "[", "no valid record in",
            "{\"key\":\"", "no valid record in",
            "x\n", "records are invalid",
            "{}", "records are invalid");
    for (Map.Entry<String, String> cause : causes.entrySet()) {
      byte[] member = gzip(cause.getKey().repeat(1 << 20).getBytes(UTF_8));
      ByteArrayOutputStream bomb = new ByteArrayOutputStream();
      bomb.writeBytes(gzip(A.getBytes(UTF_8)));
      for (int i = 0; i < 1000; i++) {
        bomb.writeBytes(member);
      }
      String said = assertThrows(UserMistake.class, () -> read(bomb.toByteArray())).paragraph();
      assertTrue(said.contains(cause.getValue()), said);
    }
  }

  @Test
  void theLimitsCountOnlySinceTheLastValidRecord() throws IOException {
    String gap = "x\n".repeat(JsonSource.MAX_INVALID_IN_A_ROW - 1);
    String part = B + gap + " ".repeat(JsonSplitter.MAX_GAP_CHARS / 2);
    assertEquals(2, read(part + part).keys.size());
  }

  @Test
  void deepNestingCostsOnlyItsRecord() throws IOException {
    Received read = read(A + "\n{\"version\":" + "[".repeat(100_000) + "}\n" + B);
    assertEquals(BOTH, read.texts());
    read.assertSaidOnly("INVALID line 2", "nesting depth");
  }

  @Test
  void aResponseOfEtcdIsDecodedWhateverItsSize() throws IOException {
    String large = "{'key':'Yg==','mod_revision':'2','value':'" + "eHh4".repeat(250_000) + "'},";
    Received read =
        dump(
            "{'header':{'revision':'4'},'kvs':["
                + large.repeat(8)
                + "{'key':'YQ==','version':1}],'count':'9'}",
            ImportFormat.AUTO);
    assertEquals(9, read.keys.size());
    assertEquals("b=" + "x".repeat(750_000), read.texts().getFirst());
    assertEquals("a=", read.texts().getLast());
    read.assertSaidOnly("decoding", "etcd://");
  }

  @Test
  void whatADumpOfEtcdLacksOrLosesIsReported() throws IOException {
    String head = "{'header':{},'kvs':[{'key':'YQ==','value':'Yg=='}";
    dump(head + "],'more':true}", ImportFormat.ETCD).assertSaidOnly("CUT_OFF", "more keys");
    dump(head, ImportFormat.ETCD).assertSaidOnly("CUT_OFF", "does not end");
    dump(head + ",{'key':'Yw==','lease':7}]}", ImportFormat.ETCD)
        .assertSaidOnly("UNKNOWN", "lease");
  }

  @Test
  void aSnapshotOfEtcdIsNamed() {
    byte[] metaPage = new byte[4096];
    metaPage[8] = 4;
    assertTrue(
        assertThrows(UserMistake.class, () -> read(metaPage)).paragraph().contains("uncompressed"));
  }

  @Test
  void dumpsOfConsulAreDecoded() throws IOException {
    Received read =
        dump(
            "[{'key':'a','flags':0,'value':'Yg=='},{'Key':'d/','Flags':0,'LockIndex':0,'Value':null}]",
            ImportFormat.CONSUL);
    assertEquals(List.of("a=b", "d/="), read.texts());
    assertEquals(List.of(), read.said);
  }

  @Test
  void anEncodedRecordStopsTheImportAndNamesItsFormat() {
    Map.of(
            "{'key':'YQ==','mod_revision':2,'value':'Yg=='}", "--format etcd",
            "{'key':'a','flags':0,'value':'Yg=='}", "--format consul",
            "{'Key':'a','Flags':0,'Value':'Yg=='}", "--format consul",
            "{'key':'a','ttl':-1,'value':'AAFiCgABAgMEBQYHCA=='}", "DUMP",
            "{'key':'a','base64':true,'value':'Yg=='}", "valueBase64")
        .forEach(
            (record, advice) -> {
              UserMistake refused =
                  assertThrows(UserMistake.class, () -> dump(record, ImportFormat.AUTO));
              assertTrue(refused.paragraph().contains(advice), refused::paragraph);
            });
  }

  @Test
  void textThatOnlyLooksEncodedIsStoredWithAWarning() throws IOException {
    String record = "{'key':'YQ==','value':'Yg=='}";
    Received read = dump(record, ImportFormat.AUTO);
    assertEquals(List.of("YQ===Yg=="), read.texts());
    read.assertSaidOnly("every key looks like Base64", "--format apexkv");
    assertEquals(List.of(), dump(record, ImportFormat.APEXKV).said);
    assertEquals(List.of(), dump(record + A, ImportFormat.AUTO).said);
    assertEquals(List.of(), dump("{'key':'name','value':'blue'}", ImportFormat.AUTO).said);
  }

  private static Received dump(String singleQuoted, ImportFormat format) throws IOException {
    return read(singleQuoted.replace('\'', '"').getBytes(UTF_8), format);
  }

  private static Received read(String text) throws IOException {
    return read(text.getBytes(UTF_8));
  }

  private static Received read(byte[] bytes) throws IOException {
    return read(bytes, ImportFormat.AUTO);
  }

  private static Received read(byte[] bytes, ImportFormat format) throws IOException {
    Received received = new Received();
    JsonInput text = JsonInput.of(new ByteArrayInputStream(bytes), "the file", bytes.length);
    try (JsonSource source = new JsonSource(text, "default", Set.of("version"), format)) {
      source.read(received);
    }
    return received;
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }
}
