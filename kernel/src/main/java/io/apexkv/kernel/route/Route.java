package io.apexkv.kernel.route;

/** What {@link Routes#dispatch} has done with a request. */
public enum Route {
  /** Nothing: this node leads the group, and the caller serves the request now. */
  HERE,
  /** It waits at this leader, in {@link HeldRequests}. */
  HELD,
  /** It has gone to the leader or waits for one, in {@link Forwards}. */
  FORWARDED,
  /** It has its answer: an error or a REDIRECT. */
  ANSWERED
}
