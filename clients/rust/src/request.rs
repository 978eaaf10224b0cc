//! Requests as the core takes them, and the checks of their arguments.

use crate::error::require;
use crate::wire::{self, Answer, Command, Payload, MAX_KEY_BYTES, MAX_PAYLOAD_BYTES, MAX_VALUE_BYTES};
use crate::Result;

/// What stands before a write under a session: group, session, number, lowest unanswered number, and command.
const SESSION_HEAD_BYTES: usize = 33;

/// Who answers a read; see [`ApexClient::reading`](crate::ApexClient::reading).
///
/// Except for `Leader`, the client sends reads to the addresses that you gave it, in turn. So name the nearest server
/// to save time, or all servers to spread the load. If one cannot answer, another node does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReadFrom {
    /// The leader of the key's group. The read is linearizable.
    #[default]
    Leader,
    /// Any replica, after it has asked the leader how far the log is committed. The read is linearizable.
    AnyReplica,
    /// Any voting replica, at once, also if there is no leader. The read is *not* linearizable: the value may be of
    /// any age, and older than one that was read before.
    Stale,
}

impl ReadFrom {
    pub(crate) fn flag(self) -> u8 {
        match self {
            ReadFrom::Leader => 0,
            ReadFrom::AnyReplica => wire::FLAG_REPLICA,
            ReadFrom::Stale => wire::FLAG_STALE,
        }
    }
}

/// Where a request goes.
pub enum Target {
    /// To the group of the key that has this hash.
    Key(u64),
    Group(u64),
    AnyNode,
    /// To the node for the key of a quorum keyspace that has this hash.
    Coordinator(u64),
    /// To the node at this address.
    Node(String),
}

pub struct Request {
    pub command: Command,
    pub target: Target,
    /// Without a session.
    pub payload: Vec<u8>,
    pub is_write: bool,
    /// Of a lease or lock. The limits of pending requests do not apply.
    pub is_renewal: bool,
    /// A copy of a late renewal, which is sent on a new connection.
    pub is_hedge: bool,
    pub read_from: ReadFrom,
    /// Of the oldest token or lease id that it carries.
    pub era: Option<u64>,
}

impl Request {
    /// A request that changes no key.
    pub fn new(command: Command, target: Target, payload: Payload) -> Request {
        let (payload, read_from) = (payload.0, ReadFrom::Leader);
        Request { command, target, payload, is_write: false, is_renewal: false, is_hedge: false, read_from, era: None }
    }

    /// A request whose payload begins with this key.
    pub fn on_key(command: Command, key: &[u8], payload: Payload, is_write: bool) -> Result<Request> {
        check_key(key)?;
        let bytes = SESSION_HEAD_BYTES + payload.0.len();
        require(bytes <= MAX_PAYLOAD_BYTES, || format!("a request has at most 2 MiB, not {bytes} bytes"))?;
        Ok(Request { is_write, ..Request::new(command, Target::Key(crate::placement::hash(key)), payload) })
    }

    /// Asks a group's leader how far the group is. [`index_in`] reads the answer.
    pub fn read_index(group: u64) -> Request {
        Request::new(Command::ReadIndex, Target::Group(group), Payload::default().u64(group))
    }
}

pub fn index_in(answer: &Answer) -> Option<u64> {
    answer.decode(wire::INDEX, |fields| fields.u64())
}

pub fn check_key(key: &[u8]) -> Result<()> {
    check_length("a key", key, MAX_KEY_BYTES)
}

pub fn check_length(what: &str, given: &[u8], most: usize) -> Result<()> {
    let bytes = given.len();
    require((1..=most).contains(&bytes), || format!("{what} has 1 to {most} bytes, not {bytes}"))
}

pub fn check_bound(bound: &[u8]) -> Result<()> {
    let bytes = bound.len();
    require(bytes <= MAX_KEY_BYTES, || format!("a prefix or bound has at most {MAX_KEY_BYTES} bytes, not {bytes}"))
}

pub fn check_value(value: &[u8]) -> Result<()> {
    let bytes = value.len();
    require(bytes <= MAX_VALUE_BYTES, || format!("a value has at most {MAX_VALUE_BYTES} bytes, not {bytes}"))
}

/// For versions, tokens and groups, which the server counts from 1 with 63 bits.
pub fn check_positive(what: &str, number: u64) -> Result<()> {
    require((1..=i64::MAX as u64).contains(&number), || format!("{what} is 1 to 2^63 - 1, not {number}"))
}

pub fn check_address(text: &str) -> Result<()> {
    let port = text.rsplit_once(':').filter(|(host, _)| !host.is_empty()).and_then(|(_, port)| port.parse().ok());
    require(matches!(port, Some(1..=u16::MAX)), || {
        format!("'{text}' is not an address: expected host:port, for example 127.0.0.1:7001")
    })
}
