//! Frames of the client protocol: docs/reference/wire-protocol.md describes each field.

use std::io::{self, Read};

const MAGIC: u32 = 0xA9EC_BD10;
const HEADER_BYTES: usize = 16; // magic u32, command u8, flags u8, sender u16, payload bytes u32, sequence u32
pub const MAX_PAYLOAD_BYTES: usize = 2 << 20;
pub const MAX_KEY_BYTES: usize = 4096;
pub const MAX_VALUE_BYTES: usize = 1 << 20;

/// Of an answer: its request has had its first answer.
const FLAG_FURTHER: u8 = 1;
/// Send PROGRESS while my request arrives. Requests over [`LONG_REQUEST_BYTES`] ask for it.
const FLAG_PROGRESS: u8 = 1;
const LONG_REQUEST_BYTES: usize = 4096;
/// Redirect me rather than forward my request, and answer in any order.
pub const FLAG_DIRECT: u8 = 2;
pub const FLAG_REPLICA: u8 = 4;
pub const FLAG_STALE: u8 = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Command {
    Get = 0x01,
    Put = 0x02,
    Del = 0x03,
    Ping = 0x04,
    Metrics = 0x05,
    Describe = 0x20,
    OpenSession = 0x21,
    UnderSession = 0x22,
    CloseSession = 0x23,
    Cas = 0x24,
    GetItem = 0x25,
    ReadIndex = 0x26,
    Txn = 0x40,
    Scan = 0x41,
    Watch = 0x42,
    WatchMore = 0x43,
    Unwatch = 0x44,
    InKeyspace = 0x45,
    Auth = 0x49,
}

pub const OK: u8 = 0x10;
pub const VALUE: u8 = 0x11;
pub const NOT_FOUND: u8 = 0x12;
pub const ERROR: u8 = 0x13;
pub const REDIRECT: u8 = 0x14;
pub const PONG: u8 = 0x15;
pub const METRICS: u8 = 0x16;
pub const CAS_FAILED: u8 = 0x17;
pub const ITEM: u8 = 0x18;
pub const RESULTS: u8 = 0x19;
pub const PAGE: u8 = 0x1A;
pub const CHANGES: u8 = 0x1B;
pub const HISTORY_GONE: u8 = 0x1C;
pub const STAMPED: u8 = 0x1D;
pub const DESCRIPTION: u8 = 0x30;
pub const SESSION: u8 = 0x31;
pub const INDEX: u8 = 0x32;
pub const PROGRESS: u8 = 0x3E;

/// One frame from a node.
#[derive(Debug)]
pub struct Answer {
    pub code: u8,
    pub is_further: bool,
    /// The node that made it.
    pub sender: u32,
    pub sequence: u32,
    pub payload: Vec<u8>,
}

impl Answer {
    pub fn read(from: &mut impl Read) -> io::Result<Answer> {
        let mut header = [0; HEADER_BYTES];
        from.read_exact(&mut header)?;
        let mut answer = Answer::with_header(&mut Fields(&header)).ok_or_else(|| {
            io::Error::new(io::ErrorKind::InvalidData, "it sent bytes that are not a frame of this protocol")
        })?;
        from.read_exact(&mut answer.payload)?;
        Ok(answer)
    }

    fn with_header(header: &mut Fields) -> Option<Answer> {
        header.u32().filter(|&magic| magic == MAGIC)?;
        Some(Answer {
            code: header.u8()?,
            is_further: header.u8()? & FLAG_FURTHER != 0,
            sender: header.u16()?.into(),
            payload: vec![0; header.u32().filter(|&bytes| bytes as usize <= MAX_PAYLOAD_BYTES)? as usize],
            sequence: header.u32()?,
        })
    }

    /// Reads the payload. None if the answer has another code, or if `read` does not take exactly all bytes.
    pub fn decode<T>(&self, code: u8, read: impl FnOnce(&mut Fields) -> Option<T>) -> Option<T> {
        if self.code != code {
            return None;
        }
        let mut fields = Fields(&self.payload);
        read(&mut fields).filter(|_| fields.0.is_empty())
    }

    /// Whether it has this code and no payload.
    pub fn is(&self, code: u8) -> bool {
        self.code == code && self.payload.is_empty()
    }

    /// The string of an answer with this code, such as the message of an ERROR.
    pub fn text(&self, code: u8) -> Option<String> {
        self.decode(code, |fields| fields.text())
    }
}

pub fn frame(command: Command, flags: u8, sequence: u32, payload: &[&[u8]]) -> Vec<u8> {
    let bytes: usize = payload.iter().map(|part| part.len()).sum();
    let flags = if bytes > LONG_REQUEST_BYTES { flags | FLAG_PROGRESS } else { flags };
    let header = Payload(Vec::with_capacity(HEADER_BYTES + bytes));
    let mut frame = header.u32(MAGIC).u8(command as u8).u8(flags).u8(0).u8(0).u32(bytes as u32).u32(sequence).0;
    payload.iter().for_each(|part| frame.extend_from_slice(part));
    frame
}

/// Puts fields together.
#[derive(Clone, Debug, Default)]
pub struct Payload(pub Vec<u8>);

impl Payload {
    pub fn bytes(mut self, bytes: &[u8]) -> Payload {
        self.0.extend_from_slice(bytes);
        self
    }

    pub fn u8(self, number: u8) -> Payload {
        self.bytes(&[number])
    }

    pub fn u32(self, number: u32) -> Payload {
        self.bytes(&number.to_be_bytes())
    }

    pub fn u64(self, number: u64) -> Payload {
        self.bytes(&number.to_be_bytes())
    }

    pub fn string(self, string: &[u8]) -> Payload {
        self.u32(string.len() as u32).bytes(string)
    }
}

/// Takes fields off bytes. Each method returns None if the bytes end too soon.
pub struct Fields<'a>(pub &'a [u8]);

impl<'a> Fields<'a> {
    pub fn bytes(&mut self, count: usize) -> Option<&'a [u8]> {
        let taken = self.0.get(..count)?;
        self.0 = &self.0[count..];
        Some(taken)
    }

    pub fn rest(&mut self) -> &'a [u8] {
        std::mem::take(&mut self.0)
    }

    pub fn u8(&mut self) -> Option<u8> {
        self.bytes(1).map(|bytes| bytes[0])
    }

    pub fn u16(&mut self) -> Option<u16> {
        self.bytes(2)?.try_into().ok().map(u16::from_be_bytes)
    }

    pub fn u32(&mut self) -> Option<u32> {
        self.bytes(4)?.try_into().ok().map(u32::from_be_bytes)
    }

    pub fn u64(&mut self) -> Option<u64> {
        self.bytes(8)?.try_into().ok().map(u64::from_be_bytes)
    }

    pub fn string(&mut self) -> Option<&'a [u8]> {
        let length = self.u32()?;
        self.bytes(length as usize)
    }

    pub fn text(&mut self) -> Option<String> {
        self.string().map(|bytes| String::from_utf8_lossy(bytes).into_owned())
    }
}
