//! Operations on a whole range of keys: its deletion, and its scan at one moment.

use super::{KeyValue, Scan, VALUES};
use crate::request::{check_key, Request, Target};
use crate::wire::{self, Command, Fields, Payload};
use crate::{ApexClient, Error, Result, Transaction};
use std::collections::BTreeMap;

/// Leaves clauses for fencing tokens.
const KEYS_PER_TRANSACTION: usize = 60;
const ATOMIC: u8 = 4;
const RESTART: u8 = 8;
/// In place of a row's time to live.
const REMOVED: i64 = -2;

/// Whole ranges.
impl ApexClient {
    /// Removes the keys that begin with a prefix, which must not be empty. Returns how many this call removed.
    ///
    /// Every key that exists throughout the call is removed, with its watch event. The deletion is not atomic, and a
    /// key that is written meanwhile may stay. After [`Error::Unknown`] only some keys may be removed; call it again to
    /// remove the rest.
    pub fn delete_prefix(&self, prefix: impl AsRef<[u8]>) -> Result<usize> {
        check_key(prefix.as_ref())?;
        self.delete_all(Scan::prefix(prefix))
    }

    /// As [`delete_prefix`](ApexClient::delete_prefix), for the keys that are at least `from`, and below `to`. Neither
    /// may be empty.
    pub fn delete_range(&self, from: impl AsRef<[u8]>, to: impl AsRef<[u8]>) -> Result<usize> {
        check_key(from.as_ref()).and(check_key(to.as_ref()))?;
        self.delete_all(Scan::range(from, to))
    }

    fn delete_all(&self, scan: Scan) -> Result<usize> {
        let scan = scan.keys_only();
        let mut count = 0;
        match self.groups(&scan)?.into_iter().try_for_each(|group| self.delete_in_group(group, &scan, &mut count)) {
            Err(Error::Failed(message) | Error::Unknown(message) | Error::Fenced(message)) if count > 0 => {
                Err(Error::Unknown(format!("{message}; at least {count} keys of the range are deleted")))
            }
            ended => ended.map(|()| count),
        }
    }

    /// It needs no cross-partition transactions.
    fn delete_in_group(&self, group: u64, scan: &Scan, count: &mut usize) -> Result<()> {
        let mut rest = Some(scan.clone());
        while let Some(scan) = rest {
            let page = self.scan_page(group, &scan)?;
            for batch in page.items.chunks(KEYS_PER_TRANSACTION) {
                let deletions = batch.iter().map(|item| &item.key).fold(Transaction::new(), Transaction::delete);
                *count += self.transact(&deletions)?.results.iter().filter(|result| result.found).count();
            }
            rest = scan.after(&page);
        }
        Ok(())
    }

    /// The keys of a scan in all groups, as they were at one moment during this call.
    ///
    /// It reads the whole range into memory, even with a limit. A key that expires during the call may be included. It
    /// fails if writers outpace it, or while the cluster is held at level 4.
    pub fn scan_atomic(&self, scan: impl Into<Scan>) -> Result<Vec<KeyValue>> {
        let scan = scan.into();
        let pages = Scan { options: scan.options & VALUES | ATOMIC, limit: usize::MAX, ..scan.clone() };
        let mut items = BTreeMap::new();
        let mut next = Some((self.groups(&scan)?[0], Vec::new()));
        while let Some((group, continuation)) = next {
            let payload = pages.payload(Payload::default(), group)?.string(&continuation);
            let request = Request::new(Command::Scan, Target::Group(group), payload);
            let page = self.ask(request, |answer| answer.decode(wire::PAGE, AtomicPage::read).map(Ok)).wait()?;
            if page.restarts {
                items.clear();
            }
            for (item, time_to_live) in page.rows {
                if time_to_live == REMOVED {
                    items.remove(&item.key);
                } else {
                    items.insert(item.key.clone(), item);
                }
            }
            next = page.next;
        }
        let items = items.into_values();
        Ok(if scan.is_backwards() { items.rev().take(scan.limit).collect() } else { items.take(scan.limit).collect() })
    }
}

/// One answer of an atomic scan.
struct AtomicPage {
    /// The rows of all earlier pages are void.
    restarts: bool,
    /// Keys with their times to live. A later row of a key replaces an earlier one.
    rows: Vec<(KeyValue, i64)>,
    /// The group and the continuation of the next request; None in the last page.
    next: Option<(u64, Vec<u8>)>,
}

impl AtomicPage {
    fn read(fields: &mut Fields) -> Option<AtomicPage> {
        let _index = fields.u64()?;
        let options = fields.u8().filter(|options| options & ATOMIC != 0)?;
        let rows = (0..fields.u32()?).map(|_| Some((KeyValue::read(fields, options)?, fields.u64()?.cast_signed())));
        let rows = rows.collect::<Option<_>>()?;
        let next = match fields.string()? {
            [] => None,
            continuation => Some((u64::from_be_bytes(*continuation.first_chunk()?), continuation.to_vec())),
        };
        Some(AtomicPage { restarts: options & RESTART != 0, rows, next })
    }
}
