package io.apexkv.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Turns each write of a load with depth 1 into one of some Redis commands, which all have the same
 * reply. The drawn key chooses the command.
 */
final class RedisCommands implements Target, Wire {

  private static final int MAX_ERROR_BYTES = 4096;

  private final Target nodes;
  private final List<byte[]> commands;
  private final ByteBuffer reply;

  RedisCommands(Target nodes, List<List<String>> commands, String reply) {
    this.nodes = nodes;
    this.commands = commands.stream().map(words -> array(words).getBytes(US_ASCII)).toList();
    this.reply = ByteBuffer.wrap(reply.getBytes(US_ASCII));
  }

  /** A RESP array of bulk strings. */
  static String array(List<String> words) {
    StringBuilder array = new StringBuilder("*" + words.size() + "\r\n");
    words.forEach(word -> array.append("$" + word.length() + "\r\n" + word + "\r\n"));
    return array.toString();
  }

  @Override
  public InetSocketAddress address(int index) throws IOException {
    return nodes.address(index);
  }

  @Override
  public List<Server> servers() {
    return nodes.servers();
  }

  /** A connection has no state, because it has only one request in flight. */
  @Override
  public Wire wire(Load load) {
    return this;
  }

  @Override
  public int requestBytes() {
    return commands.stream().mapToInt(command -> command.length).max().orElseThrow();
  }

  @Override
  public int answerBytes() {
    return reply.limit() + MAX_ERROR_BYTES;
  }

  @Override
  public void put(ByteBuffer out, int slot, long key) {
    out.put(commands.get((int) (key % commands.size())));
  }

  @Override
  public void get(ByteBuffer out, int slot, long key) {
    throw new UnsupportedOperationException("the load must have only writes");
  }

  @Override
  public void read(ByteBuffer in, ByteBuffer out, Answers answers) throws IOException {
    int mismatch = in.mismatch(reply);
    if (mismatch < 0) {
      in.position(in.limit());
      answers.done(0);
    } else if (mismatch < in.remaining() && in.get(in.position()) != '-') {
      throw new IOException("a wrong reply: " + US_ASCII.decode(in));
    } else if (mismatch < in.remaining() && in.get(in.limit() - 1) == '\n') {
      answers.failed(0, US_ASCII.decode(in).toString().strip());
    }
  }
}
