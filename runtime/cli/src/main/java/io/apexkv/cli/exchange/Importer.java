package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.cli.exchange.SkippedItem.Cause;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Runs one import: validates and writes each key, and creates missing keyspaces. */
final class Importer implements ImportSource.Receiver {

  private final ImportSource source;
  private final ClusterConnection cluster;
  private final ImportReport report;
  private final KeyProgress progress;
  private final ImportPipeline writes;
  private final Map<String, KeyspaceSettings> keyspaces;

  Importer(
      ImportSource source,
      ClusterConnection cluster,
      Duration timeout,
      ImportReport report,
      KeyProgress progress)
      throws IOException {
    this.source = source;
    this.cluster = cluster;
    this.report = report;
    this.progress = progress;
    writes = new ImportPipeline(cluster.client()::submit, timeout, this::showProgress);
    keyspaces = ClusterConnection.keyspaces(cluster.map());
  }

  /** Whether the keyspace exists. */
  boolean has(String keyspace) {
    return keyspace.equals(KeyspaceSettings.DEFAULT_NAME) || keyspaces.containsKey(keyspace);
  }

  /**
   * Reads the source, and waits for all writes.
   *
   * @throws UserMistake if it stops before the end
   */
  void run() {
    try {
      source.read(this);
    } catch (IOException unreadable) {
      writes.finish();
      throw new UserMistake(
          ExitCodes.FAILED,
          "the import has stopped: " + unreadable.getMessage() + ".",
          "When that is fixed, run the same import again.");
    }
    writes.finish();
  }

  long imported() {
    return writes.written();
  }

  @Override
  public void key(String location, PortableEntry key) {
    SkippedItem problem = problem(location, key);
    if (problem == null) {
      writes.add(location, key);
    } else {
      skipped(problem);
    }
  }

  private @Nullable SkippedItem problem(String location, PortableEntry key) {
    boolean isQuorum = !key.keyspace().equals(KeyspaceSettings.DEFAULT_NAME);
    int maxKeyBytes = isQuorum ? KeyspaceFrames.MAX_KEY_BYTES : Limits.MAX_KEY_BYTES;
    byte[] name = key.key();
    if (name.length == 0) {
      return new SkippedItem(Cause.INVALID, location, name, "a key needs at least 1 byte");
    }
    if (name.length > maxKeyBytes) {
      return SkippedItem.tooLarge(location, name, "key", name.length, maxKeyBytes);
    }
    if (key.value().length > ClientRequest.MAX_VALUE_BYTES) {
      return SkippedItem.tooLarge(
          location, name, "value", key.value().length, ClientRequest.MAX_VALUE_BYTES);
    }
    if (!has(key.keyspace())) {
      String keyspace = ValueText.excerpt(key.keyspace().getBytes(UTF_8));
      String problem = "there is no keyspace " + keyspace + "; see 'apex keyspace create'";
      return new SkippedItem(Cause.KEYSPACE, location, name, problem);
    }
    Instant expiry = key.expiry();
    if (expiry != null && isQuorum) {
      return new SkippedItem(
          Cause.KEYSPACE, location, name, "it has an expiry, but a quorum keyspace has none");
    }
    if (expiry != null
        && expiry.isAfter(Instant.now().plusMillis(ClauseKind.MOST_TIME_TO_LIVE_MILLIS))) {
      return new SkippedItem(
          Cause.TOO_LARGE, location, name, "its expiry is more than 100 years away");
    }
    return null;
  }

  @Override
  public void keyspace(String location, KeyspaceSettings settings) {
    KeyspaceSettings present = keyspaces.get(settings.name());
    if (present == null) {
      create(location, settings);
    } else if (!present.equals(settings)) {
      note("keyspace " + settings.name() + " exists with other settings, and keeps them");
    }
  }

  /** Aborts the import if creation is rejected: one error is clearer than an error per key. */
  private void create(String location, KeyspaceSettings settings) {
    try {
      cluster.create(settings);
    } catch (UserMistake refused) {
      writes.finish();
      throw new UserMistake(
          ExitCodes.FAILED,
          "the import has stopped at %s, because it can't create the keyspace %s: %s"
              .formatted(
                  location,
                  settings.name(),
                  refused.paragraph().replace(" " + UserMistake.UNCHANGED, "")),
          "To choose other settings, run 'apex keyspace create', and then the same import again.");
    }
    keyspaces.put(settings.name(), settings);
    note("created keyspace " + settings.name() + ": " + KeyspaceState.describe(settings));
  }

  @Override
  public void skipped(SkippedItem what) {
    report.skipped(what);
    showProgress();
  }

  @Override
  public void note(String sentence) {
    report.note(sentence);
  }

  private void showProgress() {
    progress.show(writes.written(), source.done(), source.all());
  }
}
