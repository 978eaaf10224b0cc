package io.apexkv.sim.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ReadFrom;

/**
 * One operation of a client.
 *
 * @param kind what to do
 * @param key the key's number
 * @param value the number of the value that a PUT or CAS writes
 * @param expected the number of the value that a CAS expects, {@link #ABSENT} for none
 * @param valueBytes length of the written value
 */
public record SimRequest(Kind kind, int key, long value, long expected, int valueBytes) {

  /** What to do with the key. */
  public enum Kind {
    GET,
    PUT,
    DEL,
    CAS
  }

  /** The number of no value. */
  public static final long ABSENT = -1;

  /** A request to read a key. */
  public static SimRequest get(int key) {
    return new SimRequest(Kind.GET, key, ABSENT, ABSENT, 0);
  }

  /** A request to delete a key. */
  public static SimRequest del(int key) {
    return new SimRequest(Kind.DEL, key, ABSENT, ABSENT, 0);
  }

  /** Whether it may change something. */
  public boolean writes() {
    return kind != Kind.GET;
  }

  /** The same request for the core of the Java client; only a GET goes where it is told. */
  public ClientRequest forCore(ReadFrom from) {
    byte[] name = Values.key(key);
    return switch (kind) {
      case GET -> ClientRequest.get(name, from);
      case PUT -> ClientRequest.put(name, Values.value(value));
      case DEL -> ClientRequest.delete(name);
      case CAS ->
          ClientRequest.compareAndSet(
              name, expected == ABSENT ? null : Values.value(expected), Values.value(value));
    };
  }
}
