//! A scripted HTTP server that records the calls it receives.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};

/// An HTTP request that the stub received.
#[derive(Clone, Debug)]
pub struct RecordedCall {
    /// The method and path, such as `GET /api/v1/requests/…?wait=10`.
    pub line: String,
    /// The request line and headers, in lower case.
    pub head: String,
    pub body: String,
}

/// The stub's response to a call.
#[derive(Clone, Debug)]
pub enum Reply {
    Complete {
        status: &'static str,
        headers: String,
        body: String,
    },
    /// Sends the start of a chunked body, then closes the connection.
    Truncated(String),
    /// Closes the connection without a response.
    Disconnect,
}

impl Reply {
    pub fn json(status: &'static str, body: impl ToString) -> Self {
        Self::Complete { status, headers: String::new(), body: body.to_string() }
    }

    pub fn with_header(status: &'static str, header: &str, body: impl ToString) -> Self {
        Self::Complete { status, headers: format!("{header}\r\n"), body: body.to_string() }
    }
}

type SharedHandler = Arc<Mutex<dyn FnMut(&RecordedCall) -> Reply + Send>>;

pub struct Stub {
    address: SocketAddr,
    handler: SharedHandler,
    calls: Arc<Mutex<Vec<RecordedCall>>>,
    listening: Option<(Arc<AtomicBool>, JoinHandle<()>)>,
}

impl Stub {
    pub fn new(handler: impl FnMut(&RecordedCall) -> Reply + Send + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let mut stub = Self { address, handler: Arc::new(Mutex::new(handler)), calls: Arc::default(), listening: None };
        stub.serve(listener);
        stub
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    pub fn calls(&self) -> Vec<RecordedCall> {
        self.calls.lock().unwrap().clone()
    }

    /// Returns the calls with the given method whose path ends with `suffix`.
    pub fn calls_to(&self, method: &str, suffix: &str) -> Vec<RecordedCall> {
        let is_match = |call: &RecordedCall| {
            let (call_method, path) = call.line.split_once(' ').unwrap();
            call_method == method && path.split('?').next().unwrap().ends_with(suffix)
        };
        self.calls().into_iter().filter(is_match).collect()
    }

    /// Stops listening, so that the port refuses connections.
    pub fn stop(&mut self) {
        let Some((stop, thread)) = self.listening.take() else { return };
        stop.store(true, Ordering::Relaxed);
        drop(TcpStream::connect(self.address));
        thread.join().unwrap();
    }

    /// While stopped, waits for `count` connections and closes each unread, as a server that is starting can.
    pub fn drop_connections(&self, count: usize) {
        let listener = self.bind_again();
        listener.set_nonblocking(true).unwrap();
        for _ in 0..count {
            crate::process::wait_until(|| listener.accept().is_ok());
        }
    }

    /// Listens again on the same port.
    pub fn start(&mut self) {
        self.serve(self.bind_again());
    }

    /// Waits for the port, because another test's child process holds a copy of the old listener until it has started.
    fn bind_again(&self) -> TcpListener {
        let listener = std::cell::OnceCell::new();
        crate::process::wait_until(|| TcpListener::bind(self.address).is_ok_and(|bound| listener.set(bound).is_ok()));
        listener.into_inner().unwrap()
    }

    fn serve(&mut self, listener: TcpListener) {
        let stop = Arc::new(AtomicBool::new(false));
        let (stopped, handler, calls) = (stop.clone(), self.handler.clone(), self.calls.clone());
        let thread = thread::spawn(move || {
            for stream in listener.incoming() {
                if stopped.load(Ordering::Relaxed) {
                    return;
                }
                let (handler, calls) = (handler.clone(), calls.clone());
                thread::spawn(move || handle_connection(stream.unwrap(), &handler, &calls));
            }
        });
        self.listening = Some((stop, thread));
    }
}

impl Drop for Stub {
    fn drop(&mut self) {
        self.stop();
    }
}

fn handle_connection(stream: TcpStream, handler: &SharedHandler, calls: &Mutex<Vec<RecordedCall>>) {
    let mut stream = BufReader::new(stream);
    let Some(call) = read_call(&mut stream) else { return };
    calls.lock().unwrap().push(call.clone());
    let reply = (handler.lock().unwrap())(&call);
    let stream = stream.get_mut();
    // The client might have disconnected already.
    let _ = match reply {
        Reply::Complete { status, headers, body } => write!(
            stream,
            "HTTP/1.1 {status}\r\nconnection: close\r\ndate: Mon, 05 Jan 2026 12:30:00 GMT\r\n{headers}content-length: {}\r\n\r\n{body}",
            body.len()
        ),
        Reply::Truncated(body) => {
            write!(stream, "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n{:x}\r\n{body}\r\n", body.len())
        }
        Reply::Disconnect => Ok(()),
    };
}

fn read_call(stream: &mut BufReader<TcpStream>) -> Option<RecordedCall> {
    let mut head = String::new();
    while stream.read_line(&mut head).ok()? > 2 {}
    let line = head.lines().next()?.rsplit_once(' ')?.0.to_owned();
    let head = head.to_lowercase();
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
    let mut body = vec![0; length.map_or(0, |length| length.parse().unwrap())];
    stream.read_exact(&mut body).ok()?;
    Some(RecordedCall { line, head, body: String::from_utf8(body).unwrap() })
}
