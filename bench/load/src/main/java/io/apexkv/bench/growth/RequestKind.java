package io.apexkv.bench.growth;

import java.io.IOException;

/**
 * A kind of request whose cost is measured.
 *
 * @param setUp runs once, and is not measured
 */
public record RequestKind<D extends DataSet>(
    String name, Scope scope, Step<D> setUp, Step<D> request) {

  /** What a request touches. This decides its targets. */
  public enum Scope {
    /** The same number of keys at every size. */
    FIXED,
    /** Reads a share of all keys. */
    LINEAR,
    /** Removes a share of all keys, in steps. */
    STEPWISE,
    /** Removes a share of all keys at once. */
    ATOMIC;

    public boolean isRepeatable() {
      return this == FIXED || this == LINEAR;
    }
  }

  /** Sends requests, and checks their answers. */
  @FunctionalInterface
  public interface Step<D> {
    void run(D data) throws IOException;
  }

  RequestKind(String name, Scope scope, Step<D> request) {
    this(name, scope, _ -> {}, request);
  }

  /** The baseline for a bystander's wait. */
  public static <D extends DataSet> RequestKind<D> ordinaryLoad() {
    return new RequestKind<>("ordinary load", Scope.FIXED, DataSet::ordinaryLoad);
  }
}
