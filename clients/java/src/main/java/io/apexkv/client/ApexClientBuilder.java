package io.apexkv.client;

import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.core.MemberLogin;
import io.apexkv.client.credentials.Loopback;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Settings of an {@link ApexClient}; only the seeds have no default. */
public final class ApexClientBuilder {

  private ClientSettings settings;
  private @Nullable ClientTls tls;
  private AddressTranslator translator = Optional::of;
  private Supplier<byte[]> login = () -> new byte[0];
  private boolean hasSecret;
  private boolean allowsPlainText;

  ApexClientBuilder(String seeds) {
    settings = ClientSettings.of(split(seeds), ThreadLocalRandom.current().nextLong());
  }

  private static List<String> split(String seeds) {
    List<String> addresses = new ArrayList<>();
    for (String address : seeds.split(",", -1)) {
      addresses.add(address.strip());
    }
    return addresses;
  }

  /** How long a request may take, with all its retries; 5 s. */
  public ApexClientBuilder timeout(Duration timeout) {
    settings =
        settings.withTimeouts(
            timeout.toNanos(), settings.attemptTimeoutNanos(), settings.connectTimeoutNanos());
    return this;
  }

  /** How long a node may leave a request unanswered before another is tried; 1.5 s. */
  public ApexClientBuilder attemptTimeout(Duration timeout) {
    settings =
        settings.withTimeouts(
            settings.operationTimeoutNanos(), timeout.toNanos(), settings.connectTimeoutNanos());
    return this;
  }

  /** How long connecting to a node may take; 1 s. */
  public ApexClientBuilder connectTimeout(Duration timeout) {
    settings =
        settings.withTimeouts(
            settings.operationTimeoutNanos(), settings.attemptTimeoutNanos(), timeout.toNanos());
    return this;
  }

  /** Writes of one group that may be unanswered at a time, 1 to 65,536; 1,024. */
  public ApexClientBuilder sessionWindow(int commands) {
    settings = settings.withSessionWindow(commands);
    return this;
  }

  /**
   * Writes go without a session, which saves opening one, but are never sent again once they may
   * have been applied: a lost connection makes them UNKNOWN.
   */
  public ApexClientBuilder withoutSessions() {
    settings = settings.withSessions(false);
    return this;
  }

  /** Requests that may be pending, and their bytes together; 16,384 and 64 MiB. Beyond it BUSY. */
  public ApexClientBuilder pending(int requests, long bytes) {
    settings = settings.withPending(requests, bytes);
    return this;
  }

  /** The mean first pause before trying again, and the longest one; 5 ms and 320 ms. */
  public ApexClientBuilder backoff(Duration first, Duration longest) {
    settings = settings.withBackoff(first.toNanos(), longest.toNanos());
    return this;
  }

  /** Connects with TLS only. The time for connecting includes the handshake. */
  public ApexClientBuilder tls(ClientTls how) {
    tls = Objects.requireNonNull(how);
    return this;
  }

  /**
   * Logs in with a token. Spaces around it are ignored. Without {@link #tls}, the client then
   * connects only to loopback addresses.
   */
  public ApexClientBuilder token(String token) {
    return password("", token.strip());
  }

  /**
   * Logs in with a password, likewise. A node needs about a second to check it for the first time.
   */
  public ApexClientBuilder password(String user, String password) {
    byte[] frame = ClientFrame.login(user, password);
    login = () -> frame;
    hasSecret = true;
    return this;
  }

  /**
   * Logs in with a secret that may be rotated while the client runs.
   *
   * @param user may be empty if the secret is a token
   * @param secret asked for the token or password of each new connection; must not block. If it
   *     throws, the connection fails and is retried.
   */
  public ApexClientBuilder login(String user, Supplier<String> secret) {
    login =
        secret instanceof MemberLogin
            ? ClientFrame::memberAnnouncement
            : () -> ClientFrame.login(user, secret.get());
    hasSecret = !(secret instanceof MemberLogin);
    return this;
  }

  /** Sends the token or password without TLS also beyond loopback, as to a proxy that adds TLS. */
  public ApexClientBuilder allowPlainText() {
    allowsPlainText = true;
    return this;
  }

  /** Translates addresses, as behind NAT. TLS still verifies the untranslated host name. */
  public ApexClientBuilder addressTranslator(AddressTranslator newTranslator) {
    translator = Objects.requireNonNull(newTranslator);
    return this;
  }

  /**
   * Starts a client. It connects when it has something to ask.
   *
   * @throws IllegalArgumentException if it has a secret, but neither TLS nor a seed on loopback
   */
  public ApexClient build() {
    boolean isLoopbackOnly = hasSecret && tls == null && !allowsPlainText;
    if (isLoopbackOnly && settings.seeds().stream().allMatch(this::isBeyondLoopback)) {
      throw new IllegalArgumentException(SocketTransport.BEYOND_LOOPBACK);
    }
    return new SocketClient(settings, tls, isLoopbackOnly, login, translator);
  }

  private boolean isBeyondLoopback(String seed) {
    try {
      return translator.translate(seed).filter(Loopback::excludes).isPresent();
    } catch (RuntimeException notYet) {
      return false; // the connection reports it
    }
  }
}
