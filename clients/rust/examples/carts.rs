use apexkv::ApexClient;

fn main() -> apexkv::Result<()> {
    let servers = std::env::args().nth(1).unwrap_or("127.0.0.1:7001".into());
    let carts = ApexClient::connect(&servers)?.keyspace("carts");
    let written = carts.put("ferris", "kelp")?;
    println!("{:?}", carts.get("ferris")?);
    let read = carts.get_stamped("ferris")?;
    println!("{} {}", read.stamp == written.stamp, read.sloppy);
    carts.delete("ferris")?;
    Ok(())
}
