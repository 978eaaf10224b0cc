//! The client itself, and its requests to nodes. Other modules add the requests on keys.

mod keys;
mod short_forms;

pub use keys::Item;
pub use short_forms::FOREVER;

use crate::core::Event;
use crate::era::Eras;
use crate::error::require;
use crate::handle::Handle;
use crate::login::{Access, Login, BEYOND_LOOPBACK};
use crate::monitor::after;
use crate::pending::pending;
use crate::request::{check_address, Request, Target};
use crate::wakers::Wakers;
use crate::wire::{self, Answer, Command, Payload};
use crate::{ClusterDescription, NodeMetrics, Pending, ReadFrom, Result, Tls};
use std::sync::Arc;
use std::time::Duration;

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(5);

/// A client of one cluster. Any number of threads may share it; their requests are pipelined.
///
/// Keys have 1 to 4,096 bytes, and values at most 1 MiB. Give them as text or as bytes. Each method can return an
/// [`Error`](crate::Error), which tells whether the request may have been applied.
///
/// Clones share connections and sessions. These end with the last clone, [`Watch`](crate::Watch),
/// [`Lease`](crate::Lease) or [`Lock`](crate::Lock).
#[derive(Clone, Debug)]
pub struct ApexClient {
    pub(crate) core: Arc<Handle>,
    wakers: Arc<Wakers>,
    pub(crate) timeout: Duration,
    read_from: ReadFrom,
    /// Each is the name of a lock, and a token that must hold it.
    pub(crate) fences: Vec<(Vec<u8>, u64)>,
    /// That of the oldest of them.
    pub(crate) fence_era: Option<u64>,
    pub(crate) eras: Arc<Eras>,
}

impl ApexClient {
    /// A client that knows one or more addresses, "host:port,host:port". It connects with the first request.
    pub fn connect(addresses: &str) -> Result<ApexClient> {
        ApexClient::start(addresses, Access::default())
    }

    /// The same with TLS, and never plain text.
    pub fn connect_tls(addresses: &str, tls: Tls) -> Result<ApexClient> {
        ApexClient::connect_as(addresses, Some(tls), Login::default())
    }

    /// The same as a user, with or without TLS.
    pub fn connect_as(addresses: &str, tls: Option<Tls>, login: Login) -> Result<ApexClient> {
        ApexClient::start(addresses, Access { tls, login })
    }

    fn start(addresses: &str, access: Access) -> Result<ApexClient> {
        let seeds: Vec<String> = addresses.split(',').map(|seed| seed.trim().to_owned()).collect();
        seeds.iter().try_for_each(|seed| check_address(seed))?;
        require(!seeds.iter().all(|seed| access.excludes(seed)), || BEYOND_LOOPBACK.into())?;
        let eras = Arc::new(Eras::new());
        let (core, wakers) = (Arc::new(Handle::start(seeds, access, Arc::clone(&eras))), Arc::default());
        Ok(ApexClient {
            core,
            wakers,
            timeout: DEFAULT_TIMEOUT,
            read_from: ReadFrom::Leader,
            fences: Vec::new(),
            fence_era: None,
            eras,
        })
    }

    /// A clone whose requests may take this long, with all their tries. Default: 5 seconds.
    #[must_use]
    pub fn with_timeout(&self, timeout: Duration) -> ApexClient {
        ApexClient { timeout, ..self.clone() }
    }

    /// A clone with another source for [`get`](ApexClient::get) and [`get_item`](ApexClient::get_item).
    #[must_use]
    pub fn reading(&self, from: ReadFrom) -> ApexClient {
        ApexClient { read_from: from, ..self.clone() }
    }

    /// A clone with a fencing token on all its writes and transactions. They end with
    /// [`Error::Fenced`](crate::Error::Fenced) unless the token holds the lock when they are applied. The lock and
    /// their keys must be in one group, unless the cluster allows cross-partition transactions.
    #[must_use]
    pub fn fenced(&self, lock: impl AsRef<[u8]>, token: u64) -> ApexClient {
        self.fenced_within(self.eras.present(), lock.as_ref(), token)
    }

    pub(crate) fn fenced_within(&self, era: u64, lock: &[u8], token: u64) -> ApexClient {
        let mut fenced = self.clone();
        fenced.fences.push((lock.to_vec(), token));
        fenced.fence_era = self.fence_era.into_iter().chain([era]).min();
        fenced
    }

    pub(crate) fn unfenced(&self) -> ApexClient {
        ApexClient { fences: Vec::new(), fence_era: None, ..self.clone() }
    }

    /// Ends all pending requests and watches, also those of clones, and closes the connections. Later requests fail.
    pub fn close(&self) {
        self.core.close();
    }

    /// Returns when some node has answered.
    pub fn ping(&self) -> Result<()> {
        self.ask_node(None, Command::Ping, pong)
    }

    /// Returns when the node at an address ("host:port") has answered.
    pub fn ping_at(&self, address: &str) -> Result<()> {
        self.ask_node(Some(address), Command::Ping, pong)
    }

    /// What some node counted since it was started.
    pub fn metrics(&self) -> Result<NodeMetrics> {
        self.ask_node(None, Command::Metrics, metrics)
    }

    /// What the node at an address ("host:port") counted since it was started.
    pub fn metrics_at(&self, address: &str) -> Result<NodeMetrics> {
        self.ask_node(Some(address), Command::Metrics, metrics)
    }

    /// What some node knows of the cluster.
    pub fn describe(&self) -> Result<ClusterDescription> {
        self.ask_node(None, Command::Describe, ClusterDescription::of)
    }

    /// What the node at an address ("host:port") knows of the cluster.
    pub fn describe_at(&self, address: &str) -> Result<ClusterDescription> {
        self.ask_node(Some(address), Command::Describe, ClusterDescription::of)
    }

    fn ask_node<T: Send + 'static>(
        &self,
        address: Option<&str>,
        command: Command,
        decode: fn(&Answer) -> Option<T>,
    ) -> Result<T> {
        address.map_or(Ok(()), check_address)?;
        let target = address.map_or(Target::AnyNode, |address| Target::Node(address.into()));
        self.ask(Request::new(command, target, Payload::default()), move |answer| decode(answer).map(Ok)).wait()
    }

    /// Submits a request. `decode` runs on the core's thread, and returns None for an answer that does not fit.
    pub(crate) fn ask<T: Send + 'static>(
        &self,
        request: Request,
        decode: impl Fn(&Answer) -> Option<Result<T>> + Send + 'static,
    ) -> Pending<T> {
        let (reply, pending) = pending(Arc::clone(&self.wakers), decode);
        self.core.send(Event::Submit(request, reply, after(self.timeout)));
        pending
    }
}

fn pong(answer: &Answer) -> Option<()> {
    answer.is(wire::PONG).then_some(())
}

fn metrics(answer: &Answer) -> Option<NodeMetrics> {
    answer.decode(wire::METRICS, NodeMetrics::read)
}
