//! `run --argocd`: takes the payload from Argo CD, and runs the approved sync.

mod command;
mod health;
mod snapshot;
mod sync;

use crate::request_args::RequestArgs;
use command::SyncArgs;
use snapshot::Snapshot;
use std::ffi::OsString;
use std::io::Write;
use tempfile::NamedTempFile;

/// A sync, with the manifests that its request shows.
pub(super) struct Release {
    args: SyncArgs,
    shown: Snapshot,
    payload: NamedTempFile,
    before: Option<NamedTempFile>,
}

impl Release {
    pub fn read(command: &[OsString], sends_live: bool) -> Result<Self, String> {
        let args = SyncArgs::parse(command)?;
        let shown = Snapshot::read(&args, sends_live)?;
        let payload = save(&shown.payload)?;
        let before = shown.before.as_deref().map(save).transpose()?;
        Ok(Self { args, shown, payload, before })
    }

    pub fn add_payload_to(&self, request: &mut RequestArgs) {
        let path = |file: &NamedTempFile| file.path().display().to_string();
        request.payload = Some(path(&self.payload));
        request.before = self.before.as_ref().map(path);
    }
}

fn save(text: &str) -> Result<NamedTempFile, String> {
    let mut file = NamedTempFile::with_suffix(".yaml").map_err(|error| t!(argocd.not_saved, error))?;
    file.write_all(text.as_bytes()).map_err(|error| t!(argocd.not_saved, error))?;
    Ok(file)
}
