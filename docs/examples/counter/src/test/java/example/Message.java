package example;

/** All that clients and nodes say to each other. */
public sealed interface Message {

  // Between a client and a node.

  record Get() implements Message {}

  /** Adds 1 if the counter has the expected value. */
  record Increment(long expected) implements Message {}

  /** The answer to both: the value before the request. */
  record Found(long value) implements Message {}

  // Between nodes.

  record Prepare(long ballot) implements Message {}

  record Promise(long ballot, long accepted, long value) implements Message {}

  record Accept(long ballot, long value) implements Message {}

  record Accepted(long ballot) implements Message {}
}
