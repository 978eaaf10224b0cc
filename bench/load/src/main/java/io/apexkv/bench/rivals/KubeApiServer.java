package io.apexkv.bench.rivals;

import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.console.shell.Installation;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** A kube-apiserver on loopback, started by the script in {@code deploy}, and requests to it. */
public final class KubeApiServer implements AutoCloseable {

  private static final Path SCRIPT =
      Installation.current().root().resolve("deploy/kube-apiserver.sh").toAbsolutePath();
  private static final int TIMEOUT_MILLIS = 120_000;

  private final Programs programs;
  private final int port;
  private final String token;
  private final SSLSocketFactory sockets;

  /** Starts a server backed by a local store, and waits until it is ready. */
  public KubeApiServer(Path parent, int storePort) throws IOException {
    programs = new Programs(parent, "kube");
    try {
      port = Programs.freePorts(1).getFirst();
      Path home = programs.directory().resolve("server");
      programs.start(
          List.of(
              "env",
              "KUBE_DIR=" + home,
              "KUBE_PORT=" + port,
              SCRIPT.toString(),
              "--etcd-servers=http://127.0.0.1:" + storePort));
      long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
      while (!Files.exists(home.resolve("ready"))) {
        programs.requireRunning();
        if (System.nanoTime() - endNanos > 0) {
          throw new IOException("kube-apiserver is not ready after two minutes");
        }
        Programs.pause();
      }
      token = Files.readString(home.resolve("tokens")).split(",", -1)[0];
      sockets =
          new ClientTlsFiles("", home.resolve("server.pem"), null, null)
              .context()
              .getSocketFactory();
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  /** Whether this is a checkout, and the program is on the PATH. */
  public static boolean isAvailable() {
    return Files.exists(SCRIPT) && Programs.find("kube-apiserver") != null;
  }

  /** POSTs the JSON, or sends a GET if it is null. Returns the response body. Thread-safe. */
  public String request(String path, @Nullable String json) throws IOException {
    URI uri = URI.create("https://127.0.0.1:" + port + path);
    HttpsURLConnection call = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    call.setSSLSocketFactory(sockets);
    call.setReadTimeout(TIMEOUT_MILLIS);
    call.setRequestProperty("Authorization", "Bearer " + token);
    call.setRequestProperty("Accept", "application/json");
    if (json != null) {
      call.setRequestProperty("Content-Type", "application/json");
      call.setDoOutput(true);
      call.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
    }
    try (InputStream answer = call.getInputStream()) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() throws IOException {
    programs.close();
  }
}
