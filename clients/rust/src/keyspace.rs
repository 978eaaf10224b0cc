//! Quorum keyspaces: see docs/guides/keyspaces.md.

use crate::error::require;
use crate::request::{check_length, check_value, Request, Target};
use crate::wire::{self, Command, Fields, Payload};
use crate::{placement, ApexClient, MergedScan, Page, Pending, Result, Scan};
use std::borrow::Cow;

const MAX_NAME_BYTES: usize = 32;
const MAX_KEY_BYTES: usize = 4090;

// Flags of STAMPED.
const FOUND: u8 = 1;
const SLOPPY: u8 = 2;

/// A quorum keyspace, from [`ApexClient::keyspace`]. It is not linearizable. Keys have 1 to 4,090 bytes.
///
/// A write that may have been applied is never sent again: it ends with [`Error::Unknown`](crate::Error::Unknown).
#[derive(Clone, Debug)]
pub struct QuorumKeyspace {
    client: ApexClient,
    name: String,
}

/// Of two writes of a key, the one with the higher stamp wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct WriteStamp {
    /// Unix milliseconds × 65,536 + a count.
    pub time: u64,
    /// Decides between equal times.
    pub origin: u32,
}

/// An answer of a quorum keyspace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stamped {
    /// Of this write, or of the one that this read has found.
    pub stamp: WriteStamp,
    /// There was no quorum of copies, so the keyspace's promises do not hold.
    pub sloppy: bool,
    /// None unless a read has found one.
    pub value: Option<Vec<u8>>,
}

impl Stamped {
    /// The value as text. Bytes that are not UTF-8 are replaced.
    pub fn text(&self) -> Option<Cow<'_, str>> {
        self.value.as_deref().map(String::from_utf8_lossy)
    }

    fn read(fields: &mut Fields) -> Option<Stamped> {
        let stamp = WriteStamp { time: fields.u64()?, origin: fields.u32()? };
        let (flags, value) = (fields.u8()?, fields.string()?);
        Some(Stamped { stamp, sloppy: flags & SLOPPY != 0, value: (flags & FOUND != 0).then(|| value.to_vec()) })
    }
}

impl ApexClient {
    /// A quorum keyspace, which uses this client's connections and timeout. If the client is fenced, its requests end
    /// with [`Error::Invalid`](crate::Error::Invalid).
    #[must_use]
    pub fn keyspace(&self, name: &str) -> QuorumKeyspace {
        QuorumKeyspace { client: self.clone(), name: name.into() }
    }
}

impl QuorumKeyspace {
    /// The value of a key as text, or None if the key is absent. Bytes that are not UTF-8 are replaced: see
    /// [`get_stamped`](QuorumKeyspace::get_stamped).
    pub fn get(&self, key: impl AsRef<[u8]>) -> Result<Option<String>> {
        Ok(self.get_stamped(key)?.text().map(Cow::into_owned))
    }

    /// The value of a key, if it has one, with its stamp.
    pub fn get_stamped(&self, key: impl AsRef<[u8]>) -> Result<Stamped> {
        self.begin_get_stamped(key)?.wait()
    }

    /// Begins a [`get_stamped`](QuorumKeyspace::get_stamped).
    pub fn begin_get_stamped(&self, key: impl AsRef<[u8]>) -> Result<Pending<Stamped>> {
        self.begin(Command::Get, key.as_ref(), &[])
    }

    /// Sets a key to a value, unless it has a write with a higher stamp.
    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<Stamped> {
        self.begin_put(key, value)?.wait()
    }

    /// Begins a [`put`](QuorumKeyspace::put).
    pub fn begin_put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<Pending<Stamped>> {
        check_value(value.as_ref())?;
        self.begin(Command::Put, key.as_ref(), &Payload::default().string(value.as_ref()).0)
    }

    /// Removes a key, unless it has a write with a higher stamp. It does not tell whether the key had a value.
    pub fn delete(&self, key: impl AsRef<[u8]>) -> Result<Stamped> {
        self.begin_delete(key)?.wait()
    }

    /// Begins a [`delete`](QuorumKeyspace::delete).
    pub fn begin_delete(&self, key: impl AsRef<[u8]>) -> Result<Pending<Stamped>> {
        self.begin(Command::Del, key.as_ref(), &[])
    }

    /// The keys of a scan, in their order. Each is read as [`get`](QuorumKeyspace::get) reads it, but never sloppily.
    /// Its `version` and `created` are the time and the origin of its stamp. A page fails if a partition has too few
    /// copies.
    pub fn scan(&self, scan: impl Into<Scan>) -> Result<MergedScan> {
        MergedScan::of_keyspace(&self.client, self, &scan.into())
    }

    /// As [`scan`](QuorumKeyspace::scan), but only the keys.
    pub fn keys<S: Into<Scan>>(&self, scan: S) -> Result<impl Iterator<Item = Result<Vec<u8>>> + use<S>> {
        Ok(self.scan(scan.into().keys_only())?.map(|item| Ok(item?.key)))
    }

    /// The first keys of a scan, at most 512. [`Scan::after`] tells how to go on.
    pub fn scan_page(&self, scan: &Scan) -> Result<Page> {
        self.begin_scan_page(scan)?.wait()
    }

    /// Begins a [`scan_page`](QuorumKeyspace::scan_page).
    pub fn begin_scan_page(&self, scan: &Scan) -> Result<Pending<Page>> {
        let payload = scan.payload(self.head(Command::Scan)?, 0)?;
        let one_node = Target::Coordinator(placement::hash(self.name.as_bytes()));
        Ok(self.client.ask_for_page(Request::new(Command::InKeyspace, one_node, payload), scan))
    }

    /// What IN_KEYSPACE has before the payload of its operation.
    fn head(&self, operation: Command) -> Result<Payload> {
        require(!self.client.is_fenced(), || {
            "a quorum keyspace can't check a fencing token; use the client that is not fenced".into()
        })?;
        check_length("a keyspace's name", self.name.as_bytes(), MAX_NAME_BYTES)?;
        Ok(Payload::default().string(self.name.as_bytes()).u8(operation as u8))
    }

    fn begin(&self, operation: Command, key: &[u8], rest: &[u8]) -> Result<Pending<Stamped>> {
        let head = self.head(operation)?;
        check_length("a key", key, MAX_KEY_BYTES)?;
        let payload = head.string(key).bytes(rest);
        let request = Request::new(Command::InKeyspace, Target::Coordinator(placement::hash(key)), payload);
        let request = Request { is_write: operation != Command::Get, ..request };
        Ok(self.client.ask(request, |answer| answer.decode(wire::STAMPED, Stamped::read).map(Ok)))
    }
}
