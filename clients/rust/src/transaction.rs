//! Transactions: docs/guides/transactions.md tells what they do.

mod clauses;
mod results;

pub use results::{OperationResult, TransactionResult};

use crate::error::require;
use crate::monitor::HUNDRED_YEARS;
use crate::request::{check_key, check_positive, check_value};
use crate::{ApexClient, Error, Pending, Result};
use clauses::{Clause, Kind, Section};
use std::time::Duration;

/// Comparisons, operations for the case that all of them hold, and operations for the other case. The server does all
/// of it in one atomic step. Write the three parts in this order:
///
/// ```
/// let booking = apexkv::Transaction::new()
///     .if_absent("seat:{7}:owner")
///     .put("seat:{7}:owner", "ada")
///     .increment("seat:{7}:sales", 1)
///     .otherwise()
///     .get("seat:{7}:owner");
/// ```
///
/// Each operation sees what earlier ones did. Unless the cluster allows cross-partition transactions,
/// all keys must be in one group: give them the same part in braces. There
/// are at most 64 comparisons and operations. A time to live is 1 ms to 100 years. [`ApexClient::transact`] reports the
/// first wrong argument.
#[derive(Clone, Debug, Default)]
#[must_use = "a transaction does nothing until a client runs it"]
pub struct Transaction {
    clauses: Vec<Clause>,
    section: Section,
    problem: Option<Error>,
    /// Of one that a lock or lease has made.
    era: Option<u64>,
    is_renewal: bool,
    is_hedge: bool,
}

impl Transaction {
    /// A transaction without comparisons and operations.
    pub fn new() -> Transaction {
        Transaction::default()
    }

    /// Holds if the key is absent.
    pub fn if_absent(self, key: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Absent, key, Ok(0), [])
    }

    /// Holds if the key is present.
    pub fn if_present(self, key: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Present, key, Ok(0), [])
    }

    /// Holds if the key has this value.
    pub fn if_value(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Value, key, Ok(0), value)
    }

    /// Holds if the key has this version, which is 1 or more.
    pub fn if_version(self, key: impl AsRef<[u8]>, version: u64) -> Transaction {
        self.add(Kind::Version, key, positive("a version", version), [])
    }

    /// A guard: the whole transaction fails, unless this token holds the lock when it is applied.
    pub fn while_holding(self, lock: impl AsRef<[u8]>, token: u64) -> Transaction {
        self.add(Kind::Fence, lock, positive("a token", token), [])
    }

    /// A guard: the whole transaction fails, unless the lease lives. An id of 0 means any lease that has this name now.
    /// A transaction has at most one such guard.
    pub fn in_lease(self, name: impl AsRef<[u8]>, id: u64) -> Transaction {
        self.add(Kind::Lease, name, Ok(id), [])
    }

    /// The operations that follow run if a comparison does not hold.
    pub fn otherwise(mut self) -> Transaction {
        if self.section == Section::Else {
            self.problem.get_or_insert(Error::Invalid("a transaction has one else-part, not two".into()));
        }
        self.section = Section::Else;
        self
    }

    /// Reads a key. The result has its value and versions, if it is found.
    pub fn get(self, key: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Get, key, Ok(0), [])
    }

    /// Sets a key, which then does not expire. The result has its new version.
    pub fn put(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Put, key, Ok(0), value)
    }

    /// Sets a key that expires. The result has its new version.
    pub fn put_expiring(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, time_to_live: Duration) -> Transaction {
        self.add(Kind::Put, key, millis(time_to_live), value)
    }

    /// Sets a key that belongs to the lease of [`in_lease`](Transaction::in_lease), and so ends with it.
    pub fn put_leased(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::PutLeased, key, Ok(0), value)
    }

    /// Removes a key. The result tells whether it was found.
    pub fn delete(self, key: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Del, key, Ok(0), [])
    }

    /// Adds to the decimal number in a key; an absent key counts as 0. The number of the result is the sum. If the
    /// value is no number, or the sum does not fit into an `i64`, the whole transaction fails.
    pub fn increment(self, key: impl AsRef<[u8]>, delta: i64) -> Transaction {
        self.add(Kind::Incr, key, Ok(delta as u64), [])
    }

    /// Adds bytes at the end of a value; an absent key counts as empty. The number of the result is the new length.
    pub fn append(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Append, key, Ok(0), value)
    }

    /// Lets a key expire after this time from now. The result tells whether it was found.
    pub fn expire(self, key: impl AsRef<[u8]>, time_to_live: Duration) -> Transaction {
        self.add(Kind::Expire, key, millis(time_to_live), [])
    }

    /// Lets a key never expire. The result tells whether it was found.
    pub fn persist(self, key: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Persist, key, Ok(0), [])
    }

    /// Reads how long a key still lives. The number of the result is that time in milliseconds, or -1 if the key does
    /// not expire.
    pub fn time_to_live(self, key: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Ttl, key, Ok(0), [])
    }

    /// Begins a lease, whose first key is its name. The version of the result is its id. Like
    /// [`renew`](Transaction::renew) and [`revoke`](Transaction::revoke), it must be the only operation.
    pub fn grant(self, name: impl AsRef<[u8]>, time_to_live: Duration) -> Transaction {
        self.add(Kind::Grant, name, millis(time_to_live), [])
    }

    /// Lets a lease live for this time from now. The result tells whether it was found.
    pub fn renew(self, name: impl AsRef<[u8]>, time_to_live: Duration) -> Transaction {
        self.add(Kind::Renew, name, millis(time_to_live), [])
    }

    /// Removes all keys of a lease. The result tells whether it was found.
    pub fn revoke(self, name: impl AsRef<[u8]>) -> Transaction {
        self.add(Kind::Revoke, name, Ok(0), [])
    }

    /// Joins the queue of a lock with a ticket, and does not wait. The version of the result is the ticket's token. Its
    /// number is 0 if the ticket holds the lock. Otherwise it tells after how many milliseconds all earlier tickets
    /// expire, unless they are renewed.
    pub fn take_ticket(self, name: impl AsRef<[u8]>, time_to_live: Duration) -> Transaction {
        self.add(Kind::Lock, name, millis(time_to_live), [])
    }

    /// Lets a ticket live for its whole time again. If it is found, the result is that of
    /// [`take_ticket`](Transaction::take_ticket).
    pub fn renew_ticket(self, name: impl AsRef<[u8]>, token: u64) -> Transaction {
        self.add(Kind::RenewLock, name, positive("a token", token), [])
    }

    /// Removes a ticket, whether it holds the lock or waits. The result tells whether it was found.
    pub fn drop_ticket(self, name: impl AsRef<[u8]>, token: u64) -> Transaction {
        self.add(Kind::Unlock, name, positive("a token", token), [])
    }

    fn add(mut self, kind: Kind, key: impl AsRef<[u8]>, number: Result<u64>, value: impl AsRef<[u8]>) -> Transaction {
        match self.clause(kind, key.as_ref(), number, value.as_ref()) {
            Ok(clause) => {
                self.section = clause.section;
                self.clauses.push(clause);
            }
            Err(problem) => self.problem = self.problem.or(Some(problem)),
        }
        self
    }

    fn clause(&self, kind: Kind, key: &[u8], number: Result<u64>, value: &[u8]) -> Result<Clause> {
        check_key(key)?;
        check_value(value)?;
        let section = if kind.compares() { Section::If } else { self.section.max(Section::Then) };
        require(section >= self.section, || "comparisons come before all operations, not after one".into())?;
        Ok(Clause { section, kind, key: key.to_vec(), number: number?, value: value.to_vec() })
    }

    /// Lets it fail as fenced instead of being sent after an era.
    pub(crate) fn within(self, era: u64) -> Transaction {
        Transaction { era: Some(era), ..self }
    }

    /// Marks the renewal of a lease or lock. It may be applied twice, so it is sent like a read: without a session.
    pub(crate) fn into_renewal(self) -> Transaction {
        Transaction { is_renewal: true, ..self }
    }

    /// A copy of a late renewal, which is sent on a new connection.
    pub(crate) fn hedge(&self) -> Transaction {
        Transaction { is_hedge: true, ..self.clone() }
    }

    fn checked(&self) -> Result<&[Clause]> {
        self.problem.clone().map_or(Ok(&self.clauses), Err)
    }
}

