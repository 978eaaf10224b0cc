//! TLS by a library of the application's choice. Its stream is used by two threads, so it works on memory once the
//! handshake has ended. Then neither thread waits for the socket while it holds the stream.

use std::collections::VecDeque;
use std::fmt;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// What a TLS library reads and writes: the bytes of one connection to a node.
#[derive(Debug)]
pub struct Connection(Arc<Mutex<Records>>);

#[derive(Debug)]
struct Records {
    /// Only during the handshake.
    socket: Option<TcpStream>,
    received: VecDeque<u8>,
    unsent: Vec<u8>,
}

impl Read for Connection {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let records = &mut *lock(&self.0);
        match &mut records.socket {
            Some(socket) => socket.read(into),
            None if records.received.is_empty() => Err(io::ErrorKind::WouldBlock.into()),
            None => records.received.read(into),
        }
    }
}

impl Write for Connection {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let records = &mut *lock(&self.0);
        match &mut records.socket {
            Some(socket) => socket.write(bytes),
            None => records.unsent.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

trait Stream: Read + Write + Send {}

impl<S: Read + Write + Send> Stream for S {}

type Handshake = dyn Fn(&str, Connection) -> io::Result<Box<dyn Stream>> + Send + Sync;

/// How a client secures its connections.
#[derive(Clone)]
pub struct Tls(Arc<Handshake>);

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Tls")
    }
}

impl Tls {
    /// `handshake` gets the host that was dialled, and must check that the node's certificate is for it. It returns the
    /// stream of a library such as `native-tls` or `openssl`, after the end of the handshake.
    pub fn new<S, E>(handshake: impl Fn(&str, Connection) -> Result<S, E> + Send + Sync + 'static) -> Tls
    where
        S: Read + Write + Send + 'static,
        E: fmt::Display,
    {
        Tls(Arc::new(move |host, connection| match handshake(host, connection) {
            Ok(stream) => Ok(Box::new(stream)),
            Err(e) => Err(io::Error::new(io::ErrorKind::InvalidData, format!("the TLS handshake failed: {e}"))),
        }))
    }

    /// Makes the handshake, which waits as long as the socket's timeouts say.
    pub(crate) fn secure(&self, address: &str, socket: &TcpStream) -> io::Result<(Half, Half)> {
        let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']'].as_slice());
        let records = Records { socket: Some(socket.try_clone()?), received: VecDeque::new(), unsent: Vec::new() };
        let records = Arc::new(Mutex::new(records));
        let stream = Arc::new(Mutex::new(self.0(host, Connection(Arc::clone(&records)))?));
        lock(&records).socket = None;
        let half = |socket| Half { stream: Arc::clone(&stream), records: Arc::clone(&records), socket };
        Ok((half(socket.try_clone()?), half(socket.try_clone()?)))
    }
}

/// The plain text of a connection. One thread reads a half, and another thread writes the other.
pub(crate) struct Half {
    stream: Arc<Mutex<Box<dyn Stream>>>,
    records: Arc<Mutex<Records>>,
    socket: TcpStream,
}

impl Read for Half {
    /// `into` also holds the records on their way.
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        loop {
            match lock(&self.stream).read(into) {
                Err(e) if e.kind() == io::ErrorKind::WouldBlock => {}
                result => return result,
            }
            match self.socket.read(into)? {
                0 => return Ok(0),
                count => lock(&self.records).received.extend(&into[..count]),
            }
        }
    }
}

impl Write for Half {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        lock(&self.stream).write_all(bytes)?;
        self.flush().map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        lock(&self.stream).flush()?;
        let unsent = std::mem::take(&mut lock(&self.records).unsent);
        self.socket.write_all(&unsent)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
