//! Scans: docs/guides/scan.md tells what they see.

mod ranges;

use crate::error::{require, UNANSWERED};
use crate::request::{check_bound, check_positive, Request, Target};
use crate::wire::{self, Command, Fields, Payload};
use crate::{ApexClient, Error, Item, Pending, QuorumKeyspace, Result};
use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};

const BACKWARDS: u8 = 1;
const VALUES: u8 = 2;
const MOST_PAGE_KEYS: usize = 512;
/// With many groups, first pages are short, because few of their keys may ever be wanted.
const LEAST_PAGE_KEYS: usize = 16;
/// Pages that are asked for at once, if several groups need one.
const PAGES_AT_ONCE: usize = 32;

/// Which keys to read, and in which order. A `&str` converts into the scan of that prefix.
///
/// Keys are ordered as bytes. A prefix or bound has at most 4,096 bytes. An empty one excludes no key.
#[derive(Clone, Debug)]
#[must_use = "a scan reads nothing until a client runs it"]
pub struct Scan {
    prefix: Vec<u8>,
    from: Vec<u8>,
    to: Vec<u8>,
    options: u8,
    limit: usize,
}

impl Scan {
    /// All keys with their values, the lowest first.
    pub fn all() -> Scan {
        Scan::prefix("")
    }

    /// The keys that begin with a prefix.
    pub fn prefix(prefix: impl AsRef<[u8]>) -> Scan {
        Scan { prefix: prefix.as_ref().to_vec(), from: Vec::new(), to: Vec::new(), options: VALUES, limit: usize::MAX }
    }

    /// The keys that are at least `from`, and below `to`.
    pub fn range(from: impl AsRef<[u8]>, to: impl AsRef<[u8]>) -> Scan {
        Scan::all().from(from).to(to)
    }

    /// Only keys that are at least this one. It is the lower bound in both directions.
    pub fn from(self, key: impl AsRef<[u8]>) -> Scan {
        Scan { from: key.as_ref().to_vec(), ..self }
    }

    /// Only keys below this one. It is the upper bound in both directions.
    pub fn to(self, key: impl AsRef<[u8]>) -> Scan {
        Scan { to: key.as_ref().to_vec(), ..self }
    }

    /// The same keys, the highest first.
    pub fn backwards(self) -> Scan {
        Scan { options: self.options | BACKWARDS, ..self }
    }

    /// Without values and versions.
    pub fn keys_only(self) -> Scan {
        Scan { options: self.options & !VALUES, ..self }
    }

    /// At most so many keys, 1 or more: in a whole scan, or in one page.
    pub fn limit(self, keys: usize) -> Scan {
        Scan { limit: keys, ..self }
    }

    /// The scan for the keys that follow a page of this one; None if the page was the last.
    pub fn after(&self, page: &Page) -> Option<Scan> {
        let rest = page.rest.as_ref()?;
        Some(if self.is_backwards() { self.clone().to(rest) } else { self.clone().from(rest) })
    }

    fn is_backwards(&self) -> bool {
        self.options & BACKWARDS != 0
    }

    /// Appends the payload of SCAN.
    pub(crate) fn payload(&self, before: Payload, group: u64) -> Result<Payload> {
        self.check()?;
        let payload = before.u64(group).u8(self.options).u32(self.limit.min(MOST_PAGE_KEYS) as u32);
        Ok(payload.string(&self.prefix).string(&self.from).string(&self.to))
    }

    fn check(&self) -> Result<()> {
        [&self.prefix, &self.from, &self.to].into_iter().try_for_each(|bound| check_bound(bound))?;
        require(self.limit > 0, || "a limit is 1 or more, not 0".into())
    }
}

impl From<&str> for Scan {
    fn from(prefix: &str) -> Scan {
        Scan::prefix(prefix)
    }
}

/// A key that a [`Scan`] found. After [`Scan::keys_only`], the value is empty and the versions are 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyValue {
    /// The bytes of the key.
    pub key: Vec<u8>,
    /// The bytes that the key holds.
    pub value: Vec<u8>,
    /// The version of the value.
    pub version: u64,
    /// The version that the key had when it was created.
    pub created: u64,
}

