//! What a transaction did, and how the server says it.

use super::clauses::{Clause, Section};
use crate::wire::{self, Answer, Fields};
use crate::{Error, Item, Result};
use std::borrow::Cow;

/// What a [`Transaction`](crate::Transaction) did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TransactionResult {
    /// True if all comparisons held; false if the operations after `otherwise` ran.
    pub succeeded: bool,
    /// One for each operation that ran, in order.
    pub results: Vec<OperationResult>,
}

/// The result of one operation of a [`Transaction`](crate::Transaction). Numbers that it does not have are 0.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OperationResult {
    /// False if the operation needs its key, and that was absent.
    pub found: bool,
    /// The version of the key's value. All values that one transaction sets in a group get the same.
    pub version: u64,
    /// Of a read: the version that the key had when it was created.
    pub created: u64,
    /// The sum of an increment, the length of the value that was set, or a time in milliseconds.
    pub number: i64,
    /// Of a read that found its key.
    pub value: Option<Vec<u8>>,
}

impl OperationResult {
    /// The value as text, if there is one. Bytes that are not UTF-8 are replaced.
    pub fn text(&self) -> Option<Cow<'_, str>> {
        self.value.as_deref().map(String::from_utf8_lossy)
    }

    fn read(fields: &mut Fields) -> Option<OperationResult> {
        let done = OperationResult { found: true, ..OperationResult::default() };
        match fields.u8()? {
            0 => Some(OperationResult::default()),
            1 => Some(done),
            2 => Some(OperationResult { version: fields.u64()?, number: fields.u64()? as i64, ..done }),
            3 => Item::read(fields).map(|Item { value, version, created }| OperationResult {
                value: Some(value),
                version,
                created,
                ..done
            }),
            _ => None,
        }
    }
}

/// How many results each branch of a transaction gives. Callers rely on that, so no other answer fits.
pub struct Shape {
    then: usize,
    /// None if the branch cannot run.
    otherwise: Option<usize>,
}

impl Shape {
    pub fn of(clauses: &[&Clause]) -> Shape {
        let count = |section| clauses.iter().filter(|clause| clause.section == section).count();
        let branches = clauses.iter().any(|clause| clause.kind.branches());
        Shape { then: count(Section::Then), otherwise: branches.then(|| count(Section::Else)) }
    }

    pub fn decode(&self, answer: &Answer) -> Option<Result<TransactionResult>> {
        answer.decode(wire::RESULTS, |fields| {
            let (succeeded, count) = match fields.u8()? {
                0 => (false, self.otherwise?),
                1 => (true, self.then),
                status => return aborted(status, fields.u8()?).map(Err),
            };
            let results = (0..count).map(|_| OperationResult::read(fields)).collect::<Option<_>>()?;
            Some(Ok(TransactionResult { succeeded, results }))
        })
    }
}

fn aborted(status: u8, clause: u8) -> Option<Error> {
    let (error, why): (fn(String) -> Error, _) = match status {
        2 => (Error::Failed, "NOT_A_NUMBER: an increment needs a decimal number of 64 bits, such as -12"),
        3 => (Error::Failed, "OVERFLOW: the sum of an increment does not fit into 64 bits"),
        4 => (Error::Fenced, "FENCED: the token does not hold the lock"),
        5 => (Error::Fenced, "LEASE_ENDED: the lease has expired, was revoked, or never began"),
        6 => (Error::Failed, "LEASE_FULL: a lease has at most 1,024 keys; begin another one"),
        7 => (Error::Failed, "NOT_A_LOCK: a key with this name has another value; choose a free name"),
        8 => (Error::Failed, "LOCK_FULL: 256 clients hold or want this lock; try again later"),
        9 => (Error::Failed, "NAME_TAKEN: a key with this name has another value; choose a free name"),
        _ => return None,
    };
    Some(error(format!("{why} (clause {clause}); nothing was changed")))
}
