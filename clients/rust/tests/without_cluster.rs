//! Tests that need no real cluster.

mod common;

use apexkv::{
    ApexClient, Error, Lease, Lock, Login, MergedScan, Pending, Scan, Transaction, Watch, WatchPosition, WatchRequest,
};
use std::future::Future;
use std::net::TcpListener;
use std::pin::Pin;
use std::process::Command;
use std::sync::mpsc::{sync_channel, SyncSender};
use std::sync::Arc;
use std::task::{Context, Poll, Wake};
use std::thread::{self, Thread};
use std::time::Duration;

fn without_a_cluster() -> ApexClient {
    ApexClient::connect("127.0.0.1:1").unwrap().with_timeout(Duration::from_millis(100))
}

#[test]
fn a_secret_needs_tls_or_a_seed_on_loopback() {
    let refused = ApexClient::connect_as("192.0.2.1:7001", None, Login::token("t")).err().unwrap();
    assert!(refused.to_string().contains("allow_plain_text"), "{refused}");
    assert!(ApexClient::connect_as("192.0.2.1:7001", None, Login::token("t").allow_plain_text()).is_ok());
    assert!(ApexClient::connect_as("192.0.2.1:7001,localhost:1", None, Login::token("t")).is_ok());
}

#[test]
fn it_passes_the_dialogues_that_all_clients_have_to_pass() {
    let run = Command::new("python3").arg("../conformance/run.py").arg(common::example("driver")).output();
    let run = run.expect("Python 3");
    let out = String::from_utf8_lossy(&run.stdout);
    assert!(run.status.success() && out.contains(" passed, 0 failed"), "{out}");
}

#[test]
fn wrong_arguments_are_refused_with_a_reason() {
    let client = without_a_cluster();
    let transact = |transaction: Transaction| client.transact(&transaction).err();
    let largest = vec![0; 1 << 20];
    for (error, reason) in [
        (ApexClient::connect("nowhere").err(), "expected host:port"),
        (client.metrics_at("host:0").err(), "expected host:port"),
        (client.get("").err(), "a key has 1 to 4096 bytes, not 0"),
        (client.put("k", vec![0; (1 << 20) + 1]).err(), "at most 1048576 bytes"),
        (client.compare_and_set("k", Some(&largest), &largest).err(), "at most 2 MiB"),
        (client.compare_and_set_version("k", 0, "v").err(), "a version is 1 to"),
        (client.expire("k", Duration::ZERO).err(), "1 ms to 100 years"),
        (client.fenced("lock", 0).put("k", "v").err(), "a token is 1 to"),
        (transact(Transaction::new()), "1 to 64 comparisons and operations, not 0"),
        (transact((0..65).fold(Transaction::new(), |many, _| many.get("k"))), "not 65"),
        (transact(Transaction::new().get("k").if_absent("k")), "comparisons come before"),
        (transact(Transaction::new().otherwise().otherwise()), "one else-part"),
        (client.scan(Scan::all().limit(0)).err(), "a limit is 1 or more"),
        (client.watch(WatchRequest::prefix("a").after(1)).err(), "needs a position"),
        (client.watch(WatchRequest::key("a").with_window(1)).err(), "64 bytes to 16 MiB"),
        (client.lease("l", Duration::from_millis(99)).err(), "100 ms to a day"),
        (client.keyspace("").get("k").err(), "name has 1 to 32 bytes, not 0"),
        (client.keyspace("carts").get([0; 4091]).err(), "1 to 4090 bytes"),
        (client.fenced("lock", 1).keyspace("carts").delete("k").err(), "can't check a fencing token"),
        ("1:2,3".parse::<WatchPosition>().err(), "such as 1:57,2:13"),
    ] {
        let error = error.expect(reason);
        assert!(matches!(&error, Error::Invalid(message) if message.contains(reason)), "{error}");
    }
}