impl KeyValue {
    fn read(fields: &mut Fields, options: u8) -> Option<KeyValue> {
        let key = fields.string()?.to_vec();
        let Item { value, version, created } =
            if options & VALUES == 0 { Item::default() } else { Item::read(fields)? };
        Some(KeyValue { key, value, version, created })
    }

    /// The key as text. Bytes that are not UTF-8 are replaced.
    pub fn key_text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.key)
    }

    /// The value as text. Bytes that are not UTF-8 are replaced.
    pub fn text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.value)
    }
}

/// The first keys of a [`Scan`] in one group, as they all were at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page {
    /// In the order of the scan. There may be fewer than its limit, even none, although more keys follow.
    pub items: Vec<KeyValue>,
    /// The page shows the state after this entry of the group's log.
    pub index: u64,
    /// Where the scan goes on; None if no keys follow. [`Scan::after`] uses it.
    pub rest: Option<Vec<u8>>,
}

impl Page {
    fn read(fields: &mut Fields, options: u8) -> Option<Page> {
        let index = fields.u64()?;
        fields.u8().filter(|&echoed| echoed == options)?;
        let items = (0..fields.u32()?).map(|_| KeyValue::read(fields, options)).collect::<Option<_>>()?;
        Some(Page { items, index, rest: Some(fields.string()?.to_vec()).filter(|rest| !rest.is_empty()) })
    }
}

/// Scans.
impl ApexClient {
    /// The keys of a scan in all groups, in one order. The iterator reads pages as it needs them.
    ///
    /// Each page is linearizable, but the whole is no snapshot: it has each key at most once, and every key that exists
    /// for the whole time.
    pub fn scan(&self, scan: impl Into<Scan>) -> Result<MergedScan> {
        let scan = scan.into();
        Ok(MergedScan::new(self, &scan, self.groups(&scan)?))
    }

    /// As [`scan`](ApexClient::scan), but only the keys.
    pub fn keys<S: Into<Scan>>(&self, scan: S) -> Result<impl Iterator<Item = Result<Vec<u8>>> + use<S>> {
        Ok(self.scan(scan.into().keys_only())?.map(|item| Ok(item?.key)))
    }

    /// The groups that may have keys of a scan, for [`scan_page`](ApexClient::scan_page).
    pub fn groups(&self, scan: &Scan) -> Result<Vec<u64>> {
        scan.check()?;
        Ok(self.describe()?.placement.groups_of_prefix(&scan.prefix))
    }

    /// The first keys of a scan in one group, at most 512. [`Scan::after`] tells how to go on.
    pub fn scan_page(&self, group: u64, scan: &Scan) -> Result<Page> {
        self.begin_scan_page(group, scan)?.wait()
    }

    /// Begins a [`scan_page`](ApexClient::scan_page), and returns at once.
    pub fn begin_scan_page(&self, group: u64, scan: &Scan) -> Result<Pending<Page>> {
        check_positive("a group", group)?;
        let payload = scan.payload(Payload::default(), group)?;
        Ok(self.ask_for_page(Request::new(Command::Scan, Target::Group(group), payload), scan))
    }

    pub(crate) fn ask_for_page(&self, request: Request, scan: &Scan) -> Pending<Page> {
        let options = scan.options;
        self.ask(request, move |answer| answer.decode(wire::PAGE, |fields| Page::read(fields, options)).map(Ok))
    }
}

/// The keys of a [`Scan`] in several groups, merged into one order. It holds at most one page of each group.
///
/// If a page cannot be read, `next` returns the error. After `TIMEOUT` or `BUSY`, the following call tries again from
/// the same place. Any other error, such as `CLOSED` or `WRONG_GROUP`, is the last item.
#[derive(Debug)]
pub struct MergedScan {
    client: ApexClient,
    /// If it is of a quorum keyspace, which counts as one group.
    keyspace: Option<QuorumKeyspace>,
    /// Cursors that have items, by their first keys and their groups.
    ready: BTreeMap<(Vec<u8>, u64), Cursor>,
    /// Cursors that need a page.
    empty: VecDeque<Cursor>,
    is_backwards: bool,
    keys_left: usize,
}

