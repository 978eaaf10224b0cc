import io.apexkv.client.ApexClient;
import io.apexkv.client.Lease;
import java.time.Duration;

void main(String[] addresses) {
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    try (Lease lease = client.lease("{workers}:7", Duration.ofSeconds(10))) {
      lease.put("{workers}:7:address", "10.0.0.7:8080");
      lease.put("{workers}:7:task", "thumbnails");
      IO.println(client.get("{workers}:7:address"));
    }
    IO.println(client.get("{workers}:7:address"));
  }
}
