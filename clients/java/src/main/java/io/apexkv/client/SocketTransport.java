package io.apexkv.client;

import io.apexkv.client.core.Address;
import io.apexkv.client.core.Transport;
import io.apexkv.client.credentials.Loopback;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;

/** Connections over NIO. Used by the event loop's thread alone. */
final class SocketTransport implements Transport {

  /** Where events go; also runs actions later, on the event loop's thread. */
  interface Events extends SocketConnection.Frames {
    void connected(long connection);

    void disconnected(long connection, String reason);

    /** Runs an action on the event loop's thread; may be called on any. */
    void later(Runnable action);
  }

  /** Finds all addresses of a host's name. */
  interface Lookup {
    InetAddress[] allByName(String name) throws UnknownHostException;
  }

  static final String BEYOND_LOOPBACK =
      Loopback.ONLY + "; configure TLS, or accept the risk with allowPlainText";

  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

  private final Selector selector;
  private final Events events;
  private final AddressTranslator translator;
  private final Lookup lookup;
  private final @Nullable ClientTls tls;

  /** Whether connections begin with a secret that no other machine may see. */
  private final boolean isLoopbackOnly;

  private final LongMap<SocketConnection> connections = new LongMap<>();

  /** A connection that is being made: to the addresses of a host in turn, since any may be dead. */
  private static final class Dial {
    final Address address;
    final String tlsHost;
    InetAddress[] hosts = {};
    int first;
    int tried;

    Dial(Address address, String tlsHost) {
      this.address = address;
      this.tlsHost = tlsHost;
    }
  }

  private final LongMap<Dial> dials = new LongMap<>();

  /** Connections that were given up before they were made: the next one begins elsewhere. */
  private final Map<Address, Integer> givenUp = new HashMap<>();

  /** By name: what the last look-up found that found anything. */
  private final Map<String, InetAddress[]> lastFound = new HashMap<>();

  /** Names whose last look-up has failed or not ended: the next one is not waited for. */
  private final Set<String> unanswered = new HashSet<>();

  private final List<SocketConnection> flushing = new ArrayList<>();
  private boolean isClosed;

  SocketTransport(
      Selector selector,
      Events events,
      AddressTranslator translator,
      Lookup lookup,
      @Nullable ClientTls tls,
      boolean isLoopbackOnly) {
    this.selector = selector;
    this.events = events;
    this.translator = translator;
    this.lookup = lookup;
    this.tls = tls;
    this.isLoopbackOnly = isLoopbackOnly;
  }

  /** Looking a name up may take seconds, so a thread of its own does it. */
  @Override
  public void connect(long connection, String address) {
    Address named = Address.parse(address);
    Optional<Address> target;
    try {
      target = translator.translate(address).map(Address::parse);
    } catch (RuntimeException failed) {
      reject(connection, named, "the address translator failed: " + failed);
      return;
    }
    target.ifPresentOrElse(
        at -> dial(connection, at, named.host()),
        () -> reject(connection, named, "no route to this node"));
  }

  private void reject(long connection, Address address, String reason) {
    dials.put(connection, new Dial(address, address.host()));
    events.later(
        () -> {
          if (!isClosed && dials.remove(connection) != null) {
            events.disconnected(connection, reason);
          }
        });
  }

  private void dial(long connection, Address parsed, String tlsHost) {
    dials.put(connection, new Dial(parsed, tlsHost));
    InetAddress[] literal = literal(parsed.host());
    if (literal.length > 0) {
      events.later(() -> resolved(connection, literal));
    } else {
      InetAddress[] last = lastFound.get(parsed.host());
      if (last != null && unanswered.contains(parsed.host())) {
        events.later(() -> resolved(connection, last));
      }
      unanswered.add(parsed.host());
      BackgroundTasks.start(() -> resolve(connection, parsed.host()));
    }
  }

  /** The address that a host spells out, or none. Never asks a name server. */
  private static InetAddress[] literal(String host) {
    try {
      if (host.contains(":")) {
        return InetAddress.getAllByName("[" + host + "]"); // in brackets it is never a name
      }
      return IPV4.matcher(host).matches() ? InetAddress.getAllByName(host) : new InetAddress[0];
    } catch (UnknownHostException invalid) {
      return new InetAddress[0];
    }
  }

