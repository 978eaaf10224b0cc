use crate::{Error, Result};
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

/// How far a watch is in each of its groups. You can save its text, and `parse` it in another process, or in the client
/// of another language.
///
/// `1:57,2:13+2` means: in group 1 all up to version 57; in group 2 all up to version 13, and the first two changes of
/// version 14. A suffix such as `@9f3c2a1b` names the cluster, because another one gives the same versions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WatchPosition {
    /// By group.
    pub(crate) places: BTreeMap<u64, Place>,
    /// The [`digest`] of the cluster; 0 if any cluster will do.
    pub(crate) digest: u32,
}

/// How far a watch is in one group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// All changes up to this version were seen.
    pub version: u64,
    /// So many changes of the next version were seen too.
    pub seen: u32,
}

impl Place {
    /// The place behind the next change, which has this version.
    pub fn behind(self, changed: u64) -> Place {
        Place { version: changed - 1, seen: if changed - 1 == self.version { self.seen + 1 } else { 1 } }
    }
}

/// 32 bits of a cluster's id and incarnation, the same in all clients; never 0.
pub(crate) fn digest(cluster: u128, incarnation: u64) -> u32 {
    let id = mix(mix((cluster >> 64) as u64) ^ cluster as u64);
    (if incarnation == 0 { id } else { mix(id ^ incarnation) }) as u32 | 1
}

/// The finalizer of SplitMix64.
fn mix(z: u64) -> u64 {
    let z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

impl fmt::Display for WatchPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let part = |(group, place): (&u64, &Place)| match place.seen {
            0 => format!("{group}:{}", place.version),
            seen => format!("{group}:{}+{seen}", place.version),
        };
        f.write_str(&self.places.iter().map(part).collect::<Vec<_>>().join(","))?;
        if self.digest != 0 {
            write!(f, "@{:08x}", self.digest)?;
        }
        Ok(())
    }
}

impl FromStr for WatchPosition {
    type Err = Error;

    fn from_str(text: &str) -> Result<WatchPosition> {
        parse(text).ok_or_else(|| {
            Error::Invalid(format!("a position has a version for each group, such as 1:57,2:13, but got '{text}'"))
        })
    }
}

fn parse(text: &str) -> Option<WatchPosition> {
    let (parts, digest) = text.split_once('@').unwrap_or((text, "00000000"));
    let places = parts.split(',').map(|part| {
        let (group, place) = part.split_once(':')?;
        let (version, seen) = place.split_once('+').unwrap_or((place, "0"));
        let version = version.parse::<i64>().ok()?.try_into().ok()?;
        Some((group.parse().ok()?, Place { version, seen: seen.parse().ok()? }))
    });
    let digest = u32::from_str_radix(digest, 16).ok().filter(|_| digest.len() == 8)?;
    Some(WatchPosition { places: places.collect::<Option<_>>()?, digest })
}

#[cfg(test)]
mod tests {
    /// `./apex cli --json WATCH` printed this digest for this cluster.
    #[test]
    fn the_digest_is_that_of_the_java_client() {
        assert_eq!(super::digest(0x4256_edd7_c090_d6d4_3a81_af79_a699_eca1, 0), 0x2a10_abb9);
        assert_eq!(super::digest(0xebf2_5907_18be_0a3c_7de1_ad55_415e_0d2b, 7), 0x4aa3_2225);
    }
}
