package io.apexkv.bench.load;

/**
 * The shape of a load.
 *
 * @param connections at least 1
 * @param depth requests that each connection keeps unanswered, at least 1
 * @param keys how many different keys there are, at least 1
 * @param valueBytes length of each value, at least 8: a value begins with its key, so that a wrong
 *     answer shows
 * @param readPercent share of GETs, 0 to 100; the others are PUTs
 * @param zipf exponent of the Zipf distribution of keys; 0 makes them equally likely
 * @param sessions whether PUTs go under a session of their connection, as the Java client sends
 *     them
 * @param rate requests a second, sent when they are due whether or not earlier ones are answered; 0
 *     for a closed loop
 * @param threads threads that send
 * @param warmUpNanos time before the measurement, under the same load
 * @param nanos length of the measurement
 */
public record Load(
    int connections,
    int depth,
    int keys,
    int valueBytes,
    int readPercent,
    double zipf,
    boolean sessions,
    long rate,
    int threads,
    long warmUpNanos,
    long nanos) {

  /** Every key has this many bytes. */
  public static final int KEY_BYTES = 8;

  private static final int FILLING_CONNECTIONS = 8;
  private static final int FILLING_DEPTH = 32;

  /** Most requests that are unanswered at a time. */
  public int inFlight() {
    return connections * depth;
  }

  /** A readable name, such as {@code writes, 512 in flight}. */
  public String description() {
    String requests = readPercent == 0 ? "writes" : writes() ? readPercent + " % reads" : "reads";
    return requests + (inFlight() == 1 ? ", one at a time" : ", " + inFlight() + " in flight");
  }

  /** Whether it writes at all. */
  public boolean writes() {
    return readPercent < 100;
  }

  /** The same load for other times. */
  public Load during(long otherWarmUpNanos, long otherNanos) {
    return with(keys, sessions, rate, otherWarmUpNanos, otherNanos);
  }

  /** The same requests, at so many a second. */
  public Load at(long otherRate) {
    return with(keys, sessions, otherRate, warmUpNanos, nanos);
  }

  /** The same load on other keys. */
  public Load on(int otherKeys) {
    return with(otherKeys, sessions, rate, warmUpNanos, nanos);
  }

  /** A closed load of both kinds of request that fills servers fast, for what comes before. */
  public Load filling(long otherNanos) {
    return new Load(
        Math.max(connections, FILLING_CONNECTIONS),
        Math.max(depth, FILLING_DEPTH),
        keys,
        valueBytes,
        50,
        zipf,
        false,
        0,
        1,
        0,
        otherNanos);
  }

  /** The same load as a closed loop without sessions, as fast as it goes. */
  public Load closed() {
    return with(keys, false, 0, warmUpNanos, nanos);
  }

  private Load with(int keys, boolean sessions, long rate, long warmUpNanos, long nanos) {
    return new Load(
        connections,
        depth,
        keys,
        valueBytes,
        readPercent,
        zipf,
        sessions,
        rate,
        threads,
        warmUpNanos,
        nanos);
  }
}
