//! Reads the files that `audit verify` and `audit report` take: an export, public keys and witnesses.

use super::{lines, witness};
use crate::input::{MAX_IMPORT_BYTES, display_name, read_text};
use crate::output::{BOLD, RED};
use crate::{Streams, exit};
use governance::audit::{Checkpoint, PublicKey, TrustedKeys, UnreadableExport};
use std::io;

/// A file that can't be read, parsed or written.
pub struct FileError {
    file: String,
    reason: String,
}

impl FileError {
    pub fn new(file: &str, reason: impl ToString) -> Self {
        Self { file: display_name(file).to_owned(), reason: reason.to_string() }
    }

    pub fn for_export(file: &str, why: UnreadableExport) -> Self {
        match why {
            UnreadableExport::Empty => Self::new(file, t!(audit.empty_file)),
            UnreadableExport::Csv => Self::new(file, t!(audit.csv_file)),
            UnreadableExport::Header(error) => Self::new(file, error),
            UnreadableExport::LineTooLong => Self::new(file, t!(audit.line_too_long)),
        }
    }

    /// Prints the error, and returns the exit status.
    pub fn report(self, streams: &mut Streams) -> io::Result<u8> {
        writeln!(streams.err, "{RED}{}{RED:#}: {BOLD}{}{BOLD:#}: {}", t!(common.error), self.file, self.reason)?;
        Ok(exit::USAGE_OR_IO)
    }
}

pub fn read_keys(files: &[String]) -> Result<TrustedKeys, FileError> {
    let read = |file: &String| {
        let pem = read_text(file, MAX_IMPORT_BYTES).map_err(|error| FileError::new(file, error))?;
        pem.parse::<PublicKey>().map_err(|error| FileError::new(file, error))
    };
    files.iter().map(read).collect()
}

pub fn read_witnesses(files: &[String]) -> Result<Vec<Checkpoint>, FileError> {
    let read = |file: &String| witness::read_checkpoints(file).map_err(|error| FileError::new(file, error));
    Ok(files.iter().map(read).collect::<Result<Vec<_>, _>>()?.concat())
}

/// Passes the file to `push` in pieces, until it ends or `push` returns `false`.
pub fn read_export(file: &str, mut push: impl FnMut(&[u8]) -> Result<bool, UnreadableExport>) -> Result<(), FileError> {
    let mut reader = lines::open(file).map_err(|error| FileError::new(file, error))?;
    loop {
        let bytes = reader.fill_buf().map_err(|error| FileError::new(file, error))?;
        let length = bytes.len();
        if length == 0 || !push(bytes).map_err(|why| FileError::for_export(file, why))? {
            return Ok(());
        }
        reader.consume(length);
    }
}