/// How far one group is.
#[derive(Debug)]
struct Cursor {
    group: u64,
    items: VecDeque<KeyValue>,
    /// None when its last page has come.
    rest: Option<Scan>,
    page_keys: usize,
}

impl MergedScan {
    fn new(client: &ApexClient, scan: &Scan, groups: Vec<u64>) -> MergedScan {
        let page_keys = LEAST_PAGE_KEYS.max(MOST_PAGE_KEYS / groups.len());
        let cursor = |group| Cursor { group, items: VecDeque::new(), rest: Some(scan.clone()), page_keys };
        MergedScan {
            client: client.clone(),
            keyspace: None,
            ready: BTreeMap::new(),
            empty: groups.into_iter().map(cursor).collect(),
            is_backwards: scan.is_backwards(),
            keys_left: scan.limit,
        }
    }

    pub(crate) fn of_keyspace(client: &ApexClient, keyspace: &QuorumKeyspace, scan: &Scan) -> Result<MergedScan> {
        scan.check()?;
        Ok(MergedScan { keyspace: Some(keyspace.clone()), ..MergedScan::new(client, scan, vec![0]) })
    }

    /// The next key may be in any group, so each needs a page.
    fn read_pages(&mut self) -> Result<()> {
        while !self.empty.is_empty() {
            let asked: Vec<_> = self.empty.iter().take(PAGES_AT_ONCE).map(|cursor| self.ask(cursor)).collect();
            let is_alone = asked.len() == 1;
            for pending in asked {
                let page = match pending?.wait() {
                    // It may have queued behind the others, so it is asked alone.
                    Err(Error::Failed(why)) if !is_alone && why == UNANSWERED => self.ask(&self.empty[0])?.wait()?,
                    result => result?,
                };
                let mut cursor = self.empty.pop_front().expect("the cursor that has asked");
                cursor.rest = cursor.rest.and_then(|scan| scan.after(&page));
                cursor.items = page.items.into();
                cursor.page_keys = MOST_PAGE_KEYS.min(2 * cursor.page_keys);
                self.put_back(cursor);
            }
        }
        Ok(())
    }

    fn ask(&self, cursor: &Cursor) -> Result<Pending<Page>> {
        let scan = cursor.rest.clone().expect("a cursor that needs a page");
        let scan = scan.limit(self.keys_left.min(cursor.page_keys));
        match &self.keyspace {
            Some(keyspace) => keyspace.begin_scan_page(&scan),
            None => self.client.begin_scan_page(cursor.group, &scan),
        }
    }

    fn put_back(&mut self, cursor: Cursor) {
        if let Some(first) = cursor.items.front() {
            self.ready.insert((first.key.clone(), cursor.group), cursor);
        } else if cursor.rest.is_some() {
            self.empty.push_back(cursor);
        }
    }
}

impl Iterator for MergedScan {
    type Item = Result<KeyValue>;

    fn next(&mut self) -> Option<Result<KeyValue>> {
        if self.keys_left == 0 {
            return None;
        }
        if let Err(error) = self.read_pages() {
            if !matches!(error.word(), "TIMEOUT" | "BUSY") {
                self.keys_left = 0;
            }
            return Some(Err(error));
        }
        let first = if self.is_backwards { self.ready.keys().next_back() } else { self.ready.keys().next() };
        let first = first?.clone();
        let mut cursor = self.ready.remove(&first)?;
        let item = cursor.items.pop_front();
        self.put_back(cursor);
        self.keys_left -= 1;
        item.map(Ok)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_scan_goes_on_after_a_timeout_and_ends_after_a_final_error() {
        let client = ApexClient::connect("127.0.0.1:1").unwrap().with_timeout(Duration::from_millis(1));
        let scan = MergedScan::new(&client, &Scan::all(), vec![1]);
        let mut words = scan.map(|item| item.unwrap_err().word().to_owned());
        assert_eq!(Vec::from_iter(words.by_ref().take(2)), ["TIMEOUT", "TIMEOUT"]);
        client.close();
        assert_eq!(Vec::from_iter(words.take(2)), ["CLOSED"]);
    }
}
