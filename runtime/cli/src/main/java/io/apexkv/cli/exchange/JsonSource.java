package io.apexkv.cli.exchange;

import io.apexkv.cli.exchange.JsonSplitter.TextPiece;
import io.apexkv.cli.exchange.LeftOut.Cause;
import io.apexkv.cli.exchange.LineFields.InvalidLine;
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

  private final SavedText text;
  private final String usualKeyspace;
  private final Set<String> ignored;
  private final DumpDetector detector = new DumpDetector();
  private ImportFormat inputFormat;
  private long omittedValues;
  private long begins;
  private long ends;
  private long keysOfEnds;
  private long keyLines;

  /**
   * @param usualKeyspace for lines that name none
   * @param ignored unknown fields that do no harm
   */
  JsonSource(SavedText text, String usualKeyspace, Set<String> ignored, ImportFormat inputFormat) {
    this.inputFormat = inputFormat;
    this.text = text;
    this.usualKeyspace = usualKeyspace;
    this.ignored = ignored;
  }

  @Override
  public void read(Receiver receiver) throws IOException {
    JsonSplitter splitter = new JsonSplitter(text.reader());
    try {
      for (TextPiece piece = splitter.next(); piece != null; piece = splitter.next()) {
        read(piece, receiver);
      }
    } catch (EOFException cut) {
      throw new IOException("the gzip file is cut off at line " + splitter.line(), cut);
    } catch (ZipException damaged) {
      throw new IOException("the gzip file is damaged, so imported keys may be wrong", damaged);
    }
    checkEnd(splitter.lineOfOpenArray(), receiver);
    detector.warning().ifPresent(receiver::note);
    if (omittedValues > 0 && omittedValues == keyLines) {
      receiver.note("all values are empty; was the dump made with --keys-only?");
    }
  }

  private void read(TextPiece piece, Receiver receiver) throws IOException {
    String place = piece.place();
    try {
      switch (piece.shape()) {
        case OBJECT -> readObject(place, new LineFields(piece.text()), receiver);
        case ETCD_ENVELOPE -> readEtcdEnvelope(place, new LineFields(piece.text()), receiver);
        case UNCLOSED ->
            throw new InvalidLine("the object is cut off, or lacks a quote or its closing brace");
        case OTHER_TEXT ->
            throw new InvalidLine(
                "expected a JSON object, but the rest of the line is "
                    + LineFields.shown(piece.text()));
        case TOO_LONG ->
            receiver.leftOut(
                new LeftOut(Cause.TOO_LARGE, place, null, "it is longer than any key and value"));
      }
    } catch (InvalidLine invalid) {
      receiver.leftOut(
          new LeftOut(Cause.INVALID, place, null, String.valueOf(invalid.getMessage())));
    }
  }

  private void readObject(String place, LineFields fields, Receiver receiver)
      throws InvalidLine, IOException {
    String mark = fields.text(ExportFormat.MARK);
    switch (mark) {
      case null -> {
        if (fields.remaining().equals(Set.of("header"))) { // an empty range
          readEtcdEnvelope(place, fields, receiver);
        } else {
          readKey(place, fields, receiver);
        }
      }
      case "begin" -> readBegin(fields);
      case "keyspace" -> receiver.keyspace(place, settings(fields));
      case "end" -> {
        keysOfEnds += fields.number("keys", Long.MAX_VALUE);
        ends++;
      }
      default -> throw new InvalidLine("this version does not know " + LineFields.shown(mark));
    }
    if (mark != null) {
      requireKnown(place, fields, receiver);
    }
  }

  private void readEtcdEnvelope(String place, LineFields fields, Receiver receiver) {
    if (inputFormat == ImportFormat.AUTO && fields.hasAny("header")) {
      inputFormat = ImportFormat.ETCD;
      receiver.note(
          "decoding a response of etcd; to keep revisions and leases, import from etcd://");
    }
    if (fields.peek("more").equals("true")) {
      String problem = "etcd has more keys than this response; dump them without a limit";
      receiver.leftOut(new LeftOut(Cause.CUT_OFF, place, null, problem));
    }
  }

  private void readBegin(LineFields fields) throws InvalidLine, IOException {
    long format = fields.number("format", Integer.MAX_VALUE);
    if (format > ExportFormat.VERSION) {
      throw new IOException(
          "the export has format %d, but this version of ApexKV reads only format %d"
              .formatted(format, ExportFormat.VERSION));
    }
    begins++;
  }

  private static KeyspaceSettings settings(LineFields fields) throws InvalidLine {
    KeyspaceSettings settings =
        new KeyspaceSettings(
            Objects.requireNonNullElse(fields.text("name"), ""),
            (int) fields.number("copies", ClusterMap.Policy.MAX_COPIES),
            (int) fields.number("read", ClusterMap.Policy.MAX_COPIES),
            (int) fields.number("write", ClusterMap.Policy.MAX_COPIES),
            fields.truth("sloppy"),
            fields.number("graceMillis", KeyspaceSettings.MAX_GRACE_MILLIS));
    if (!settings.problem().isEmpty()) {
      throw new InvalidLine(settings.problem());
    }
    return settings;
  }

  private void readKey(String place, LineFields fields, Receiver receiver) throws InvalidLine {
    keyLines++;
    ImportFormat format = begins > ends ? ImportFormat.APEXKV : inputFormat;
    if (format == ImportFormat.AUTO) {
      detector.inspect(place, fields);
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
    String keyspace = Objects.requireNonNullElse(fields.text("keyspace"), usualKeyspace);
    if (!requireKnown(place, fields, receiver)) {
      return;
    }
    if (expiry != null && !expiry.isAfter(Instant.now())) {
      receiver.leftOut(new LeftOut(Cause.EXPIRED, place, key, "it has expired at " + expiry));
    } else {
      receiver.key(place, new PlainKey(keyspace, key, value, expiry));
    }
  }

  /** A field such as "ttl" must not be dropped unseen. Returns whether there is none. */
  private boolean requireKnown(String place, LineFields fields, Receiver receiver) {
    for (String name : fields.remaining()) {
      if (!ignored.contains(name)) {
        String problem =
            "unknown field %s; expected key, value, expiry or keyspace, or see --ignore-fields"
                .formatted(LineFields.shown(name));
        receiver.leftOut(new LeftOut(Cause.UNKNOWN_FIELD, place, null, problem));
        return false;
      }
    }
    return true;
  }

  private void checkEnd(long lineOfOpenArray, Receiver receiver) {
    if (begins > ends) {
      String problem =
          "the export has no end line, so keys may be missing; export or copy it again";
      receiver.leftOut(new LeftOut(Cause.CUT_OFF, "", null, problem));
    } else if (lineOfOpenArray > 0) {
      String problem = "the array does not end, so keys may be missing";
      receiver.leftOut(new LeftOut(Cause.CUT_OFF, "line " + lineOfOpenArray, null, problem));
    } else if (ends > 0 && keysOfEnds != keyLines) {
      receiver.note(
          "the export was changed: it had %s, and now has %d"
              .formatted(Amounts.count(keysOfEnds, "key"), keyLines));
    }
  }

  @Override
  public long done() {
    return text.done();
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
