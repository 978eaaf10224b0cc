//! Keeps a lease, or the ticket of a lock, alive: a thread renews it after each third of its time to live.
//!
//! The server lets it live for at least 10/11 of that time after a renewal was sent. So it counts as lost 9/10 of that
//! time after the sending of the last renewal that was confirmed.

use crate::era::Mortal;
use crate::error::require;
use crate::monitor::{after, Monitor};
use crate::{ApexClient, Error, Result, Transaction, TransactionResult};
use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// A shorter one would not outlast an election.
const TIME_TO_LIVE: RangeInclusive<Duration> = Duration::from_millis(100)..=Duration::from_secs(86_400);
const RELEASE_PAUSE: Duration = Duration::from_secs(1);

pub fn check_time_to_live(time_to_live: Duration) -> Result<()> {
    require(TIME_TO_LIVE.contains(&time_to_live), || {
        format!("the time to live of a lease or lock is 100 ms to a day, not {time_to_live:?}")
    })
}

/// Dropping it releases the thing.
pub struct Renewals {
    shared: Arc<Shared>,
    /// None once the thing is released.
    thread: Option<JoinHandle<()>>,
}

/// How to keep one thing, and how to end it.
pub struct Terms {
    pub time_to_live: Duration,
    pub era: u64,
    /// Its first result tells whether the thing was found.
    pub renewal: Transaction,
    pub release: Transaction,
}

struct Shared {
    client: ApexClient,
    terms: Terms,
    state: Arc<Monitor<State>>,
}

struct State {
    /// From then on the thing may have ended. Once that has passed, it does not move any more.
    lost_at: Instant,
    is_released: bool,
}

impl State {
    fn is_lost(&self) -> bool {
        self.lost_at <= Instant::now()
    }
}

impl Mortal for Monitor<State> {
    fn lose(&self) {
        self.change(|state| state.lost_at = state.lost_at.min(Instant::now()));
    }
}

impl Renewals {
    /// `asked_at` is no later than the sending of the request that began the thing.
    pub fn begin(client: &ApexClient, terms: Terms, asked_at: Instant) -> Renewals {
        let state = Arc::new(Monitor::new(State { lost_at: terms.lost_at(asked_at), is_released: false }));
        client.eras.enrol(terms.era, Arc::<Monitor<State>>::downgrade(&state));
        let renewal = terms.renewal.within(terms.era).into_renewal();
        let terms = Terms { renewal, release: terms.release.within(terms.era), ..terms };
        let shared = Arc::new(Shared { client: client.clone(), terms, state });
        let own = Arc::clone(&shared);
        Renewals { shared, thread: Some(thread::spawn(move || own.renew(asked_at))) }
    }

    pub fn era(&self) -> u64 {
        self.shared.terms.era
    }

    pub fn is_lost(&self) -> bool {
        self.shared.state.lock().is_lost()
    }

    /// Whether it is lost, now or within a time.
    pub fn wait_lost(&self, timeout: Duration) -> bool {
        let deadline = after(timeout);
        loop {
            let lost_at = self.shared.state.lock().lost_at;
            let is_lost = self.shared.state.wait(deadline.min(lost_at), State::is_lost).is_lost();
            if is_lost || deadline <= Instant::now() {
                return is_lost;
            }
        }
    }

    /// Stops renewing, and ends the thing. If that fails, a thread goes on trying, and this returns the error.
    pub fn release(&mut self) -> Result<()> {
        let renewing = match self.thread.take() {
            Some(thread) => thread,
            None => return Ok(()),
        };
        self.shared.state.change(|state| state.is_released = true);
        let result = self.shared.release();
        let _ = renewing.join();
        if is_worth_another_try(&result) {
            let shared = Arc::clone(&self.shared);
            thread::spawn(move || shared.release_later());
        }
        result
    }
}

impl Drop for Renewals {
    fn drop(&mut self) {
        let _ = self.release();
    }
}

impl fmt::Debug for Renewals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Renewals").field("is_lost", &self.is_lost()).finish_non_exhaustive()
    }
}

impl Terms {
    fn lost_at(&self, sent_at: Instant) -> Instant {
        sent_at + self.time_to_live * 9 / 10
    }
}

impl Shared {
    /// Returns when the thing is released or lost.
    fn renew(&self, asked_at: Instant) {
        let time_to_live = self.terms.time_to_live;
        let is_over = |state: &State| state.is_released || state.is_lost();
        let mut due = asked_at + time_to_live / 3;
        while !is_over(&self.state.wait(due, is_over)) {
            let sent_at = Instant::now();
            match self.hedged() {
                Ok(renewed) if renewed.results[0].found => {
                    due = sent_at + time_to_live / 3;
                    self.move_loss_to(self.terms.lost_at(sent_at));
                }
                Ok(_) | Err(Error::Fenced(_)) => self.move_loss_to(sent_at),
                Err(_) => due = after(time_to_live / 20),
            }
        }
    }

    /// A connection may hang for longer than the thing lives. So a late renewal is also sent on a new one.
    fn hedged(&self) -> Result<TransactionResult> {
        let Terms { renewal, time_to_live, .. } = &self.terms;
        let first = self.client.begin_transact(renewal)?;
        if let Some(result) = first.wait_for(*time_to_live / 6) {
            return result;
        }
        let hedge = self.client.begin_transact(&renewal.hedge())?;
        loop {
            if let Some(result) = first.wait_for(Duration::ZERO).or_else(|| hedge.wait_for(*time_to_live / 100)) {
                return result;
            }
        }
    }

    fn move_loss_to(&self, moment: Instant) {
        self.state.change(|state| {
            if !state.is_lost() {
                state.lost_at = moment;
            }
        });
    }

    /// A thing that has ended already counts as released. The client's fences are left out: the thing must also end if
    /// an outer lock has ended before it.
    fn release(&self) -> Result<()> {
        match self.client.unfenced().transact(&self.terms.release) {
            Ok(_) | Err(Error::Fenced(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Tries once for each second of the time to live. After that, the thing has expired.
    fn release_later(&self) {
        for _ in 0..self.terms.time_to_live.as_secs() {
            thread::sleep(RELEASE_PAUSE);
            if !is_worth_another_try(&self.release()) {
                return;
            }
        }
    }
}

fn is_worth_another_try(result: &Result<()>) -> bool {
    matches!(result, Err(error) if error.word() != "CLOSED")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The dialogues check that it has no session.
    #[test]
    fn a_renewal_passes_the_limit_of_pending_requests() {
        let client = ApexClient::connect("127.0.0.1:1").unwrap().with_timeout(Duration::from_secs(600));
        let _pending: Vec<_> = (0..16_384).map(|_| client.begin_get("k").unwrap()).collect();
        let hasty = client.with_timeout(Duration::from_millis(10));
        let renewal = Transaction::new().renew_ticket("l", 1);
        assert_eq!(hasty.transact(&renewal).unwrap_err().word(), "BUSY");
        assert_eq!(hasty.transact(&renewal.into_renewal()).unwrap_err().word(), "TIMEOUT");
    }
}
