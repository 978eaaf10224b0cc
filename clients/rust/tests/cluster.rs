//! Tests with the real cluster at APEX_SERVERS; without it they do nothing. They hold while leaders are killed. Those
//! that repeat something do so for APEX_SECONDS (default: 5).

mod common;

use apexkv::{ApexClient, Error, ReadFrom, Result, Scan, Transaction, WatchRequest, FOREVER};
use std::collections::HashMap;
use std::process::Command;
use std::sync::Mutex;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use std::{env, thread};

const PATIENCE: Duration = Duration::from_secs(30);

/// Gives a test a client, and a name that no earlier run has used.
fn on_a_cluster(name: &str, test: impl FnOnce(&ApexClient, &str) -> Result<()>) -> Result<()> {
    let name = format!("rust-{name}-{}", SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_nanos());
    env::var("APEX_SERVERS")
        .map_or(Ok(()), |servers| test(&ApexClient::connect(&servers)?.with_timeout(PATIENCE), &name))
}

/// Lets threads repeat a step, each at least once. A step gets the number of its thread. Adds up the results.
fn repeat(threads: usize, step: impl Fn(usize) -> Result<u64> + Sync) -> Result<u64> {
    let seconds = env::var("APEX_SECONDS").map_or(5, |text| text.parse().expect("seconds"));
    let end = Instant::now() + Duration::from_secs(seconds);
    let work = |thread| {
        let mut sum = step(thread)?;
        while Instant::now() < end {
            sum += step(thread)?;
        }
        Ok(sum)
    };
    thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|thread| scope.spawn(move || work(thread))).collect();
        workers.into_iter().map(|worker| worker.join().unwrap()).sum()
    })
}

fn number(client: &ApexClient, key: &str) -> Result<u64> {
    Ok(client.get(key)?.map_or(0, |text| text.parse().unwrap()))
}

#[test]
fn the_programs_of_the_readme_print_what_it_says() {
    for (name, source) in [
        ("hello", include_str!("../examples/hello.rs")),
        ("tour", include_str!("../examples/tour.rs")),
        ("carts", include_str!("../examples/carts.rs")),
    ] {
        let (_, behind) = include_str!("../README.md").split_once(&format!("{source}```\n\n```text\n")).expect(name);
        if name == "carts" && env::var("APEX_CARTS").is_err() {
            continue;
        }
        if let Ok(servers) = env::var("APEX_SERVERS") {
            let run = Command::new(common::example(name)).arg(servers).output().unwrap();
            assert!(run.status.success(), "{name}: {}", String::from_utf8_lossy(&run.stderr));
            assert_eq!(String::from_utf8_lossy(&run.stdout), behind.split("```").next().unwrap());
        }
    }
}

/// An increment that is applied twice makes the sum too high. So does a compare-and-set that is applied but says false.
#[test]
fn each_acknowledged_addition_is_counted_once() -> Result<()> {
    on_a_cluster("counter", |client, key| {
        client.put(key, "0")?;
        let added = repeat(4, |thread| {
            if thread == 0 {
                return client.increment(key, 1).map(|_| 1);
            }
            let item = client.get_item(key)?.expect("the counter");
            let next = (item.text().parse::<u64>().unwrap() + 1).to_string();
            match thread {
                1 => client.compare_and_set(key, Some(&item.value), next).map(u64::from),
                _ => client.compare_and_set_version(key, item.version, next).map(u64::from),
            }
        })?;
        assert_eq!(number(client, key)?, added);
        assert_eq!(number(&client.reading(ReadFrom::AnyReplica), key)?, added);
        Ok(())
    })
}

#[test]
fn holders_of_a_lock_count_without_a_comparison() -> Result<()> {
    on_a_cluster("lock", |client, name| {
        let (lock_name, key) = (format!("{{{name}}}:lock"), format!("{{{name}}}:counter"));
        let tokens = Mutex::new(HashMap::new());
        let added = repeat(3, |_| {
            let lock = client.lock(&lock_name)?;
            let next = number(client, &key)? + 1;
            match lock.fenced().put(&key, next.to_string()) {
                Err(Error::Fenced(_)) => return Ok(0), // the cluster was down for longer than the lock lives
                written => written?,
            }
            tokens.lock().unwrap().insert(next, lock.token());
            Ok(1)
        })?;
        assert!(added > 0);
        assert_eq!(number(client, &key)?, added);
        let tokens = tokens.into_inner().unwrap();
        assert!((1..added).all(|count| tokens[&count] < tokens[&(count + 1)]));
        Ok(())
    })
}

