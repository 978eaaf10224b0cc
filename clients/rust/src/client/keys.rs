//! Requests on one key that have a command of their own.

use crate::request::{check_positive, check_value, Request};
use crate::wire::{self, Command, Fields, Payload};
use crate::{ApexClient, Pending, Result, Transaction};
use std::borrow::Cow;

/// A value with the history of its key. Versions are positions in a group's log, so they only grow.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Item {
    /// The bytes that the key holds.
    pub value: Vec<u8>,
    /// Each write of the key gives its value a higher version.
    pub version: u64,
    /// The version that the key had when it was created.
    pub created: u64,
}

impl Item {
    /// The value as text. Bytes that are not UTF-8 are replaced.
    pub fn text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.value)
    }

    pub(crate) fn read(fields: &mut Fields) -> Option<Item> {
        Some(Item { version: fields.u64()?, created: fields.u64()?, value: fields.string()?.to_vec() })
    }
}

/// What a key must hold for a compare-and-set.
enum Expected<'a> {
    Absent,
    Value(&'a [u8]),
    Version(u64),
}

/// Each method whose name starts with `begin_` returns at once, so that one thread can have many pending requests.
impl ApexClient {
    /// The value of a key as text, or None if the key is absent. Bytes that are not UTF-8 are replaced: see
    /// [`get_bytes`](ApexClient::get_bytes).
    pub fn get(&self, key: impl AsRef<[u8]>) -> Result<Option<String>> {
        Ok(self.get_bytes(key)?.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
    }

    /// The value of a key, or None if the key is absent.
    pub fn get_bytes(&self, key: impl AsRef<[u8]>) -> Result<Option<Vec<u8>>> {
        self.begin_get(key)?.wait()
    }

    /// Begins a [`get_bytes`](ApexClient::get_bytes).
    pub fn begin_get(&self, key: impl AsRef<[u8]>) -> Result<Pending<Option<Vec<u8>>>> {
        self.read(Command::Get, key.as_ref(), wire::VALUE, |fields| fields.string().map(<[u8]>::to_vec))
    }

    /// The value of a key with its version, or None if the key is absent.
    pub fn get_item(&self, key: impl AsRef<[u8]>) -> Result<Option<Item>> {
        self.begin_get_item(key)?.wait()
    }

    /// Begins a [`get_item`](ApexClient::get_item).
    pub fn begin_get_item(&self, key: impl AsRef<[u8]>) -> Result<Pending<Option<Item>>> {
        self.read(Command::GetItem, key.as_ref(), wire::ITEM, Item::read)
    }

    /// Sets a key to a value. The key then does not expire.
    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<()> {
        self.begin_put(key, value)?.wait()
    }

    /// Begins a [`put`](ApexClient::put).
    pub fn begin_put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<Pending<()>> {
        let (key, value) = (key.as_ref(), value.as_ref());
        if self.is_fenced() {
            return self.begin_short_form(&Transaction::new().put(key, value), |_| ());
        }
        check_value(value)?;
        let request = Request::on_key(Command::Put, key, Payload::default().string(key).string(value), true)?;
        Ok(self.ask(request, |answer| answer.is(wire::OK).then_some(Ok(()))))
    }

    /// Removes a key; false if there was nothing to remove.
    pub fn delete(&self, key: impl AsRef<[u8]>) -> Result<bool> {
        self.begin_delete(key)?.wait()
    }

    /// Begins a [`delete`](ApexClient::delete).
    pub fn begin_delete(&self, key: impl AsRef<[u8]>) -> Result<Pending<bool>> {
        let key = key.as_ref();
        if self.is_fenced() {
            return self.begin_short_form(&Transaction::new().delete(key), |done| done.results[0].found);
        }
        self.change(Command::Del, key, Payload::default().string(key), wire::NOT_FOUND)
    }

    /// Sets a key if it holds `expected`, or if it is absent and `expected` is None; false if not.
    pub fn compare_and_set(
        &self,
        key: impl AsRef<[u8]>,
        expected: Option<&[u8]>,
        value: impl AsRef<[u8]>,
    ) -> Result<bool> {
        self.begin_compare_and_set(key, expected, value)?.wait()
    }

    /// Begins a [`compare_and_set`](ApexClient::compare_and_set).
    pub fn begin_compare_and_set(
        &self,
        key: impl AsRef<[u8]>,
        expected: Option<&[u8]>,
        value: impl AsRef<[u8]>,
    ) -> Result<Pending<bool>> {
        self.set_if(key.as_ref(), expected.map_or(Expected::Absent, Expected::Value), value.as_ref())
    }

    /// Sets a key if nobody has set it since [`get_item`](ApexClient::get_item) told this version; false if somebody
    /// has. Unlike a comparison of values, it notices a value that changed and changed back.
    pub fn compare_and_set_version(
        &self,
        key: impl AsRef<[u8]>,
        version: u64,
        value: impl AsRef<[u8]>,
    ) -> Result<bool> {
        self.begin_compare_and_set_version(key, version, value)?.wait()
    }

    /// Begins a [`compare_and_set_version`](ApexClient::compare_and_set_version).
    pub fn begin_compare_and_set_version(
        &self,
        key: impl AsRef<[u8]>,
        version: u64,
        value: impl AsRef<[u8]>,
    ) -> Result<Pending<bool>> {
        self.set_if(key.as_ref(), Expected::Version(version), value.as_ref())
    }

    fn set_if(&self, key: &[u8], expected: Expected, value: &[u8]) -> Result<Pending<bool>> {
        if self.is_fenced() {
            let comparison = match expected {
                Expected::Absent => Transaction::new().if_absent(key),
                Expected::Value(old) => Transaction::new().if_value(key, old),
                Expected::Version(version) => Transaction::new().if_version(key, version),
            };
            return self.begin_short_form(&comparison.put(key, value), |done| done.succeeded);
        }
        check_value(value)?;
        let payload = Payload::default().string(key);
        let payload = match expected {
            Expected::Absent => payload.u8(0),
            Expected::Value(old) => check_value(old).map(|()| payload.u8(1).string(old))?,
            Expected::Version(version) => check_positive("a version", version).map(|()| payload.u8(2).u64(version))?,
        };
        self.change(Command::Cas, key, payload.string(value), wire::CAS_FAILED)
    }

    /// Only a transaction can carry a token.
    pub(crate) fn is_fenced(&self) -> bool {
        !self.fences.is_empty()
    }

    /// A read that is answered with `found` or NOT_FOUND.
    fn read<T: Send + 'static>(
        &self,
        command: Command,
        key: &[u8],
        found: u8,
        read: fn(&mut Fields) -> Option<T>,
    ) -> Result<Pending<Option<T>>> {
        let request = Request::on_key(command, key, Payload::default().string(key), false)?;
        Ok(self.ask(Request { read_from: self.read_from, ..request }, move |answer| {
            let value = answer.decode(found, read);
            (value.is_some() || answer.is(wire::NOT_FOUND)).then_some(Ok(value))
        }))
    }

    /// A write that is answered with OK or `unchanged`.
    fn change(&self, command: Command, key: &[u8], payload: Payload, unchanged: u8) -> Result<Pending<bool>> {
        Ok(self.ask(Request::on_key(command, key, payload, true)?, move |answer| {
            (answer.is(wire::OK) || answer.is(unchanged)).then_some(Ok(answer.is(wire::OK)))
        }))
    }
}
