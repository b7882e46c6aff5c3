//! Verifies an export that arrives in pieces of any size. The command and the browser both use this.

use super::checkpoint::Checkpoint;
use super::export::{BadHeader, Header};
use super::fault::Fault;
use super::keys::TrustedKeys;
use super::verify::{Observer, VerificationSummary, Verifier};

/// The limit on a line's length, far above the size of any event including its free text.
pub const MAX_LINE_BYTES: usize = 64 << 20;

/// Editors and shells on Windows start a file with a byte order mark.
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();
/// The first bytes of a CSV export.
const CSV_PREFIX: &[u8] = b"sequence,at,";

/// The reason why a file can't be verified at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UnreadableExport {
    Empty,
    /// A CSV export, which isn't signed.
    Csv,
    Header(BadHeader),
    /// A line reaches [`MAX_LINE_BYTES`].
    LineTooLong,
}

/// An export's header, with a summary of its events or its first fault.
pub type CheckedExport = (Header, Result<VerificationSummary, Fault>);

/// Splits an export into lines and verifies them. It holds one line at a time.
#[derive(Debug)]
pub struct ExportStream {
    keys: Option<TrustedKeys>,
    witnesses: Vec<Checkpoint>,
    line: Vec<u8>,
    /// Blank lines are a fault only if another line follows them.
    follows_blank_line: bool,
    /// Set once the header is read.
    progress: Option<(Header, Result<Verifier, Fault>)>,
}

impl ExportStream {
    /// Without `keys`, trusts the export's own key, which proves only that the file is consistent. `witnesses` are
    /// checkpoints that were saved elsewhere.
    pub const fn new(keys: Option<TrustedKeys>, witnesses: Vec<Checkpoint>) -> Self {
        Self { keys, witnesses, line: Vec::new(), follows_blank_line: false, progress: None }
    }

    /// Verifies the next bytes of the file. Ignores them after a fault.
    pub fn push(&mut self, bytes: &[u8]) -> Result<(), UnreadableExport> {
        self.push_with(bytes, &mut |_| {})
    }

    /// Also calls `observe` with each event. The events are genuine only if the whole export turns out to be intact.
    pub(crate) fn push_with(&mut self, bytes: &[u8], observe: Observer) -> Result<(), UnreadableExport> {
        for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
            if self.has_fault() {
                break;
            }
            if self.line.len() + piece.len() >= MAX_LINE_BYTES {
                return Err(UnreadableExport::LineTooLong);
            }
            self.line.extend_from_slice(piece);
            if self.line.pop_if(|byte| *byte == b'\n').is_some() {
                self.read_line(observe)?;
            }
        }
        Ok(())
    }

    /// Returns whether the result is known, so that the rest of the file needn't be read.
    pub const fn has_fault(&self) -> bool {
        matches!(self.progress, Some((_, Err(_))))
    }

    pub fn finish(self) -> Result<CheckedExport, UnreadableExport> {
        self.finish_with(&mut |_| {})
    }

    pub(crate) fn finish_with(mut self, observe: Observer) -> Result<CheckedExport, UnreadableExport> {
        if !self.line.is_empty() {
            self.read_line(observe)?;
        }
        let (header, verifier) = self.progress.ok_or(UnreadableExport::Empty)?;
        Ok((header, verifier.and_then(Verifier::finish)))
    }

    fn read_line(&mut self, observe: Observer) -> Result<(), UnreadableExport> {
        match &mut self.progress {
            Some(_) if self.line.trim_ascii().is_empty() => self.follows_blank_line = true,
            Some((_, result)) => {
                let line = if self.follows_blank_line { &[][..] } else { &self.line };
                if let Some(fault) = result.as_mut().ok().and_then(|verifier| verifier.read_with(line, observe).err()) {
                    *result = Err(fault);
                }
            }
            None => {
                let header = read_header(&self.line)?;
                let keys = self.keys.take().unwrap_or_else(|| header.public_key.into());
                let verifier = Verifier::new(&header, keys, std::mem::take(&mut self.witnesses));
                self.progress = Some((header, verifier));
            }
        }
        self.line.clear();
        Ok(())
    }
}

fn read_header(line: &[u8]) -> Result<Header, UnreadableExport> {
    match line.strip_prefix(BYTE_ORDER_MARK).unwrap_or(line) {
        [] => Err(UnreadableExport::Empty),
        line if line.starts_with(CSV_PREFIX) => Err(UnreadableExport::Csv),
        line => Header::read(line).map_err(UnreadableExport::Header),
    }
}
