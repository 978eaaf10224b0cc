import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Transaction;
import java.time.Duration;

void main(String[] addresses) throws InterruptedException {
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    Duration patience = Duration.ofSeconds(3);
    client.put("online:ada", "laptop", patience);

    // A sign of life renews the key, but only if it is still this device's.
    Transaction renew =
        new Transaction().ifValue("online:ada", "laptop").expire("online:ada", patience);
    IO.println("renewed: " + client.transact(renew).succeeded());

    Thread.sleep(Duration.ofSeconds(4));
    IO.println("online: " + client.get("online:ada").isPresent());
    IO.println("renewed: " + client.transact(renew).succeeded());
  }
}
