//! A stub server that sends the same response to every call, and helpers to run the CLI against it.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::process::{Command, Output};
use std::thread;

/// An HTTP request that the stub received. `head` holds the request line and headers in lower case.
pub struct ReceivedCall {
    pub head: String,
    pub body: String,
}

/// Runs `countersign policy` against a server that always responds with `status` and `body`. Returns the output and the
/// calls that the server received.
pub fn run_against_stub(status: &str, body: &str, args: &[&str]) -> (Output, Vec<ReceivedCall>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/", listener.local_addr().unwrap());
    let response = format!("HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}", body.len());
    let server = thread::spawn(move || {
        let mut calls = Vec::new();
        for stream in listener.incoming() {
            let mut stream = BufReader::new(stream.unwrap());
            let mut head = String::new();
            while stream.read_line(&mut head).unwrap() > 2 {}
            if head.is_empty() {
                return calls;
            }
            let head = head.to_lowercase();
            let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
            let mut body = vec![0; length.map_or(0, |length| length.parse().unwrap())];
            stream.read_exact(&mut body).unwrap();
            stream.get_mut().write_all(response.as_bytes()).unwrap();
            calls.push(ReceivedCall { head, body: String::from_utf8(body).unwrap() });
        }
        calls
    });
    let output = policy_command(&url).args(args).output().unwrap();
    // An empty connection stops the server.
    drop(std::net::TcpStream::connect(url.trim_start_matches("http://").trim_end_matches('/')).unwrap());
    (output, server.join().unwrap())
}

/// Builds a `countersign policy` command with the server URL and a token.
pub fn policy_command(url: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_countersign"));
    command.env("COUNTERSIGN_URL", url).env("COUNTERSIGN_TOKEN", "csn_secret").arg("policy");
    command
}

pub fn stdout_text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

pub fn stderr_text(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}
