package io.apexkv.cli;

import static io.apexkv.admin.AdminClient.redisCommand;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.admin.NodeDialer;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The workload of a node's {@link Training} run. The JIT compiles only the branches that it has
 * seen, and deoptimizes on any other. So every node gets each common request type.
 */
final class TrainingLoad {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int KEYS = 20_000;
  private static final int BATCH = 64;
  private static final int[] VALUE_BYTES = {16, 100, 256, 1000};

  private int requests;

  private TrainingLoad() {}

  static void run(List<String> addresses, int rounds) throws IOException {
    TrainingLoad load = new TrainingLoad();
    List<Socket> sockets = new ArrayList<>();
    try (ApexClient client = ApexClient.connect(String.join(",", addresses))) {
      client.put("first", "waits for a leader");
      for (String address : addresses) {
        sockets.add(NodeDialer.PLAIN.socket(address, TIMEOUT));
        sockets.add(NodeDialer.PLAIN.socket(address, TIMEOUT));
      }
      for (int round = 0; round < rounds; round++) {
        load.useLibrary(client);
        for (int i = 0; i < sockets.size(); i += 2) {
          load.sendFrames(sockets.get(i), ClientCommand.PUT);
          load.sendFrames(sockets.get(i), ClientCommand.GET);
          load.sendRedis(sockets.get(i + 1));
        }
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /** The next key, which may be new or already written. */
  private String key() {
    return "key" + Long.remainderUnsigned(++requests * 0x9E3779B97F4A7C15L, KEYS);
  }

  private byte[] value() {
    return new byte[VALUE_BYTES[requests / BATCH % VALUE_BYTES.length]];
  }

  private void useLibrary(ApexClient client) {
    List<CompletableFuture<?>> batch = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      batch.add(client.putAsync(key().getBytes(UTF_8), value()));
      batch.add(client.getAsync(key()));
    }
    String key = key();
    batch.add(client.deleteAsync(key()));
    batch.add(client.compareAndSetAsync(key(), null, "new"));
    batch.add(client.transactAsync(new Transaction().get(key).put(key, "a").put(key(), "b")));
    batch.add(client.transactAsync(new Transaction().put(key(), "c", Duration.ofSeconds(1))));
    batch.add(client.scanPageAsync(1, Scan.prefix(key)));
    batch.forEach(CompletableFuture::join);
  }

  /** Sends raw frames, like a client without sessions. Followers forward half of the batches. */
  private void sendFrames(Socket socket, int command) throws IOException {
    int flags = requests / BATCH % 2 == 0 ? ClientFrame.FLAG_REDIRECT : 0;
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (int i = 0; i < BATCH; i++) {
      byte[] key = key().getBytes(UTF_8);
      byte[] value = value();
      int bytes = 4 + key.length + (command == ClientCommand.PUT ? 4 + value.length : 0);
      ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + bytes);
      ClientFrame.header(frame, 0, command, flags, 0, bytes, requests);
      frame.position(ClientFrame.HEADER_BYTES).putInt(key.length).put(key);
      if (command == ClientCommand.PUT) {
        frame.putInt(value.length).put(value);
      }
      frames.writeBytes(frame.array());
    }
    frames.writeTo(socket.getOutputStream());
    InputStream answers = new BufferedInputStream(socket.getInputStream());
    for (int i = 0; i < BATCH; i++) {
      ByteBuffer header = ByteBuffer.wrap(answers.readNBytes(ClientFrame.HEADER_BYTES));
      answers.skipNBytes(ClientFrame.payloadBytes(header, 0));
    }
  }

  private void sendRedis(Socket socket) throws IOException {
    StringBuilder commands = new StringBuilder();
    for (int i = 0; i < BATCH; i++) {
      commands.append(
          i < BATCH / 2 ? redisCommand("SET", key(), "value") : redisCommand("GET", key()));
    }
    socket
        .getOutputStream()
        .write(commands.append(redisCommand("ECHO", "~")).toString().getBytes(UTF_8));
    InputStream answers = new BufferedInputStream(socket.getInputStream());
    for (int next = answers.read(); next != '~'; next = answers.read()) {
      if (next < 0) {
        throw new EOFException("a node closed the connection");
      }
    }
    answers.skipNBytes(2);
  }
}
