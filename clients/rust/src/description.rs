//! What a node tells of itself and of its cluster.

use crate::wire::{self, Answer, Fields};
use crate::Placement;
use std::time::Duration;

const VERSION: u16 = 2;

/// In the place of an incarnation.
pub(crate) const NOT_KNOWN_YET: u64 = u64::MAX;

/// What one node counted since it was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeMetrics {
    /// How many reads it has answered.
    pub gets: u64,
    /// How many writes and transactions it has answered.
    pub puts: u64,
    /// The 99th percentile of the time of a read.
    pub p99_get: Duration,
    /// The 99th percentile of the time of a write.
    pub p99_put: Duration,
}

impl NodeMetrics {
    pub(crate) fn read(fields: &mut Fields) -> Option<NodeMetrics> {
        Some(NodeMetrics {
            gets: fields.u64()?,
            puts: fields.u64()?,
            p99_get: Duration::from_micros(fields.u64()?),
            p99_put: Duration::from_micros(fields.u64()?),
        })
    }
}

/// What one node knows of its cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ClusterDescription {
    /// The cluster's id, the same on all its nodes.
    pub cluster: u128,
    /// The node that answered.
    pub node: u32,
    /// Which group has which key.
    pub placement: Placement,
    /// All nodes; at least one.
    pub members: Vec<Member>,
    /// All groups that hold keys.
    pub groups: Vec<GroupStatus>,
    pub(crate) incarnation: u64,
}

/// One node of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// Its id. A server that joins gets a higher one than all before it.
    pub node: u32,
    /// The "host:port" that the other nodes use for it.
    pub address: String,
}

/// What the answering node knows of one group.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupStatus {
    /// Its number, from 1.
    pub group: u64,
    /// The node that leads it, if that is known.
    pub leader: Option<u32>,
}

impl ClusterDescription {
    /// The address of a node, or None if no member has this id.
    pub fn address_of(&self, node: u32) -> Option<&str> {
        self.members.iter().find(|member| member.node == node).map(|member| member.address.as_str())
    }

    pub(crate) fn of(answer: &Answer) -> Option<ClusterDescription> {
        answer.decode(wire::DESCRIPTION, |fields| {
            fields.u16().filter(|&version| version == VERSION)?;
            fields.u16()?;
            let mut own = Fields(fields.string()?);
            let description = ClusterDescription {
                cluster: u128::from(own.u64()?) << 64 | u128::from(own.u64()?),
                node: own.u32()?,
                incarnation: incarnation(own)?,
                placement: Placement::new(table(fields, |row| row.u64())?)?,
                members: table(fields, |row| Some(Member { node: row.u32()?, address: row.text()? }))?,
                groups: table(fields, |row| {
                    Some(GroupStatus { group: row.u64()?, leader: Some(row.u32()?).filter(|&node| node > 0) })
                })?,
            };
            fields.rest(); // a later server may have more tables
            (!description.members.is_empty()).then_some(description)
        })
    }
}

/// From what follows the node's id in its row.
fn incarnation(mut row: Fields) -> Option<u64> {
    let (_state_and_counters, _disk_mode, _snapshot_bytes) = (row.bytes(68)?, row.string()?, row.u64()?);
    row.u64()
}

/// Reads the first fields of each row, and skips the others.
fn table<T>(fields: &mut Fields, read: impl Fn(&mut Fields) -> Option<T>) -> Option<Vec<T>> {
    (0..fields.u32()?).map(|_| read(&mut Fields(fields.string()?))).collect()
}
