//! The conformance suite's driver for this client: reads calls, prints what came of them (clients/conformance).

mod words;

use apexkv::{ApexClient, Lease, Lock, Pending, ReadFrom, Result, Watch, FOREVER};
use std::io::{self, BufRead};
use std::time::Duration;
use words::{bytes, either, encoded, millis, number, said, stamped, value};

/// Waits for a call, and returns its line.
type Outcome = Box<dyn FnOnce() -> Result<String>>;

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let client = ApexClient::connect(&arguments[1])?.with_timeout(Duration::from_secs_f64(number(&arguments[2])));
    let mut driver = Driver { client, watches: Vec::new(), held: Vec::new() };
    let mut together = Vec::new();
    for line in io::stdin().lock().lines() {
        let line = line.expect("a call");
        let words: Vec<&str> = line.trim_start_matches('+').split(' ').collect();
        if line.starts_with('+') {
            together.push(driver.begin(&words)?);
        } else if line == "WAIT" {
            together.drain(..).for_each(|outcome| println!("{}", said(outcome())));
        } else {
            println!("{}", said(driver.call(&words)));
        }
    }
    driver.client.close();
    Ok(())
}

struct Driver {
    client: ApexClient,
    watches: Vec<Watch>,
    held: Vec<Held>,
}

enum Held {
    Lease(Lease),
    Lock(Lock),
}

