use super::position::{digest, Place};
use crate::error::require;
use crate::placement::tag;
use crate::request::{check_bound, check_key};
use crate::wire::Payload;
use crate::{Error, Placement, Result, WatchPosition};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

const PREFIX: u8 = 1;
const PREVIOUS: u8 = 2;
const FROM_NOW: u8 = 4;
const TICKET: u8 = 8;
const WINDOW_BYTES: RangeInclusive<usize> = 64..=16 << 20;
const DEFAULT_WINDOW_BYTES: usize = 256 << 10;

/// What to watch, and from when. Default: from now, without previous values.
#[derive(Clone, Debug)]
#[must_use = "nothing is watched until a client takes the request"]
pub struct WatchRequest {
    key: Vec<u8>,
    is_prefix: bool,
    start: Start,
    pub(crate) wants_previous: bool,
    pub(crate) window_bytes: usize,
    /// Of a lock waiter, for which nodes omit the changes that do not concern it.
    token: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Start {
    Now,
    Version(u64),
    Position(WatchPosition),
}

impl WatchRequest {
    /// Watches one key.
    pub fn key(key: impl AsRef<[u8]>) -> WatchRequest {
        WatchRequest {
            key: key.as_ref().to_vec(),
            is_prefix: false,
            start: Start::Now,
            wants_previous: false,
            window_bytes: DEFAULT_WINDOW_BYTES,
            token: None,
        }
    }

    /// Watches all keys that begin with a prefix of 0 to 4,096 bytes, in all groups.
    pub fn prefix(prefix: impl AsRef<[u8]>) -> WatchRequest {
        WatchRequest { is_prefix: true, ..WatchRequest::key(prefix) }
    }

    /// Watches a lock for one of its waiters.
    pub(crate) fn ticket(lock: &[u8], token: u64) -> WatchRequest {
        WatchRequest { token: Some(token), ..WatchRequest::key(lock) }
    }

    /// Each event also has the value that the key had before.
    pub fn with_previous(self) -> WatchRequest {
        WatchRequest { wants_previous: true, ..self }
    }

    /// Begins with the first change whose version is higher. It is for a key, or a prefix with a part in braces. If the
    /// key still has this version, the watch needs no history, however old the version is.
    pub fn after(self, version: u64) -> WatchRequest {
        WatchRequest { start: Start::Version(version), ..self }
    }

    /// Goes on where an earlier watch of the same key or prefix was.
    pub fn after_position(self, position: WatchPosition) -> WatchRequest {
        WatchRequest { start: Start::Position(position), ..self }
    }

    /// Sets how many bytes of changes a node may send ahead of the reader, for each group: 64 to 16 MiB. Longer changes
    /// come in pieces. Default: 256 KiB.
    pub fn with_window(self, bytes: usize) -> WatchRequest {
        WatchRequest { window_bytes: bytes, ..self }
    }

    pub(super) fn check(&self) -> Result<()> {
        (if self.is_prefix { check_bound } else { check_key })(&self.key)?;
        let bytes = self.window_bytes;
        require(WINDOW_BYTES.contains(&bytes), || format!("a window is 64 bytes to 16 MiB, not {bytes} bytes"))?;
        if let Start::Version(version) = self.start {
            require(version <= i64::MAX as u64, || format!("a version is below 2^63, not {version}"))?;
            require(!self.is_prefix || tag(&self.key).is_some(), || {
                "each group counts its own versions, so a prefix without a part in braces needs a position".into()
            })?;
        }
        Ok(())
    }

    pub(super) fn groups(&self, placement: &Placement) -> Vec<u64> {
        if self.is_prefix {
            placement.groups_of_prefix(&self.key)
        } else {
            vec![placement.group_of(&self.key)]
        }
    }

    /// False if its position is of another cluster. One that an older client has made names only the id.
    pub(super) fn fits(&self, (cluster, incarnation): (u128, u64)) -> bool {
        match &self.start {
            Start::Position(position) => {
                [0, digest(cluster, incarnation), digest(cluster, 0)].contains(&position.digest)
            }
            _ => true,
        }
    }

    /// Where it begins in each of its groups; None if it is from now.
    pub(super) fn places(&self, groups: &[u64], cluster: (u128, u64)) -> Result<Option<BTreeMap<u64, Place>>> {
        let place = |group: u64| match &self.start {
            Start::Now => Ok(None),
            Start::Version(version) => Ok(Some((group, Place { version: *version, seen: 0 }))),
            Start::Position(_) if !self.fits(cluster) => {
                Err(Error::history_gone("the position is of another cluster, or from before a restore", group, 0))
            }
            Start::Position(position) => match position.places.get(&group) {
                Some(&place) => Ok(Some((group, place))),
                None => {
                    Err(Error::Failed(format!("MALFORMED: the position lacks group {group}; it is of another watch")))
                }
            },
        };
        groups.iter().copied().map(place).collect()
    }

    /// Of a WATCH. `is_first` says that no node has taken it yet.
    pub(crate) fn payload(&self, group: u64, after: u64, is_first: bool, credit: usize) -> Payload {
        let options = u8::from(self.is_prefix) * PREFIX
            + u8::from(self.wants_previous) * PREVIOUS
            + u8::from(is_first && self.start == Start::Now) * FROM_NOW
            + u8::from(self.token.is_some()) * TICKET;
        let head = Payload::default().u64(group).u64(after).u32(credit as u32).u8(options);
        self.token.into_iter().fold(head.string(&self.key), Payload::u64)
    }
}

impl From<&str> for WatchRequest {
    fn from(key: &str) -> WatchRequest {
        WatchRequest::key(key)
    }
}
