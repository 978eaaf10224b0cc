package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.backup.ChangeStreamReader;
import io.apexkv.kernel.backup.ChangeStreamReader.Capture;
import io.apexkv.kernel.backup.client.BackupNetwork.Connection;
import io.apexkv.kernel.backup.client.BackupNetwork.Response;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/** Drains one node's change stream on a connection of its own, while the snapshots are copied. */
final class ChangeFetcher {
  private static final long POLL_NANOS = 5_000_000;

  final String address;
  private final BackupNetwork network;
  private final Connection node;
  private final ChangeStreamReader reader = new ChangeStreamReader();

  /** After a piece of this size, the next one is fetched at once. */
  private final int largePieceBytes;

  private boolean isStarted;
  private @Nullable String endReason;

  ChangeFetcher(BackupNetwork network, String address, int largePieceBytes) {
    this.network = network;
    this.address = address;
    this.largePieceBytes = largePieceBytes;
    node = network.connect(address);
  }

  /** Why the stream has ended; null while it runs. */
  @Nullable
  String endReason() {
    return endReason;
  }

  /** Sends CAPTURE_CHANGES. {@code granted} must {@link #begin} with the answer's version. */
  void request(long[] fields, Consumer<ByteBuffer> granted, Consumer<String> failed) {
    Consumer<Response> then =
        response -> {
          if (response.code() < 0) {
            end(response.problemAt(address));
          }
          if (endReason == null && response.code() == ClientAnswer.INDEX) {
            granted.accept(response.payload());
          } else {
            failed.accept(Objects.requireNonNullElse(endReason, response.message()));
          }
        };
    node.ask(ClientCommand.CAPTURE_CHANGES, then, fields);
  }

  Capture begin(int group, long version, ChangeStreamReader.Listener listener) {
    if (!isStarted) {
      isStarted = true;
      fetch();
    }
    return reader.begin(group, version, listener);
  }

  private void fetch() {
    if (endReason == null) {
      node.ask(ClientCommand.FETCH_CHANGES, this::receive);
    }
  }

  private void receive(Response response) {
    if (response.code() == ClientAnswer.NOT_FOUND) {
      end("keys change faster than this command fetches them");
    } else if (response.code() != ClientAnswer.PIECE) {
      end(response.message());
    } else if (endReason == null) {
      network.after(response.payload().limit() < largePieceBytes ? POLL_NANOS : 0, this::fetch);
      reader.accept(response.payload());
    }
  }

  /** Ends all captures. No listener runs after this call. */
  void end(String reason) {
    if (endReason == null) {
      endReason = reason;
      reader.close();
      node.close();
    }
  }
}
