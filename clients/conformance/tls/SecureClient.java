import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ApexException;
import io.apexkv.client.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The Java program of run.sh. */
final class SecureClient {

  private SecureClient() {}

  public static void main(String[] words) throws IOException {
    ApexClientBuilder builder = ApexClient.builder(words[0]).timeout(Duration.ofSeconds(8));
    if (words.length == 2) {
      builder.tls(ClientTls.fromPem(Path.of(words[1])));
    } else if (words.length == 4) {
      builder.tls(ClientTls.fromPem(Path.of(words[1]), Path.of(words[2]), Path.of(words[3])));
    }
    if (System.getenv("TOKEN") != null) {
      builder.token(System.getenv("TOKEN"));
    }
    String value = "0123456789".repeat(100_000);
    try (ApexClient client = builder.build()) {
      client.put("tls:java", value);
      if (!client.get("tls:java").orElseThrow().equals(value)) {
        throw new AssertionError("another value came back");
      }
    } catch (ApexException refused) {
      System.out.println(refused.getMessage());
      System.exit(1);
    }
  }
}
