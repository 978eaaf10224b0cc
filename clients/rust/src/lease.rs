//! Leases: docs/guides/leases.md has their rules.

use crate::renewals::{check_time_to_live, Renewals, Terms};
use crate::{ApexClient, Error, Result, Transaction};
use std::time::{Duration, Instant};

/// Leases.
impl ApexClient {
    /// Begins a lease, and renews it until it is dropped. Its keys outlive the last renewal by `time_to_live`: 100 ms
    /// to a day.
    ///
    /// Its name is a key. An earlier lease with this name cannot be renewed any more. This fails with `NAME_TAKEN` if
    /// that key has other data.
    pub fn lease(&self, name: impl AsRef<[u8]>, time_to_live: Duration) -> Result<Lease> {
        check_time_to_live(time_to_live)?;
        let (name, asked_at) = (name.as_ref().to_vec(), Instant::now());
        let id = self.first_result(&Transaction::new().grant(&name, time_to_live))?.version;
        let guard = Transaction::new().in_lease(&name, id);
        let terms = Terms {
            time_to_live,
            era: self.eras.present(),
            renewal: guard.clone().renew(&name, time_to_live),
            release: guard.revoke(&name),
        };
        let renewals = Renewals::begin(self, terms, asked_at);
        if renewals.is_lost() {
            let message = "LEASE_ENDED: the cluster took longer to answer than the lease lives; try again";
            return Err(Error::Fenced(message.into()));
        }
        Ok(Lease { client: self.clone(), name, id, renewals })
    }
}

/// Keys that disappear together when their owner stops. If the process ends or is cut off, they expire after the
/// lease's time to live. Dropping the lease is a [`close`](Lease::close).
///
/// A lease has at most 1,024 keys, its name included. Those outside the name's group vanish shortly
/// after it ends.
#[derive(Debug)]
#[must_use = "dropping a lease removes its keys"]
pub struct Lease {
    client: ApexClient,
    name: Vec<u8>,
    id: u64,
    renewals: Renewals,
}

impl Lease {
    /// Its first key, whose value is empty.
    pub fn name(&self) -> &[u8] {
        &self.name
    }

    /// Tells it from other leases with the same name. Later ones have higher ids.
    pub fn id(&self) -> u64 {
        self.id
    }

    /// Sets a key that ends with this lease. If the lease has ended, the error is [`Error::Fenced`].
    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<()> {
        self.client.transact(&self.transaction().put_leased(key, value)).map(drop)
    }

    /// Begins a transaction that runs only while this lease lives, and may use [`Transaction::put_leased`].
    pub fn transaction(&self) -> Transaction {
        Transaction::new().in_lease(&self.name, self.id).within(self.renewals.era())
    }

    /// Whether the lease has ended, or may have because no renewal was confirmed in time. It is then not renewed any
    /// more.
    pub fn is_lost(&self) -> bool {
        self.renewals.is_lost()
    }

    /// Waits until the lease [is lost](Lease::is_lost); false if the timeout ends first.
    pub fn wait_lost(&self, timeout: Duration) -> bool {
        self.renewals.wait_lost(timeout)
    }

    /// Removes its keys. After an error, the client goes on trying in the background.
    pub fn close(mut self) -> Result<()> {
        self.renewals.release()
    }
}