/// Each transaction changes two keys, and the window is small, so that a node can die in the middle of a version.
#[test]
fn a_watch_sees_each_change_once_and_in_order() -> Result<()> {
    const WRITERS: usize = 4;
    on_a_cluster("watch", |client, name| {
        let key = |writer, side| format!("{name}:{{{writer}}}:{side}");
        let watch = client.watch(WatchRequest::prefix(name).with_previous().with_window(4096))?;
        let write = || -> Result<u64> {
            let both = |writer| Transaction::new().increment(key(writer, "a"), 1).increment(key(writer, "b"), 1);
            let written = repeat(WRITERS, |writer| client.transact(&both(writer)).map(|_| 2))?;
            (0..WRITERS).try_for_each(|writer| client.put(key(writer, "end"), "1"))?;
            Ok(written + WRITERS as u64)
        };
        thread::scope(|scope| {
            let writing = scope.spawn(write);
            let (mut counts, mut versions, mut ends) = (HashMap::new(), HashMap::new(), 0);
            while ends < WRITERS {
                let event = watch.next(PATIENCE)?.expect("the next change");
                let count: &mut u64 = counts.entry(event.key.clone()).or_default();
                assert_eq!(event.previous_text().map_or(0, |text| text.parse().unwrap()), *count, "{event}");
                *count += 1;
                assert_eq!(event.text(), count.to_string(), "{event}");
                assert!(versions.insert(event.group, event.version) <= Some(event.version), "{event}");
                ends += usize::from(event.key.ends_with(b"end"));
            }
            assert_eq!(writing.join().unwrap(), Ok(counts.values().sum()));
            Ok(())
        })
    })
}

#[test]
fn closing_a_watch_ends_the_loop_of_its_reader() -> Result<()> {
    on_a_cluster("close", |client, key| {
        let watch = client.watch(key)?;
        thread::scope(|scope| {
            let reader = scope.spawn(|| watch.iter().count());
            watch.close();
            assert_eq!(reader.join().unwrap(), 0);
        });
        Ok(())
    })
}

#[test]
fn a_scan_merges_the_pages_of_all_groups() -> Result<()> {
    on_a_cluster("scan", |client, name| {
        let keys: Vec<Vec<u8>> = (0..1100).map(|place| format!("{name}:{place:04}").into_bytes()).collect();
        let pending: Vec<_> = keys.iter().map(|key| client.begin_put(key, key)).collect();
        pending.into_iter().try_for_each(|put| put?.wait())?;
        let values: Vec<_> = client.scan(name)?.map(|item| Ok(item?.value)).collect::<Result<_>>()?;
        assert_eq!(values, keys);
        let below = Scan::prefix(name).to(&keys[1000]).backwards().limit(700);
        let backwards: Vec<_> = client.keys(below)?.collect::<Result<_>>()?;
        assert!(backwards.iter().eq(keys[300..1000].iter().rev()));
        assert!(client.scan_atomic(name)?.iter().map(|item| &item.value).eq(&keys));
        assert!(matches!(client.delete_prefix(""), Err(Error::Invalid(_))));
        assert!(matches!(client.delete_range(name, ""), Err(Error::Invalid(_))));
        assert_eq!(client.delete_prefix(name)?, keys.len());
        assert_eq!(client.scan_atomic(name)?, []);
        Ok(())
    })
}

#[test]
fn a_value_of_a_mebibyte_comes_through_a_small_window() -> Result<()> {
    on_a_cluster("large", |client, key| {
        let value: Vec<u8> = (0..1 << 20).map(|place| (place % 251) as u8).collect();
        let watch = client.watch(WatchRequest::key(key).with_window(64 << 10))?;
        client.put(key, &value)?;
        assert!(watch.next(PATIENCE)?.expect("the change").value == value);
        assert_eq!(client.time_to_live(key)?, Some(FOREVER));
        client.delete(key).map(|was_there| assert!(was_there))
    })
}

#[test]
fn each_member_answers_at_its_address() -> Result<()> {
    on_a_cluster("members", |client, _| {
        client.describe()?.members.iter().try_for_each(|member| {
            assert_eq!(client.describe_at(&member.address)?.node, member.node);
            client.metrics_at(&member.address)?;
            client.ping_at(&member.address)
        })
    })
}