#[test]
fn a_timeout_tells_what_went_wrong() {
    match without_a_cluster().with_timeout(Duration::from_secs(1)).put("k", "v") {
        Err(Error::Failed(message)) => assert!(message.contains("TIMEOUT") && message.contains("refused"), "{message}"),
        other => panic!("nobody serves there, but got {other:?}"),
    }
}

#[test]
fn closing_ends_pending_and_later_requests_of_all_clones() {
    let client = without_a_cluster().with_timeout(apexkv::FOREVER);
    let pending = client.begin_put("k", "v").unwrap();
    client.clone().close();
    for error in [pending.wait().unwrap_err(), client.get("k").unwrap_err(), client.watch("k").unwrap_err()] {
        assert!(matches!(error, Error::Failed(_)) && error.word() == "CLOSED", "{error}");
    }
}

#[test]
fn a_pending_request_wakes_the_task_that_awaits_it() {
    struct Unpark(Thread);
    impl Wake for Unpark {
        fn wake(self: Arc<Self>) {
            self.0.unpark();
        }
    }
    let (client, waker) = (without_a_cluster(), Arc::new(Unpark(thread::current())).into());
    let mut pending = client.begin_get("k").unwrap();
    loop {
        match Pin::new(&mut pending).poll(&mut Context::from_waker(&waker)) {
            Poll::Pending => thread::park(),
            Poll::Ready(result) => return assert_eq!(result.unwrap_err().word(), "TIMEOUT"),
        }
    }
}

/// A waker that drops a task with a lock does this: the release is a request.
#[test]
fn a_waker_may_wait_for_a_request_also_after_another_one_has_panicked() {
    struct Panics;
    impl Wake for Panics {
        fn wake(self: Arc<Self>) {
            panic!("as this test wants");
        }
    }
    struct Asks(ApexClient, SyncSender<Error>);
    impl Wake for Asks {
        fn wake(self: Arc<Self>) {
            self.1.send(self.0.get("k").unwrap_err()).unwrap();
        }
    }
    let (client, (report, reported)) = (without_a_cluster(), sync_channel(1));
    for waker in [Arc::new(Panics).into(), Arc::new(Asks(client.clone(), report)).into()] {
        let is_woken_later =
            |mut pending: Pending<_>| Pin::new(&mut pending).poll(&mut Context::from_waker(&waker)).is_pending();
        assert!((0..100).any(|_| is_woken_later(client.begin_get("k").unwrap())), "requests end at once");
    }
    assert_eq!(reported.recv_timeout(Duration::from_secs(10)).unwrap().word(), "TIMEOUT");
}

/// Otherwise the client would take that node's cluster for its own, and write there.
#[test]
fn a_node_that_is_no_seed_is_not_asked_before_a_seed_has_answered() {
    let stranger = TcpListener::bind("127.0.0.1:0").unwrap();
    let error = without_a_cluster().ping_at(&stranger.local_addr().unwrap().to_string()).unwrap_err();
    assert_eq!(error.word(), "TIMEOUT");
    stranger.set_nonblocking(true).unwrap();
    assert!(stranger.accept().is_err(), "the client has connected");
}

#[test]
fn a_position_is_the_same_after_it_was_text() {
    for text in ["1:57", "1:57,2:13+2@0f3c2a1b"] {
        assert_eq!(text.parse::<WatchPosition>().unwrap().to_string(), text);
    }
}

#[test]
fn threads_can_share_everything() {
    fn is_shared<T: Send + Sync>() {}
    is_shared::<(ApexClient, Pending<()>, MergedScan, Watch, Lease, Lock, Error)>();
}

/// Only has to compile. Without `use<S>`, the returned iterators would borrow `self`.
#[test]
fn key_iterators_outlive_the_client_and_the_keyspace() {
    type Keys = Box<dyn Iterator<Item = apexkv::Result<Vec<u8>>>>;
    let _ = |client: ApexClient| -> apexkv::Result<Keys> { Ok(Box::new(client.keys("k")?)) };
    let _ = |keyspace: apexkv::QuorumKeyspace| -> apexkv::Result<Keys> { Ok(Box::new(keyspace.keys("k")?)) };
}
