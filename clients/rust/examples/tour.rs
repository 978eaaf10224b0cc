use apexkv::{ApexClient, Scan, Transaction, WatchRequest};
use std::time::Duration;

fn main() -> apexkv::Result<()> {
    let servers = std::env::args().nth(1).unwrap_or("127.0.0.1:7001".into());
    let client = ApexClient::connect(&servers)?.with_timeout(Duration::from_secs(30));

    // A watch gets each change once, in order.
    let watch = client.watch(WatchRequest::prefix("{tour}:seat:").with_previous())?;

    // The keys of a lease disappear with it. Keys with the same part in braces are in one group.
    let lease = client.lease("{tour}:lease", Duration::from_secs(60))?;
    lease.put("{tour}:seat:1", "ada")?;
    lease.put("{tour}:seat:2", "bob")?;

    // A transaction compares and writes in one step.
    let booking = Transaction::new().if_absent("{tour}:seat:1").put("{tour}:seat:1", "eve");
    let result = client.transact(&booking.otherwise().get("{tour}:seat:1"))?;
    println!("booked: {}, owner: {:?}", result.succeeded, result.results[0].text());

    // A scan is an iterator.
    for item in client.scan(Scan::prefix("{tour}:seat:").backwards())? {
        println!("{}", item?.key_text());
    }

    lease.close()?;
    for event in watch.iter().take(2) {
        println!("{}", event?);
    }

    // The server refuses a fenced write once the lock has ended.
    let lock = client.lock("{tour}:lock")?;
    let writer = lock.fenced();
    writer.put("{tour}:report", "first draft")?;
    lock.close()?;
    println!("{}", writer.put("{tour}:report", "too late").unwrap_err());
    Ok(())
}
