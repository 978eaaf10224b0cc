package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Check;

/** Which servers a call has asked in one role, as copies or as stand-ins, and what came of it. */
final class Canvass {
  /** Those that have the question, or get it as soon as there is room. */
  long asked;

  /** Of these: those that do not have it yet. */
  long unsent;

  long answered;
  long refused;

  void clear() {
    asked = 0;
    unsent = 0;
    answered = 0;
    refused = 0;
  }

  /** Asks those of some servers that were not asked yet. */
  void ask(long servers) {
    unsent |= servers & ~asked;
    asked |= servers;
  }

  /** Some servers may be asked again, unless they have answered. */
  void forget(long servers) {
    asked &= ~servers | answered;
    unsent &= ~servers;
    refused &= ~servers;
  }

  void audit() {
    Check.that(((unsent | answered) & ~asked) == 0, "only an asked server has or gets a question");
  }
}
