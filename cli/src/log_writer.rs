//! Keeps text from becoming a command of a CI runner.

use std::io::{self, Write};

/// GitHub's and Azure's runners act on these anywhere in a line, if a bracket follows.
const COMMAND_PREFIXES: [&[u8]; 2] = [b"##", b"##vso"];
const MAX_PREFIX_BYTES: usize = 5;

/// Puts a space before such a bracket. It suits output with many names in it, but not JSON or a file.
pub struct LogWriter<'a> {
    out: &'a mut dyn Write,
    /// The last bytes, because a command can span two writes.
    recent: Vec<u8>,
}

impl<'a> LogWriter<'a> {
    pub fn new(out: &'a mut dyn Write) -> Self {
        Self { out, recent: Vec::new() }
    }
}

impl Write for LogWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let start = self.recent.len();
        for byte in bytes {
            if *byte == b'[' && COMMAND_PREFIXES.iter().any(|prefix| self.recent.ends_with(prefix)) {
                self.recent.push(b' ');
            }
            self.recent.push(*byte);
        }

        let written = self.out.write_all(&self.recent[start..]);
        self.recent.drain(..self.recent.len().saturating_sub(MAX_PREFIX_BYTES));
        written.map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_is_broken_up_across_writes() {
        let mut out = Vec::new();
        let mut log = LogWriter::new(&mut out);
        for piece in ["a[0] #", "#", "[error]x ##vs", "o[task]"] {
            log.write_all(piece.as_bytes()).unwrap();
        }
        assert_eq!(out, b"a[0] ## [error]x ##vso [task]");
    }
}
