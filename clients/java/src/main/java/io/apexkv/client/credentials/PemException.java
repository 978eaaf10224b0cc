package io.apexkv.client.credentials;

import java.io.IOException;

/** A PEM file is unusable. The message names the file and the cause, and never shows a key. */
public final class PemException extends IOException {

  private static final long serialVersionUID = 1;

  private final String problem;
  private final String remedy;

  PemException(String problem, String remedy) {
    super(problem + " " + remedy);
    this.problem = problem;
    this.remedy = remedy;
  }

  /** A sentence that says what is wrong. */
  public String problem() {
    return problem;
  }

  /** A sentence that says what to do. */
  public String remedy() {
    return remedy;
  }
}