fn positive(what: &str, number: u64) -> Result<u64> {
    check_positive(what, number).map(|()| number)
}

/// Rounded up, so that no key expires sooner than it was asked to.
fn millis(time_to_live: Duration) -> Result<u64> {
    require(!time_to_live.is_zero() && time_to_live <= HUNDRED_YEARS, || {
        format!("a time to live is 1 ms to 100 years, not {time_to_live:?}")
    })?;
    Ok((time_to_live + Duration::from_nanos(999_999)).as_millis() as u64)
}

/// Transactions.
impl ApexClient {
    /// Runs a transaction, atomically and at most once. It fails if it spans groups but may not, or if an increment
    /// fails.
    pub fn transact(&self, transaction: &Transaction) -> Result<TransactionResult> {
        self.begin_transact(transaction)?.wait()
    }

    /// Begins a [`transact`](ApexClient::transact), and returns at once.
    pub fn begin_transact(&self, transaction: &Transaction) -> Result<Pending<TransactionResult>> {
        self.begin_short_form(transaction, |result| result)
    }

    /// Begins a transaction whose caller wants only a part of the result.
    pub(crate) fn begin_short_form<T: Send + 'static>(
        &self,
        transaction: &Transaction,
        part: fn(TransactionResult) -> T,
    ) -> Result<Pending<T>> {
        let guards = self.fences.iter().fold(Transaction::new(), |all, (lock, token)| all.while_holding(lock, *token));
        let clauses: Vec<&Clause> = guards.checked()?.iter().chain(transaction.checked()?).collect();
        let shape = results::Shape::of(&clauses);
        let mut request = clauses::request(&clauses)?;
        request.era = self.fence_era.into_iter().chain(transaction.era).min();
        request.is_renewal = transaction.is_renewal;
        request.is_hedge = transaction.is_hedge;
        request.is_write &= !transaction.is_renewal;
        Ok(self.ask(request, move |answer| Some(shape.decode(answer)?.map(part))))
    }
}
