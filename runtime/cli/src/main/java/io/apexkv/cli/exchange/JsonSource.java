package io.apexkv.cli.exchange;

import io.apexkv.cli.exchange.JsonLineFields.InvalidLine;
import io.apexkv.cli.exchange.JsonSplitter.Shape;
import io.apexkv.cli.exchange.JsonSplitter.TextPiece;
import io.apexkv.cli.exchange.SkippedItem.Cause;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.zip.ZipException;

/**
 * Reads the lines of {@link ExportFormat}. The marks are optional, so that other programs can write
 * the keys. But an export that begins must end. Also reads the other {@link ImportFormat}s.
 */
final class JsonSource implements ImportSource {

  /** Titles and log messages may precede the first object. More means another format. */
  private static final int MAX_LINES_BEFORE_JSON = 20;

  /** A small gzip file can hold millions of lines, and each invalid one is reported. */
  static final int MAX_INVALID_IN_A_ROW = 10_000;

  private final JsonInput text;
  private final String defaultKeyspace;
  private final Set<String> ignored;
  private final DumpDetector detector = new DumpDetector();
  private ImportFormat inputFormat;
  private boolean hasObject;
  private int invalidInARow;
  private long omittedValues;
  private long begins;
  private long ends;
  private long keysOfEnds;
  private long keyLines;

  /**
   * @param defaultKeyspace for lines that name no keyspace
   * @param ignored the unknown fields to ignore
   */
  JsonSource(
      JsonInput text, String defaultKeyspace, Set<String> ignored, ImportFormat inputFormat) {
    this.inputFormat = inputFormat;
    this.text = text;
    this.defaultKeyspace = defaultKeyspace;
    this.ignored = ignored;
  }

  @Override
  public void read(Receiver receiver) throws IOException {
    JsonSplitter splitter = new JsonSplitter(text.reader());
    try {
      for (TextPiece piece = splitter.next(); piece != null; piece = splitter.next()) {
        if (!hasObject && (invalidInARow == MAX_LINES_BEFORE_JSON || piece.text().contains("\0"))) {
          throw notJson();
        }
        hasObject |= piece.shape() != Shape.OTHER_TEXT;
        if (read(piece, receiver)) {
          invalidInARow = 0;
          splitter.accept();
        } else if (++invalidInARow == MAX_INVALID_IN_A_ROW) {
          throw new UserMistake(
              piece.location() + ": the last " + MAX_INVALID_IN_A_ROW + " records are invalid.",
              "Correct or remove them, and import it again.");
        }
      }
    } catch (EOFException truncated) {
      throw new IOException("the gzip file is cut off at line " + splitter.line(), truncated);
    } catch (ZipException damaged) {
      throw new IOException("the gzip file is damaged, so imported keys may be wrong", damaged);
    }
    if (splitter.isEmpty()) {
      throw new UserMistake(text.name() + " is empty.", "Check the program that wrote it.");
    }
    if (!hasObject && invalidInARow > 0) {
      throw notJson();
    }
    checkEnd(splitter.lineOfOpenArray(), receiver);
    detector.warning().ifPresent(receiver::note);
    if (omittedValues > 0 && omittedValues == keyLines) {
      receiver.note("all values are empty; was the dump made with --keys-only?");
    }
  }

  private UserMistake notJson() {
    return new UserMistake(
        text.name() + " does not begin with JSON in UTF-8, like {\"key\":\"a\",\"value\":\"b\"}.",
        "Unpack an archive, and convert CSV or another encoding. Give a snapshot of etcd as an"
            + " uncompressed file, and a backup to 'apex restore'. For an RDB or AOF file, start"
            + " redis-server on it, and import from redis://.");
  }

  /** Returns whether the piece is a valid record. */
  private boolean read(TextPiece piece, Receiver receiver) throws IOException {
    String location = piece.location();
    try {
      switch (piece.shape()) {
        case OBJECT -> readObject(location, new JsonLineFields(piece.text()), receiver);
        case ETCD_ENVELOPE ->
            readEtcdEnvelope(location, new JsonLineFields(piece.text()), receiver);
        case UNCLOSED ->
            throw new InvalidLine("the object is cut off, or lacks a quote or its closing brace");
        case OTHER_TEXT ->
            throw new InvalidLine(
                "expected a JSON object, but the rest of the line is "
                    + JsonLineFields.shown(piece.text()));
        case TOO_LONG ->
            receiver.skipped(
                new SkippedItem(
                    Cause.TOO_LARGE, location, null, "it is longer than any key and value"));
      }
      return piece.shape() != Shape.TOO_LONG;
    } catch (InvalidLine invalid) {
      receiver.skipped(
          new SkippedItem(Cause.INVALID, location, null, String.valueOf(invalid.getMessage())));
      return false;
    }
  }

