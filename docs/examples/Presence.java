import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Transaction;
import java.time.Duration;

void main(String[] addresses) throws InterruptedException {
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    Duration ttl = Duration.ofSeconds(3);
    client.put("online:ada", "laptop", ttl);

    // A heartbeat renews the key, but only if it is still this device's.
    Transaction renew = new Transaction().ifValue("online:ada", "laptop").expire("online:ada", ttl);
    IO.println("renewed: " + client.transact(renew).succeeded());

    Thread.sleep(Duration.ofSeconds(4));
    IO.println("online: " + client.get("online:ada").isPresent());
    IO.println("renewed: " + client.transact(renew).succeeded());
  }
}