impl Driver {
    fn begin(&self, words: &[&str]) -> Result<Outcome> {
        fn outcome<T: 'static>(pending: Pending<T>, line: fn(T) -> String) -> Outcome {
            Box::new(move || pending.wait().map(line))
        }
        let client = &self.client;
        Ok(match *words {
            ["GET", key] => outcome(client.begin_get(bytes(key))?, value),
            ["PUT", key, value] => outcome(client.begin_put(bytes(key), bytes(value))?, ok),
            ["DEL", key] => outcome(client.begin_delete(bytes(key))?, found),
            ["IN", name, "GET", key] => outcome(client.keyspace(name).begin_get_stamped(bytes(key))?, stamped),
            ["IN", name, "PUT", key, new] => outcome(client.keyspace(name).begin_put(bytes(key), bytes(new))?, stamped),
            ["IN", name, "DEL", key] => outcome(client.keyspace(name).begin_delete(bytes(key))?, stamped),
            ["CAS", key, expected, value] => {
                let expected = (expected != "-").then(|| bytes(expected));
                outcome(client.begin_compare_and_set(bytes(key), expected.as_deref(), bytes(value))?, matched)
            }
            _ => panic!("{words:?} is not a call"),
        })
    }

    fn call(&mut self, words: &[&str]) -> Result<String> {
        let client = &self.client;
        Ok(match *words {
            ["ITEM", key] => client.get_item(bytes(key))?.map_or("NOT_FOUND".into(), |item| {
                format!("ITEM {} {} {}", encoded(&item.value), item.version, item.created)
            }),
            ["CAS_VERSION", key, version, value] => {
                matched(client.compare_and_set_version(bytes(key), number(version), bytes(value))?)
            }
            ["CAD", key, expected] => matched(client.compare_and_delete(bytes(key), bytes(expected))?),
            ["CAD_VERSION", key, version] => matched(client.compare_and_delete_version(bytes(key), number(version))?),
            ["DEL_PREFIX", prefix] => format!("NUMBER {}", client.delete_prefix(bytes(prefix))?),
            ["DEL_RANGE", from, to] => format!("NUMBER {}", client.delete_range(bytes(from), bytes(to))?),
            ["INCR", key, delta] => format!("NUMBER {}", client.increment(bytes(key), number(delta))?),
            ["APPEND", key, value] => format!("NUMBER {}", client.append(bytes(key), bytes(value))?),
            ["GETSET", key, new] => value(client.get_and_set(bytes(key), bytes(new))?.map(|item| item.value)),
            ["PUT_TTL", key, value, time] => client.put_expiring(bytes(key), bytes(value), millis(time)).map(ok)?,
            ["EXPIRE", key, time] => found(client.expire(bytes(key), millis(time))?),
            ["PERSIST", key] => found(client.persist(bytes(key))?),
            ["TTL", key] => match client.time_to_live(bytes(key))? {
                None => "NOT_FOUND".into(),
                Some(FOREVER) => "FOREVER".into(),
                Some(left) => format!("NUMBER {}", left.as_millis()),
            },
            ["TXN", ref clauses @ ..] => words::results(&client.transact(&words::transaction(clauses))?),
            ["SCAN", "atomic", "keys", ref options @ ..] => {
                let items = client.scan_atomic(words::scan(options).keys_only())?;
                items.iter().fold("KEYS".into(), |line, item| format!("{line} {}", encoded(&item.key)))
            }
            ["SCAN", "atomic", ref options @ ..] => {
                let items = client.scan_atomic(words::scan(options))?;
                let pair =
                    |line, item: &apexkv::KeyValue| format!("{line} {}={}", encoded(&item.key), encoded(&item.value));
                items.iter().fold("KEYS".into(), pair)
            }
            ["SCAN", ref options @ ..] if options.contains(&"keys") => {
                let keys = client.keys(words::scan(options))?.map(|key| Ok(format!(" {}", encoded(&key?))));
                format!("KEYS{}", keys.collect::<Result<String>>()?)
            }
            ["SCAN", ref options @ ..] => {
                let pair = |item: apexkv::KeyValue| format!(" {}={}", encoded(&item.key), encoded(&item.value));
                let pairs = client.scan(words::scan(options))?.map(|item| item.map(pair));
                format!("KEYS{}", pairs.collect::<Result<String>>()?)
            }
            ["SCAN_IN", name, ref options @ ..] if options.contains(&"keys") => {
                let keyspace = client.keyspace(name);
                let keys = keyspace.keys(words::scan(options))?.map(|key| Ok(format!(" {}", encoded(&key?))));
                format!("KEYS{}", keys.collect::<Result<String>>()?)
            }
            ["SCAN_IN", name, ref options @ ..] => {
                let pair = |item: apexkv::KeyValue| format!(" {}={}", encoded(&item.key), encoded(&item.value));
                let pairs = client.keyspace(name).scan(words::scan(options))?.map(|item| item.map(pair));
                format!("KEYS{}", pairs.collect::<Result<String>>()?)
            }
            ["METRICS"] => {
                let apexkv::NodeMetrics { gets, puts, p99_get, p99_put } = client.metrics()?;
                format!("METRICS {gets} {puts} {} {}", p99_get.as_micros(), p99_put.as_micros())
            }
            ["PING", address] => client.ping_at(address).map(ok)?,
            ["READING", "LEADER"] => self.go_on_with(client.reading(ReadFrom::Leader)),
            ["READING", "ANY_REPLICA"] => self.go_on_with(client.reading(ReadFrom::AnyReplica)),
            ["READING", "STALE"] => self.go_on_with(client.reading(ReadFrom::Stale)),
            ["FENCED", lock, token] => self.go_on_with(client.fenced(bytes(lock), number(token))),
            ["WATCH", key, ref options @ ..] => {
                let mut request = words::watch_request(key, options);
                if options.contains(&"resume") {
                    self.last_watch().close();
                    request = request.after_position(self.last_watch().position().to_string().parse()?);
                }
                client.watch(request).map(|watch| self.watches.push(watch)).map(ok)?
            }
            ["NEXT", time] => self.last_watch().next(millis(time))?.map_or("NONE".into(), words::event),
            ["UNWATCH"] => {
                self.last_watch().close();
                "OK".into()
            }
            ["LEASE", name, time] => {
                let lease = client.lease(bytes(name), millis(time))?;
                self.hold(lease.id(), Held::Lease(lease))
            }
            ["LOCK", name, time, patience] => client
                .try_lock(bytes(name), millis(time), millis(patience))?
                .map_or("TAKEN".into(), |lock| self.hold(lock.token(), Held::Lock(lock))),
            ["LEASE_PUT", key, value] => match self.held.last() {
                Some(Held::Lease(lease)) => lease.put(bytes(key), bytes(value)).map(ok)?,
                _ => panic!("there is no lease"),
            },
            ["LOST", time] => match self.held.last().expect("a lease or lock") {
                Held::Lease(lease) => either(lease.wait_lost(millis(time)), "LOST", "HELD"),
                Held::Lock(lock) => either(lock.wait_lost(millis(time)), "LOST", "HELD"),
            },
            ["RELEASE"] => {
                self.held.pop();
                "OK".into()
            }
            _ => self.begin(words)?()?,
        })
    }

    fn go_on_with(&mut self, client: ApexClient) -> String {
        self.client = client;
        "OK".into()
    }

    fn last_watch(&self) -> &Watch {
        self.watches.last().expect("a watch")
    }

    fn hold(&mut self, number: u64, held: Held) -> String {
        self.held.push(held);
        format!("OK {number}")
    }
}

fn ok(_: ()) -> String {
    "OK".into()
}

fn found(is_found: bool) -> String {
    either(is_found, "OK", "NOT_FOUND")
}

fn matched(has_matched: bool) -> String {
    either(has_matched, "OK", "CAS_FAILED")
}
