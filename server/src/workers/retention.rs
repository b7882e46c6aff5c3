//! The worker that exports and then removes payloads that are past their retention period, one batch at a time.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::path::Path;

use service::retention::{self, Outdated};
use service::{Error, System};

/// The file in the export folder that a server locks while it writes exports.
const LOCK: &str = ".countersign-payloads.lock";

/// Removes all outdated payloads. With an export folder, a batch is removed only after its export is on disk. Fails if
/// the export can't be written, or if there is no key to sign it.
pub async fn run(system: &System, exports: Option<&Path>) -> Result<(), Error> {
    if retention::outdated(system).await?.is_none() {
        return Ok(());
    }
    // Another server that shares the folder could otherwise overwrite an export whose payloads are already removed.
    let _turn = match exports.map(take_turn).transpose()? {
        Some(None) => return Ok(()),
        turn => turn,
    };
    while let Some(outdated) = retention::outdated(system).await? {
        if let Some(folder) = exports {
            export(system, &outdated, folder).await?;
        }
        retention::remove(system, &outdated).await?;
    }
    Ok(())
}

/// Locks the folder until the returned file is dropped. Returns `None` if another server holds the lock.
fn take_turn(folder: &Path) -> Result<Option<File>, Error> {
    let failed = |error: io::Error| Error::internal(format!("{}: {error}", folder.display()));
    let lock = private(&folder.join(LOCK)).map_err(failed)?;
    match lock.try_lock() {
        Ok(()) => Ok(Some(lock)),
        Err(TryLockError::WouldBlock) => Ok(None),
        Err(TryLockError::Error(error)) => Err(failed(error)),
    }
}

/// Writes an export to a temporary file, and renames the file once it's complete.
async fn export(system: &System, outdated: &Outdated, folder: &Path) -> Result<(), Error> {
    let file = folder.join(outdated.file_name());
    let part = file.with_extension("part");
    let failed = |error: io::Error| Error::internal(format!("{}: {error}", file.display()));
    let mut out = private(&part).map_err(failed)?;
    let mut lines = outdated.export();
    while let Some(line) = lines.next(system).await? {
        out.write_all(line.as_bytes()).map_err(failed)?;
    }
    out.sync_all().map_err(failed)?;
    fs::rename(&part, &file).map_err(failed)?;
    // Sync the folder, so that the rename is durable too.
    File::open(folder).and_then(|folder| folder.sync_all()).map_err(failed)
}

/// Creates or truncates a file that only its owner can read.
fn private(path: &Path) -> io::Result<File> {
    use std::os::unix::fs::OpenOptionsExt;
    File::options().write(true).create(true).truncate(true).mode(0o600).open(path)
}

#[cfg(test)]
mod tests {
    use super::take_turn;

    #[test]
    fn one_server_at_a_time_writes_to_a_folder() {
        let folder = tempfile::tempdir().unwrap();
        let first = take_turn(folder.path()).unwrap();
        assert!(first.is_some());
        assert!(take_turn(folder.path()).unwrap().is_none());
        drop(first);
        assert!(take_turn(folder.path()).unwrap().is_some());
    }
}
