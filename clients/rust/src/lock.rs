//! Locks: docs/guides/locks.md tells how they work. A lock is a key whose value is a queue of tickets.

use crate::monitor::{after, until};
use crate::renewals::{check_time_to_live, Renewals, Terms};
use crate::wire::Fields;
use crate::{ApexClient, Error, OperationResult, Result, Transaction, Watch, WatchRequest, FOREVER};
use std::time::{Duration, Instant};

/// No ticket has this token.
const NO_TOKEN: u64 = i64::MAX as u64;

/// Locks. The name of a lock is a key that nothing else uses. At most 256 clients can hold or want it.
impl ApexClient {
    /// Waits for a lock as long as it takes. It has the [usual time to live](Lock::USUAL_TIME_TO_LIVE).
    pub fn lock(&self, name: impl AsRef<[u8]>) -> Result<Lock> {
        self.lock_with_time_to_live(name, Lock::USUAL_TIME_TO_LIVE)
    }

    /// Waits for a lock as long as it takes; see [`try_lock`](ApexClient::try_lock).
    pub fn lock_with_time_to_live(&self, name: impl AsRef<[u8]>, time_to_live: Duration) -> Result<Lock> {
        Ok(self.try_lock(name, time_to_live, FOREVER)?.expect("a wait without an end"))
    }

    /// Waits for a lock. Clients get it in the order of their requests. It outlives the last renewal by `time_to_live`:
    /// 100 ms to a day.
    ///
    /// Returns None if earlier clients take longer than `patience`, which may be zero. A cluster that does not answer
    /// can add the time of three requests. After an error, the caller does not hold the lock.
    pub fn try_lock(&self, name: impl AsRef<[u8]>, time_to_live: Duration, patience: Duration) -> Result<Option<Lock>> {
        check_time_to_live(time_to_live)?;
        let deadline = after(patience);
        // A ticket that is lost while it waits is replaced by a new one, at the end of the queue.
        while let Some((ticket, taken)) = self.take_ticket(name.as_ref(), time_to_live, !patience.is_zero())? {
            let has_turn = taken.number == 0 || ticket.await_turn(time_to_live, deadline)?;
            if has_turn && !ticket.is_lost() {
                return Ok(Some(ticket));
            }
            if until(deadline).is_zero() {
                break;
            }
        }
        Ok(None)
    }

    /// A caller that does not wait takes a ticket only for a free lock, because it would be in the way of others.
    fn take_ticket(&self, name: &[u8], time_to_live: Duration, waits: bool) -> Result<Option<(Lock, OperationResult)>> {
        let request = if waits { Transaction::new() } else { Transaction::new().if_absent(name) };
        // The renewal finds nothing, but it fails if the key is no lock.
        let request = request.take_ticket(name, time_to_live).otherwise().renew_ticket(name, NO_TOKEN);
        let asked_at = Instant::now();
        let mut done = self.transact(&request)?;
        Ok(done.succeeded.then(|| {
            let taken = done.results.swap_remove(0);
            let token = taken.version;
            let renewal = Transaction::new().renew_ticket(name, token);
            let terms = Terms {
                time_to_live,
                era: self.eras.present(),
                renewal,
                release: Transaction::new().drop_ticket(name, token),
            };
            let renewals = Renewals::begin(self, terms, asked_at);
            (Lock { client: self.clone(), name: name.to_vec(), token, renewals }, taken)
        }))
    }
}

/// A lock that this client holds and renews. Dropping it is a [`close`](Lock::close). It is not reentrant, and belongs
/// to no thread.
///
/// A process can stand still for longer than the lock's time to live, and then another one gets the lock. No check in
/// the process can prevent that. So write through [`fenced`](Lock::fenced): the server refuses these writes when the
/// lock is lost.
#[derive(Debug)]
#[must_use = "dropping a lock gives it to the next in line"]
pub struct Lock {
    client: ApexClient,
    name: Vec<u8>,
    token: u64,
    renewals: Renewals,
}

