package io.apexkv.etcd.service;

import java.util.Locale;

/** The checks of etcd's {@code /readyz} and {@code /health}. */
public enum HealthCheck {
  LINEARIZABLE_READ("etcdserver: no leader"),
  DATA_CORRUPTION("alarm activated: CORRUPT"),
  /** It passes whenever the endpoint responds. */
  SERIALIZABLE_READ(""),
  NON_LEARNER("not supported for learner"),
  /** Only for {@code /health}. */
  FREE_SPACE("alarm activated: NOSPACE");

  private final String failure;

  HealthCheck(String failure) {
    this.failure = failure;
  }

  /** etcd's text for a failure. */
  public String failure() {
    return failure;
  }

  /** Whether a member that fails this check still serves calls, unlike in etcd. */
  public boolean isAdvisory() {
    return this == DATA_CORRUPTION;
  }

  /** etcd's name. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
