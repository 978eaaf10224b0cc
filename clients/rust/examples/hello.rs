use apexkv::ApexClient;

fn main() -> apexkv::Result<()> {
    let servers = std::env::args().nth(1).unwrap_or("127.0.0.1:7001".into());
    let client = ApexClient::connect(&servers)?;
    client.put("key", "value")?;
    println!("{:?}", client.get("key")?);
    eprintln!("{:?}", client.metrics()?);
    Ok(())
}
