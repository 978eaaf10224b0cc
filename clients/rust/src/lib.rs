#![doc = include_str!("../README.md")]
#![forbid(unsafe_code)]
#![warn(missing_docs, missing_debug_implementations)]

mod client;
mod connection;
mod core;
mod description;
mod era;
mod error;
mod handle;
mod keyspace;
mod lease;
mod lock;
mod login;
mod monitor;
mod pending;
mod placement;
mod renewals;
mod request;
mod scan;
mod tls;
mod transaction;
mod wakers;
mod watch;
mod wire;

pub use client::{ApexClient, Item, FOREVER};
pub use description::{ClusterDescription, GroupStatus, Member, NodeMetrics};
pub use error::{Error, Result};
pub use keyspace::{QuorumKeyspace, Stamped, WriteStamp};
pub use lease::Lease;
pub use lock::Lock;
pub use login::Login;
pub use pending::Pending;
pub use placement::Placement;
pub use request::ReadFrom;
pub use scan::{KeyValue, MergedScan, Page, Scan};
pub use tls::{Connection, Tls};
pub use transaction::{OperationResult, Transaction, TransactionResult};
pub use watch::{EventKind, Events, Watch, WatchEvent, WatchPosition, WatchRequest};
