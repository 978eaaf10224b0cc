package io.apexkv.bench.growth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.cli.exchange.RedisConnection;
import io.apexkv.cli.exchange.RedisConnection.RedisReply;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Sends a step's commands as one pipeline. Words may be URL-encoded. The answer of an array is
 * {@code #} and the number of its values. {@code SCANALL} follows a cursor to its end.
 */
final class RedisSession implements Session {

  private final RedisConnection redis;
  private final OutputStream out;

  RedisSession(InetSocketAddress address) throws IOException {
    Socket socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.setTcpNoDelay(true);
    redis = new RedisConnection(socket);
    out = new BufferedOutputStream(socket.getOutputStream(), 1 << 20);
  }

  @Override
  public void send(Iterator<String> requests, String expected) throws IOException {
    Pattern pattern = Pattern.compile(expected);
    List<Integer> replies = new ArrayList<>();
    while (requests.hasNext()) {
      String[] commands = requests.next().split(" & ", -1);
      if (commands[0].equals("SCANALL")) {
        Session.check(pattern, "#" + scanAll());
        continue;
      }
      replies.add(commands.length);
      for (String command : commands) {
        String[] words = command.split(" ", -1);
        out.write(("*" + words.length + "\r\n").getBytes(US_ASCII));
        for (String word : words) {
          String text = word.contains("%") ? URLDecoder.decode(word, US_ASCII) : word;
          out.write(("$" + text.length() + "\r\n" + text + "\r\n").getBytes(US_ASCII));
        }
      }
    }
    out.flush();
    List<String> all = new ArrayList<>(); // read first, so that a failure leaves no reply unread
    for (int count : replies) {
      StringJoiner answers = new StringJoiner(" ");
      for (int i = 0; i < count; i++) {
        RedisReply reply = redis.read(Integer.MAX_VALUE);
        String text = reply.bytes().length > 0 ? reply.text() : "" + reply.number();
        answers.add(
            reply.type() == '*' ? "#" + values(reply) : reply.isError() ? "!" + text : text);
      }
      all.add(answers.toString());
    }
    for (String answer : all) {
      Session.check(pattern, answer);
    }
  }

  private long scanAll() throws IOException {
    long keys = 0;
    String cursor = "0";
    do {
      RedisReply page = redis.ask("SCAN", cursor, "COUNT", "1000");
      if (page.isError()) {
        throw new IOException(page.text());
      }
      cursor = redis.read(Integer.MAX_VALUE).text();
      keys += values(redis.read(0));
    } while (!cursor.equals("0"));
    return keys;
  }

  /** Reads the rest of a reply, and counts its values that are not nil. */
  private long values(RedisReply reply) throws IOException {
    if (reply.isError()) {
      throw new IOException(reply.text());
    }
    long values = reply.type() == '*' || (reply.type() == '$' && reply.number() < 0) ? 0 : 1;
    for (int i = 0; reply.type() == '*' && i < reply.number(); i++) {
      values += values(redis.read(0));
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    redis.close();
  }
}
