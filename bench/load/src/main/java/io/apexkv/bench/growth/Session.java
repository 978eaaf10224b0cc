package io.apexkv.bench.growth;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * A client of one interface, which takes the requests of a {@link Script}. Except for etcd, an
 * expected answer is a regular expression, and {@code &} joins requests that belong together.
 */
interface Session extends Closeable {

  Duration TIMEOUT = Duration.ofMinutes(2);

  /** Sends the requests, and fails unless each gets the expected answer. */
  void send(Iterator<String> requests, String expected) throws IOException;

  /** The client's processes, if their CPU time counts too. */
  default List<Long> pids() {
    return List.of();
  }

  static void check(Pattern expected, String answer) throws IOException {
    if (!expected.matcher(answer).matches()) {
      throw new IOException("expected '%s', but got '%.300s'".formatted(expected, answer));
    }
  }

  /** A client with one request in flight. */
  interface Serial extends Session {

    String ask(List<String> words) throws IOException;

    @Override
    default void send(Iterator<String> requests, String expected) throws IOException {
      Pattern pattern = Pattern.compile(expected);
      while (requests.hasNext()) {
        StringJoiner answers = new StringJoiner(" ");
        for (String request : requests.next().split(" & ", -1)) {
          answers.add(ask(List.of(request.split(" ", -1))));
        }
        check(pattern, answers.toString());
      }
    }
  }
}
