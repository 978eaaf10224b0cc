//! Which group has a key. Servers and clients compute it alike.

use std::collections::BTreeSet;

/// Which group has which key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placement {
    /// By partition; not empty.
    groups: Vec<u64>,
}

impl Placement {
    pub(crate) fn new(groups: Vec<u64>) -> Option<Placement> {
        (!groups.is_empty() && !groups.contains(&0)).then_some(Placement { groups })
    }

    /// The group that has a key.
    pub fn group_of(&self, key: impl AsRef<[u8]>) -> u64 {
        self.group_of_hash(hash(key.as_ref()))
    }

    /// The groups that can have keys with a prefix, ascending. If the prefix has a part in braces, that is only one.
    pub fn groups_of_prefix(&self, prefix: impl AsRef<[u8]>) -> Vec<u64> {
        match tag(prefix.as_ref()) {
            Some(_) => vec![self.group_of(prefix)],
            None => BTreeSet::from_iter(&self.groups).into_iter().copied().collect(),
        }
    }

    pub(crate) fn group_of_hash(&self, hash: u64) -> u64 {
        self.groups[(hash % self.groups.len() as u64) as usize]
    }

    pub(crate) fn has(&self, group: u64) -> bool {
        self.groups.contains(&group)
    }
}

/// The part of a key between the first { and the next }, unless it is empty.
pub fn tag(key: &[u8]) -> Option<&[u8]> {
    let behind = &key[key.iter().position(|&byte| byte == b'{')? + 1..];
    let closing = behind.iter().position(|&byte| byte == b'}')?;
    (closing > 0).then_some(&behind[..closing])
}

/// FNV-1a with a final mix, of the key's tag if it has one.
pub fn hash(key: &[u8]) -> u64 {
    let mut h: u64 = 0xcbf2_9ce4_8422_2325;
    for &byte in tag(key).unwrap_or(key) {
        h = (h ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    }
    h = (h ^ (h >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
    h = (h ^ (h >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
    h ^ (h >> 33)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_where_the_protocol_says() {
        let placement = Placement::new((1..=64).collect()).unwrap();
        assert_eq!(placement.group_of("greeting"), 1 + 56);
        assert_eq!(placement.group_of("user:42"), 1 + 8);
        assert_eq!(placement.groups_of_prefix("a{greeting}b"), [1 + 56]);
        assert_eq!(placement.groups_of_prefix("a{}{greeting}").len(), 64);
    }
}
