import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import java.time.Duration;

void main(String[] addresses) {
  Duration timeout = Duration.ofSeconds(10);
  WatchRequest settings = WatchRequest.prefix("settings:").withPrevious();
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    WatchPosition position;
    try (Watch watch = client.watch(settings)) {
      client.put("settings:color", "red");
      IO.println(watch.next(timeout).orElseThrow());
      position = watch.position();
    }

    // Nobody watches now, but a new watch can go on where the old one ended.
    client.put("settings:color", "blue", Duration.ofMillis(100));
    try (Watch watch = client.watch(settings.after(position))) {
      IO.println(watch.next(timeout).orElseThrow());
      IO.println(watch.next(timeout).orElseThrow());
    }
  }
}
