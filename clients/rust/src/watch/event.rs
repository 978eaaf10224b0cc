use crate::wire::Fields;
use std::borrow::Cow;
use std::fmt;

/// What happened to a watched key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// It got a value, by any command.
    Put,
    /// It was deleted.
    Deleted,
    /// It was removed because its time to live was over.
    Expired,
}

/// One change of a watched key. It displays as `PUT color red (was blue)`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WatchEvent {
    /// What happened.
    pub kind: EventKind,
    /// The key's group. Each group counts its own versions.
    pub group: u64,
    /// The version of the change. All changes of one transaction in a group have the same.
    pub version: u64,
    /// The bytes of the key.
    pub key: Vec<u8>,
    /// The new value; empty unless the kind is `Put`.
    pub value: Vec<u8>,
    /// The version of `previous`; 0 if that is None.
    pub previous_version: u64,
    /// The value before; None if the key was absent, or if the watch did not ask for previous values.
    pub previous: Option<Vec<u8>>,
}

impl WatchEvent {
    /// The key as text. Bytes that are not UTF-8 are replaced.
    pub fn key_text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.key)
    }

    /// The new value as text.
    pub fn text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.value)
    }

    /// The previous value as text.
    pub fn previous_text(&self) -> Option<Cow<'_, str>> {
        self.previous.as_deref().map(String::from_utf8_lossy)
    }

    /// The first change in some bytes, with its length; None if its end has not come. The change is None if its kind is
    /// unknown.
    pub(crate) fn first_in(bytes: &[u8], group: u64, has_previous: bool) -> Option<(Option<WatchEvent>, usize)> {
        let mut fields = Fields(bytes);
        let (version, kind, key, value) = (fields.u64()?, fields.u8()?, fields.string()?, fields.string()?);
        let (previous_version, previous) = if has_previous { (fields.u64()?, fields.string()?) } else { (0, &[][..]) };
        let kind = match kind {
            1 => Some(EventKind::Put),
            2 => Some(EventKind::Deleted),
            3 => Some(EventKind::Expired),
            _ => None,
        };
        let previous = (previous_version > 0).then(|| previous.to_vec());
        let (key, value) = (key.to_vec(), value.to_vec());
        let event = kind.map(|kind| WatchEvent { kind, group, version, key, value, previous_version, previous });
        Some((event, bytes.len() - fields.0.len()))
    }
}

impl fmt::Display for WatchEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            EventKind::Put => write!(f, "PUT {} {}", self.key_text(), self.text())?,
            EventKind::Deleted => write!(f, "DELETED {}", self.key_text())?,
            EventKind::Expired => write!(f, "EXPIRED {}", self.key_text())?,
        }
        self.previous_text().map_or(Ok(()), |previous| write!(f, " (was {previous})"))
    }
}
