//! Transactions that have a method of their own.

use crate::{ApexClient, Item, OperationResult, Result, Transaction};
use std::time::Duration;

/// The time to live of a key that does not expire. As a time to wait, it has no end.
pub const FOREVER: Duration = Duration::MAX;

/// Short forms of [`Transaction`]s. A time to live is 1 ms to 100 years.
impl ApexClient {
    /// Adds to the decimal number in a key, and returns the sum. An absent key counts as 0.
    pub fn increment(&self, key: impl AsRef<[u8]>, delta: i64) -> Result<i64> {
        Ok(self.first_result(&Transaction::new().increment(key, delta))?.number)
    }

    /// Adds bytes at the end of a value, and returns its length. An absent key counts as empty.
    pub fn append(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<usize> {
        Ok(self.first_result(&Transaction::new().append(key, value))?.number as usize)
    }

    /// Sets a key, and returns what it had; None if it was absent.
    pub fn get_and_set(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<Option<Item>> {
        let OperationResult { value, version, created, .. } =
            self.first_result(&Transaction::new().get(&key).put(&key, value))?;
        Ok(value.map(|value| Item { value, version, created }))
    }

    /// Removes a key if it holds what is expected; false if it does not.
    pub fn compare_and_delete(&self, key: impl AsRef<[u8]>, expected: impl AsRef<[u8]>) -> Result<bool> {
        Ok(self.transact(&Transaction::new().if_value(&key, expected).delete(&key))?.succeeded)
    }

    /// Removes a key if it has this version; false if it has not.
    pub fn compare_and_delete_version(&self, key: impl AsRef<[u8]>, version: u64) -> Result<bool> {
        Ok(self.transact(&Transaction::new().if_version(&key, version).delete(&key))?.succeeded)
    }

    /// Sets a key that expires.
    pub fn put_expiring(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, time_to_live: Duration) -> Result<()> {
        self.transact(&Transaction::new().put_expiring(key, value, time_to_live)).map(drop)
    }

    /// Lets a key expire after this time from now; false if it is absent.
    pub fn expire(&self, key: impl AsRef<[u8]>, time_to_live: Duration) -> Result<bool> {
        Ok(self.first_result(&Transaction::new().expire(key, time_to_live))?.found)
    }

    /// Lets a key never expire; false if it is absent.
    pub fn persist(&self, key: impl AsRef<[u8]>) -> Result<bool> {
        Ok(self.first_result(&Transaction::new().persist(key))?.found)
    }

    /// How long a key still lives: [`FOREVER`] if it does not expire, None if it is absent.
    pub fn time_to_live(&self, key: impl AsRef<[u8]>) -> Result<Option<Duration>> {
        let left = self.first_result(&Transaction::new().time_to_live(key))?;
        Ok(left.found.then(|| u64::try_from(left.number).map_or(FOREVER, Duration::from_millis)))
    }

    /// Runs a transaction that has operations, and no comparisons except guards.
    pub(crate) fn first_result(&self, transaction: &Transaction) -> Result<OperationResult> {
        Ok(self.transact(transaction)?.results.swap_remove(0))
    }
}