  private void readObject(String location, JsonLineFields fields, Receiver receiver)
      throws InvalidLine, IOException {
    String mark = fields.text(ExportFormat.MARK);
    switch (mark) {
      case null -> {
        if (fields.remaining().equals(Set.of("header"))) { // an empty range
          readEtcdEnvelope(location, fields, receiver);
        } else {
          readKey(location, fields, receiver);
        }
      }
      case "begin" -> readBegin(fields);
      case "keyspace" -> receiver.keyspace(location, settings(fields));
      case "end" -> {
        keysOfEnds += fields.number("keys", Long.MAX_VALUE);
        ends++;
      }
      default -> throw new InvalidLine("this version does not know " + JsonLineFields.shown(mark));
    }
    if (mark != null) {
      requireKnown(location, fields, receiver);
    }
  }

  private void readEtcdEnvelope(String location, JsonLineFields fields, Receiver receiver) {
    if (inputFormat == ImportFormat.AUTO && fields.hasAny("header")) {
      inputFormat = ImportFormat.ETCD;
      receiver.note(
          "decoding a response of etcd; to keep revisions and leases, import from etcd://");
    }
    if (fields.peek("more").equals("true")) {
      String problem = "etcd has more keys than this response; dump them without a limit";
      receiver.skipped(new SkippedItem(Cause.CUT_OFF, location, null, problem));
    }
  }

  private void readBegin(JsonLineFields fields) throws InvalidLine, IOException {
    long format = fields.number("format", Integer.MAX_VALUE);
    if (format > ExportFormat.VERSION) {
      throw new IOException(
          "the export has format %d, but this version of ApexKV reads only format %d"
              .formatted(format, ExportFormat.VERSION));
    }
    begins++;
  }

  private static KeyspaceSettings settings(JsonLineFields fields) throws InvalidLine {
    KeyspaceSettings settings =
        new KeyspaceSettings(
            Objects.requireNonNullElse(fields.text("name"), ""),
            (int) fields.number("copies", ClusterMap.Policy.MAX_COPIES),
            (int) fields.number("read", ClusterMap.Policy.MAX_COPIES),
            (int) fields.number("write", ClusterMap.Policy.MAX_COPIES),
            fields.bool("sloppy"),
            fields.number("graceMillis", KeyspaceSettings.MAX_GRACE_MILLIS));
    if (!settings.problem().isEmpty()) {
      throw new InvalidLine(settings.problem());
    }
    return settings;
  }

  private void readKey(String location, JsonLineFields fields, Receiver receiver)
      throws InvalidLine {
    keyLines++;
    ImportFormat format = begins > ends ? ImportFormat.APEXKV : inputFormat;
    if (format == ImportFormat.AUTO) {
      detector.inspect(location, fields);
    }
    format.translate(fields);
    byte[] key = fields.bytes("key");
    byte[] value = {};
    if (format.omitsEmptyValues() && fields.peek("valueBase64").isEmpty()) {
      fields.drop("valueBase64");
      omittedValues++;
    } else {
      value = fields.bytes("value");
    }
    Instant expiry = fields.time("expiry");
    String keyspace = Objects.requireNonNullElse(fields.text("keyspace"), defaultKeyspace);
    if (!requireKnown(location, fields, receiver)) {
      return;
    }
    if (expiry != null && !expiry.isAfter(Instant.now())) {
      receiver.skipped(
          new SkippedItem(Cause.EXPIRED, location, key, "it has expired at " + expiry));
    } else {
      receiver.key(location, new PortableEntry(keyspace, key, value, expiry));
    }
  }

  /**
   * Reports an unknown field, such as "ttl", and returns false. It must not be dropped silently.
   */
  private boolean requireKnown(String location, JsonLineFields fields, Receiver receiver) {
    for (String name : fields.remaining()) {
      if (!ignored.contains(name)) {
        String problem =
            "unknown field %s; expected key, value, expiry or keyspace, or see --ignore-fields"
                .formatted(JsonLineFields.shown(name));
        receiver.skipped(new SkippedItem(Cause.UNKNOWN_FIELD, location, null, problem));
        return false;
      }
    }
    return true;
  }

  private void checkEnd(long lineOfOpenArray, Receiver receiver) {
    if (begins > ends) {
      String problem =
          "the export has no end line, so keys may be missing; export or copy it again";
      receiver.skipped(new SkippedItem(Cause.CUT_OFF, "", null, problem));
    } else if (lineOfOpenArray > 0) {
      String problem = "the array does not end, so keys may be missing";
      receiver.skipped(new SkippedItem(Cause.CUT_OFF, "line " + lineOfOpenArray, null, problem));
    } else if (ends > 0 && keysOfEnds != keyLines) {
      receiver.note(
          "the export was changed: it had %s, and now has %d"
              .formatted(Amounts.count(keysOfEnds, "key"), keyLines));
    }
  }

  @Override
  public long done() {
    return text.raw().getCount();
  }

  @Override
  public long all() {
    return text.bytes();
  }

  @Override
  public void close() throws IOException {
    text.reader().close();
  }
}
