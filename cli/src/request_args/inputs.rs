//! The inputs that an approval covers: the payload, the files named by `--bind` and the command line.
//! They are read when the request is opened, and again before the command runs.

use super::{PayloadInput, bound};
use crate::client::CliFailure;
use governance::payloads::payload::{BoundInputs, Digest};

pub struct RequestInputs {
    pub payload: PayloadInput,
    pub bound: BoundInputs,
    /// Whether staging first compares the command, too.
    pub compares_command: bool,
}

/// The result of reading the inputs again.
pub struct RecheckResult {
    /// The payload digest to send with the claim.
    pub digest: Digest,
    /// The files and folders that changed since they were first read.
    pub changed: Vec<String>,
}

impl RequestInputs {
    /// Reads the inputs again. `approved` is the digest that the server gave the request.
    pub fn recheck(&self, approved: Digest) -> Result<RecheckResult, CliFailure> {
        let payload = self.payload.current_digest()?;
        let is_changed = payload != approved && payload != self.payload.original_digest()?;
        let mut changed: Vec<String> =
            self.payload.file().filter(|_| is_changed).map(str::to_owned).into_iter().collect();
        let mut current = self.bound.clone();
        for file in &mut current.files {
            let before = std::mem::replace(file, bound::digest_path(&file.path)?);
            changed.extend((before != *file).then_some(before.path));
        }
        Ok(RecheckResult { digest: current.digest_with(payload), changed })
    }
}
