package io.apexkv.client.core;

import java.util.function.Supplier;

/**
 * Replaces the secret in a server's own clients, which announce themselves instead of logging in.
 * It is a type, so that no user name or password can have this effect. Not part of the API.
 */
public enum MemberLogin implements Supplier<String> {
  INSTANCE;

  /** Not empty, which would mean no login. It is never sent. */
  @Override
  public String get() {
    return "-";
  }
}
