//! The inputs that an approval covers: the payload, the bound files and the bound command line. They are read when the
//! request is opened, and again before the command runs.

use super::{Payload, bound};
use crate::client::Failure;
use governance::payload::{BoundInputs, Digest};

pub struct Inputs {
    pub payload: Payload,
    pub bound: BoundInputs,
}

/// The result of reading the inputs again.
pub struct Recheck {
    /// The digest to claim with.
    pub digest: Digest,
    /// The files and folders that changed since they were first read.
    pub changed: Vec<String>,
}

impl Inputs {
    /// Reads the inputs again. `approved` is the digest that the server gave the request.
    pub fn recheck(&self, approved: Digest) -> Result<Recheck, Failure> {
        let payload = self.payload.digest_now(approved)?;
        let is_changed = payload != approved && payload != self.payload.digest()?;
        let mut changed: Vec<String> =
            self.payload.file().filter(|_| is_changed).map(str::to_owned).into_iter().collect();
        let mut now = self.bound.clone();
        for file in &mut now.files {
            let before = std::mem::replace(file, bound::read(&file.path)?);
            changed.extend((before != *file).then_some(before.path));
        }
        Ok(Recheck { digest: now.digest_with(payload), changed })
    }
}
