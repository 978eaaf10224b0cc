//! Comparisons and operations as they go over the wire.

use crate::error::require;
use crate::request::Request;
use crate::wire::{Command, Payload};
use crate::Result;

const MOST_CLAUSES: usize = 64;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    #[default]
    If = 0,
    Then = 1,
    Else = 2,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Absent = 0x00,
    Value = 0x01,
    Version = 0x02,
    Present = 0x03,
    Fence = 0x04,
    Lease = 0x05,
    Get = 0x10,
    Put = 0x11,
    Del = 0x12,
    Incr = 0x13,
    Append = 0x14,
    Expire = 0x15,
    Persist = 0x16,
    Ttl = 0x17,
    Grant = 0x18,
    PutLeased = 0x19,
    Renew = 0x1A,
    Revoke = 0x1B,
    Lock = 0x1C,
    RenewLock = 0x1D,
    Unlock = 0x1E,
}

impl Kind {
    pub fn compares(self) -> bool {
        self < Kind::Get
    }

    /// Whether it is a comparison that can make the else-operations run. If a guard does not hold, nothing runs.
    pub fn branches(self) -> bool {
        self < Kind::Fence
    }

    fn writes(self) -> bool {
        !self.compares() && !matches!(self, Kind::Get | Kind::Ttl)
    }
}

#[derive(Clone, Debug)]
pub struct Clause {
    pub section: Section,
    pub kind: Kind,
    pub key: Vec<u8>,
    pub number: u64,
    pub value: Vec<u8>,
}

/// The TXN of some clauses. One that only reads needs no session, and its outcome is never unknown.
pub fn request(clauses: &[&Clause]) -> Result<Request> {
    let count = clauses.len();
    require((1..=MOST_CLAUSES).contains(&count), || {
        format!("a transaction has 1 to {MOST_CLAUSES} comparisons and operations, not {count}")
    })?;
    let payload = clauses.iter().fold(Payload::default(), |payload, clause| {
        let Clause { section, kind, key, number, value } = clause;
        payload.string(key).u8(*section as u8).u8(*kind as u8).u64(*number).string(value)
    });
    Request::on_key(Command::Txn, &clauses[0].key, payload, clauses.iter().any(|clause| clause.kind.writes()))
}