impl Lock {
    /// The time to live of a lock, unless another one is given: 10 seconds.
    pub const USUAL_TIME_TO_LIVE: Duration = Duration::from_secs(10);

    /// The key in which the server keeps the lock's queue.
    pub fn name(&self) -> &[u8] {
        &self.name
    }

    /// The fencing token: it is higher than that of each earlier holder. Give it to other systems, and let them refuse
    /// a lower one than they have seen.
    pub fn token(&self) -> u64 {
        self.token
    }

    /// A client whose writes are applied only while this lock is held. Their keys must be in the lock's group.
    #[must_use]
    pub fn fenced(&self) -> ApexClient {
        self.client.fenced_within(self.renewals.era(), &self.name, self.token)
    }

    /// Whether the lock is gone, or may be because no renewal was confirmed in time. It is then not renewed any more.
    pub fn is_lost(&self) -> bool {
        self.renewals.is_lost()
    }

    /// Waits until the lock [is lost](Lock::is_lost); false if the timeout ends first.
    pub fn wait_lost(&self, timeout: Duration) -> bool {
        self.renewals.wait_lost(timeout)
    }

    /// Gives the lock to the next in line. After an error, the client goes on trying in the background.
    pub fn close(mut self) -> Result<()> {
        self.renewals.release()
    }

    /// Waits until this ticket holds the lock; false if it is lost, or if the deadline comes first.
    fn await_turn(&self, time_to_live: Duration, deadline: Instant) -> Result<bool> {
        loop {
            let watch = self.client.watch(WatchRequest::ticket(&self.name, self.token));
            match watch.and_then(|watch| self.follow(&watch, time_to_live, deadline)) {
                Err(Error::HistoryGone { .. }) => {} // the next watch begins with the present queue
                decided => return decided,
            }
        }
    }

    /// The watch shows when the holder gives the lock up. If the holder expires instead, nothing changes by itself. So
    /// the waiter asks again at that time.
    fn follow(&self, watch: &Watch, time_to_live: Duration, deadline: Instant) -> Result<bool> {
        let mut ask_at = Instant::now(); // the holder may have left before the watch began
        let mut asked_end = None;
        loop {
            if until(ask_at).is_zero() {
                let renewal = Transaction::new().renew_ticket(&self.name, self.token).within(self.renewals.era());
                ask_at = match self.client.first_result(&renewal) {
                    Ok(ticket) if !ticket.found || ticket.number == 0 => return Ok(ticket.found),
                    Ok(ticket) => after(Duration::from_millis(ticket.number as u64)),
                    Err(_) => after(time_to_live / 20),
                };
            }
            if self.is_lost() || until(deadline).is_zero() {
                return Ok(false);
            }
            let event = match watch.next(until(ask_at.min(deadline)).min(time_to_live / 3)) {
                Err(error) if error.word() == "NO_LEADER" => None,
                other => other?,
            };
            if let Some(event) = event {
                match others_end(self.token, &event.value) {
                    Some((0, _)) => return Ok(true),
                    Some((end, is_soon)) if !is_soon || asked_end == Some(end) => {} // asking is a write
                    found => (asked_end, ask_at) = (found.map(|(end, _)| end), Instant::now()),
                }
            }
        }
    }
}

/// The log time at which the earlier tickets expire, or 0 for the first ticket; and whether that is before this
/// ticket's next renewal. None if the queue lacks this ticket.
///
/// A queue is "lock", and for each ticket three u64: token, time to live, and expiry.
fn others_end(token: u64, queue: &[u8]) -> Option<(u64, bool)> {
    let mut tickets = Fields(queue.strip_prefix(b"lock")?);
    let mut end = 0;
    loop {
        let (each, time_to_live, expiry) = (tickets.u64()?, tickets.u64()?, tickets.u64()?);
        if each == token {
            return Some((end, expiry.saturating_sub(end) > time_to_live / 3 * 2));
        }
        end = end.max(expiry);
    }
}
