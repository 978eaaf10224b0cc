package io.apexkv.server.node;

import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.loop.RawSocketClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * PUT and GET over a plain connection, which any node serves. While a node recovers or knows no
 * leader it asks again; nothing was applied then.
 */
public final class KeyValueClient implements AutoCloseable {

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final RawSocketClient raw;
  private int sequence;

  public KeyValueClient(int port) throws IOException {
    raw = new RawSocketClient(port);
  }

  /** Connects to a node that may still be starting. */
  public static KeyValueClient await(int port) throws IOException, InterruptedException {
    long until = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      try {
        return new KeyValueClient(port);
      } catch (IOException notYet) {
        if (System.nanoTime() > until) {
          throw notYet;
        }
        TimeUnit.MILLISECONDS.sleep(20);
      }
    }
  }

  public void put(String key, String value) throws IOException, InterruptedException {
    RawSocketClient.Answer answer = call(ClientCommand.PUT, strings(key, value));
    if (answer.code() != ClientAnswer.OK) {
      throw new IOException("PUT was answered " + answer.text());
    }
  }

  /** The answer to a PUT of a value of that many bytes. */
  public RawSocketClient.Answer put(String key, int valueBytes)
      throws IOException, InterruptedException {
    return call(ClientCommand.PUT, strings(key, "x".repeat(valueBytes)));
  }

  /** The value, or "absent". */
  public String get(String key) throws IOException, InterruptedException {
    RawSocketClient.Answer answer = call(ClientCommand.GET, strings(key));
    return switch (answer.code()) {
      case ClientAnswer.VALUE -> answer.text();
      case ClientAnswer.NOT_FOUND -> "absent";
      default -> throw new IOException("GET was answered " + answer.text());
    };
  }

  public void change(MapChange change) throws IOException, InterruptedException {
    order(ClientCommand.CHANGE_MAP, MapCodec.encode(change));
  }

  /** Gives the cluster its first users. */
  public void setUsers(UserTable first) throws IOException, InterruptedException {
    order(ClientCommand.SET_USERS, UserCodec.encodeChange(0, first));
  }

  private void order(int command, ByteBuffer encoded) throws IOException, InterruptedException {
    byte[] payload = new byte[encoded.remaining()];
    encoded.get(payload);
    RawSocketClient.Answer answer = call(command, payload);
    long until = System.nanoTime() + PATIENCE_NANOS;
    while (isWorthRepeating(answer) && System.nanoTime() < until) {
      TimeUnit.MILLISECONDS.sleep(20);
      answer = call(command, payload);
    }
    if (answer.code() != ClientAnswer.OK) {
      throw new IOException("the change was answered " + answer.text());
    }
  }

  /** A change of the map can be repeated, also if its outcome is unknown. */
  private static boolean isWorthRepeating(RawSocketClient.Answer answer) {
    return answer.code() == ClientAnswer.ERROR
        && (answer.text().startsWith("BUSY") || answer.text().startsWith("UNKNOWN"));
  }

  /** Sends and does not wait; returns the sequence. */
  int send(int command, byte[] payload) throws IOException {
    raw.send(RawSocketClient.frame(command, ++sequence, payload));
    return sequence;
  }

  /** Likewise, for an answer that may come before earlier ones. */
  int sendUnordered(int command, byte[] payload) throws IOException {
    raw.send(RawSocketClient.frame(command, ClientFrame.FLAG_REDIRECT, ++sequence, payload));
    return sequence;
  }

  RawSocketClient.Answer read() throws IOException {
    return raw.read();
  }

  private RawSocketClient.Answer call(int command, byte[] payload)
      throws IOException, InterruptedException {
    long until = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      send(command, payload);
      RawSocketClient.Answer answer = raw.read();
      boolean early =
          answer.code() == ClientAnswer.ERROR
              && (answer.text().startsWith("RECOVERING") || answer.text().startsWith("NO_LEADER"));
      if (!early || System.nanoTime() > until) {
        return answer;
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  static byte[] strings(String... parts) {
    ByteArrayOutputStream payload = new ByteArrayOutputStream();
    for (String part : parts) {
      byte[] bytes = part.getBytes(StandardCharsets.US_ASCII);
      payload.writeBytes(ByteBuffer.allocate(4).putInt(0, bytes.length).array());
      payload.writeBytes(bytes);
    }
    return payload.toByteArray();
  }

  @Override
  public void close() throws IOException {
    raw.close();
  }
}