  private void resolve(long connection, String name) {
    InetAddress[] hosts;
    try {
      hosts = lookup.allByName(name);
    } catch (UnknownHostException e) {
      hosts = new InetAddress[0];
    }
    InetAddress[] found = hosts;
    events.later(() -> resolved(connection, orLast(name, found)));
  }

  /** A name server that is down must not make a running node unreachable. */
  private InetAddress[] orLast(String name, InetAddress[] found) {
    if (found.length > 0) {
      lastFound.put(name, found);
      unanswered.remove(name);
    }
    return lastFound.getOrDefault(name, found);
  }

  private void resolved(long connection, InetAddress[] hosts) {
    Dial dial = isClosed ? null : dials.get(connection);
    if (dial != null && dial.tried == 0) {
      dial.hosts = hosts;
      dial.first = givenUp.getOrDefault(dial.address, 0);
      tryNext(connection, dial, "unknown host");
    }
  }

  /** Connects to the next address of a host. */
  private void tryNext(long number, Dial dial, String why) {
    String trouble = why;
    while (dial.tried < dial.hosts.length) {
      InetAddress host = dial.hosts[(dial.first + dial.tried) % dial.hosts.length];
      dial.tried++;
      if (isLoopbackOnly && !host.isLoopbackAddress()) {
        trouble = BEYOND_LOOPBACK;
        continue;
      }
      try {
        InetSocketAddress address = new InetSocketAddress(host, dial.address.port());
        SSLEngine engine = tls == null ? null : tls.engine(dial.tlsHost, address.getPort());
        connections.put(number, new SocketConnection(number, address, engine, selector));
        return;
      } catch (IOException e) {
        trouble = reason(e);
      }
    }
    dials.remove(number);
    events.disconnected(number, trouble);
  }

  private void connected(SocketConnection connection) throws IOException {
    if (connection.finishConnect()) {
      dials.remove(connection.number);
      events.connected(connection.number);
    }
  }

  @Override
  public void send(long number, ByteBuffer buffer, int offset, int length) {
    SocketConnection connection = connections.get(number);
    if (connection != null) {
      connection.add(buffer, offset, length);
      if (!connection.flushing) {
        connection.flushing = true;
        flushing.add(connection);
      }
    }
  }

  @Override
  public void close(long number) {
    Dial dial = dials.remove(number);
    if (dial != null) {
      givenUp.merge(dial.address, 1, Integer::sum);
    }
    SocketConnection connection = connections.remove(number);
    if (connection != null) {
      connection.close();
    }
  }

  /** Closes all sockets. Afterwards this transport reports no events, even from a late look-up. */
  void closeAll() {
    isClosed = true;
    for (SelectionKey key : selector.keys()) {
      ((SocketConnection) key.attachment()).close();
    }
  }

  /** Sends what was added since the last time: many frames with one system call. */
  void flush() {
    for (int i = 0; i < flushing.size(); i++) { // losing one may add to others
      SocketConnection connection = flushing.get(i);
      connection.flushing = false;
      try {
        connection.flush();
      } catch (IOException e) {
        lose(connection, e);
      }
    }
    flushing.clear();
  }

  boolean hasBacklog() {
    for (int entry = connections.first(); entry >= 0; entry = connections.next(entry)) {
      if (connections.valueAt(entry).hasBacklog()) {
        return true;
      }
    }
    return false;
  }

  /** Does what a selected key is ready for. */
  void ready(SelectionKey key) {
    SocketConnection connection = (SocketConnection) key.attachment();
    try {
      if (key.isValid() && !connection.isReady()) {
        connected(connection);
        return;
      }
      if (key.isValid() && key.isReadable()) {
        connection.read(events);
      }
      if (key.isValid() && key.isWritable()) {
        connection.flush();
      }
    } catch (IOException e) {
      lose(connection, e);
    }
  }

  private void lose(SocketConnection connection, IOException why) {
    if (connections.remove(connection.number) != null) {
      connection.close();
      Dial dial = dials.get(connection.number);
      if (dial == null) {
        events.disconnected(connection.number, reason(why));
      } else {
        tryNext(connection.number, dial, reason(why));
      }
    }
  }

  private static String reason(IOException e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }
}
