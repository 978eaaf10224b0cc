package io.apexkv.cli.asetcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A directory in which a test runs openssl and curl. Words in commands have no spaces. */
record TlsTools(Path directory) {
  static final boolean IS_CONTROL = "etcd".equals(System.getProperty("apex.control"));
  static final String CA = "basicConstraints=critical,CA:TRUE";
  static final String BOTH = "extendedKeyUsage=serverAuth,clientAuth";

  /** What a command printed, and its exit code. */
  record Result(int code, String text) {}

  Path file(String name) {
    return directory.resolve(name);
  }

  Result run(String command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command.strip().split(" +", -1));
    Process process;
    try {
      process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    } catch (IOException missing) {
      process = abort("this test needs " + builder.command().getFirst());
    }
    process.getOutputStream().close();
    String text = process.inputReader().readAllAsString();
    return new Result(process.waitFor(), text);
  }

  void openssl(String arguments) throws Exception {
    Result result = run("openssl " + arguments);
    assertEquals(0, result.code(), result.text());
  }

  /** Makes NAME.crt, and NAME.key unless it exists. A certificate may be its own issuer. */
  void issue(String name, String issuer, String... extensions) throws Exception {
    issueWith("-days 2", name, name, issuer, extensions);
  }

  void issueWith(String options, String name, String subject, String issuer, String... extensions)
      throws Exception {
    if (!Files.exists(file(name + ".key"))) {
      openssl("ecparam -genkey -name prime256v1 -out " + name + ".key");
    }
    String commonName = subject.isEmpty() ? "" : "/CN=" + subject;
    openssl("req -new -key %s.key -subj /O=test%s -out request".formatted(name, commonName));
    Files.write(file("extensions"), List.of(extensions));
    openssl(
        "x509 -req -in request -out %s.crt %s %s %s"
            .formatted(
                name,
                options,
                extensions.length == 0 ? "" : "-extfile extensions",
                (name.equals(issuer) ? "-key %s.key" : "-CA %s.crt -CAkey %<s.key")
                    .formatted(issuer)));
  }

  /** Appends the certificates of these names to a file. */
  void append(String target, String... names) throws IOException {
    for (String name : names) {
      Files.write(
          file(target),
          Files.readAllBytes(file(name + ".crt")),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }

  /** Writes ca.crl, in DER, with the certificates of these names. */
  void revoke(String... names) throws Exception {
    Files.writeString(file("index"), "");
    Files.writeString(file("number"), "01");
    Files.writeString(file("ca.conf"), "[ca]\ndefault_ca=a\n[a]\ndatabase=index\ncrlnumber=number");
    String ca = "ca -config ca.conf -cert ca.crt -keyfile ca.key -md sha256 -crldays 1 ";
    for (String name : names) {
      openssl(ca + "-revoke " + name + ".crt");
    }
    openssl(ca + "-gencrl -out crl.pem");
    openssl("crl -in crl.pem -outform DER -out ca.crl");
  }

  /** The response's headers and body, or curl's error. */
  String curl(String arguments) throws Exception {
    return run("curl -sSi --noproxy * --max-time 20 " + arguments).text();
  }

  /** Starts a member here. With -Dapex.control=etcd, that is etcd itself. */
  Process start(String name, String flags) throws IOException {
    List<String> command = new ArrayList<>(List.of("etcd"));
    if (!IS_CONTROL) {
      command.set(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
      command.addAll(List.of("-XX:MaxDirectMemorySize=1g", "--enable-native-access=ALL-UNNAMED"));
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.addAll(List.of("io.apexkv.cli.Main", "as-etcd"));
    }
    command.addAll(List.of(("--name " + name + " " + flags).strip().split("\\s+", -1)));
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(file(name + ".log").toFile())
        .start();
  }

  /** Repeats a request until the member answers with 200. */
  void await(Process member, String name, String request) throws Exception {
    long deadline = System.nanoTime() + Duration.ofSeconds(IS_CONTROL ? 10 : 200).toNanos();
    for (String response = curl(request); !isOk(response); response = curl(request)) {
      assertTrue(
          member.isAlive() && System.nanoTime() < deadline,
          response + Files.readString(file(name + ".log")));
      Thread.sleep(200);
    }
  }

  static boolean isOk(String response) {
    return response.matches("(?s)HTTP/\\S+ 200.*");
  }
}
