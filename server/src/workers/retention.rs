//! The worker that exports and then removes payloads that are past their retention period, one batch at a time.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::path::Path;

use service::retention::{self, ExpiredPayloads};
use service::{Error, OrInternal, System};

/// The file in the export folder that a server locks while it writes exports.
const LOCK_FILE_NAME: &str = ".countersign-payloads.lock";

/// Removes all expired payloads. With an export folder, a batch is removed only after its export is on disk. Fails if
/// the export can't be written, or if there is no key to sign it.
pub async fn run(system: &System, exports: Option<&Path>) -> Result<(), Error> {
    if retention::next_expired_batch(system).await?.is_none() {
        return Ok(());
    }
    // Lock the folder, or another server could overwrite an export whose payloads are already removed.
    let _lock = match exports.map(try_lock_folder).transpose()? {
        Some(None) => return Ok(()),
        lock => lock,
    };
    while let Some(expired) = retention::next_expired_batch(system).await? {
        if let Some(folder) = exports {
            write_export(system, &expired, folder).await?;
        }
        retention::remove(system, &expired).await?;
    }
    Ok(())
}

/// Locks the folder until the returned file is dropped. Returns `None` if another server holds the lock.
fn try_lock_folder(folder: &Path) -> Result<Option<File>, Error> {
    let lock = create_private_file(&folder.join(LOCK_FILE_NAME)).or_internal_in(folder.display())?;
    match lock.try_lock() {
        Ok(()) => Ok(Some(lock)),
        Err(TryLockError::WouldBlock) => Ok(None),
        Err(TryLockError::Error(error)) => Err(error).or_internal_in(folder.display()),
    }
}

/// Writes an export to a temporary file, and renames the file once it's complete.
async fn write_export(system: &System, expired: &ExpiredPayloads, folder: &Path) -> Result<(), Error> {
    let file = folder.join(expired.file_name());
    let part = file.with_extension("part");
    let mut out = create_private_file(&part).or_internal_in(file.display())?;
    let mut lines = expired.export();
    while let Some(line) = lines.next(system).await? {
        out.write_all(line.as_bytes()).or_internal_in(file.display())?;
    }
    out.sync_all().or_internal_in(file.display())?;
    fs::rename(&part, &file).or_internal_in(file.display())?;
    // Sync the folder, so that the rename is durable too.
    File::open(folder).and_then(|folder| folder.sync_all()).or_internal_in(file.display())
}

/// Creates or truncates a file that only its owner can read.
fn create_private_file(path: &Path) -> io::Result<File> {
    use std::os::unix::fs::OpenOptionsExt;
    File::options().write(true).create(true).truncate(true).mode(0o600).open(path)
}

#[cfg(test)]
mod tests {
    use super::try_lock_folder;

    #[test]
    fn only_one_server_can_lock_the_export_folder() {
        let folder = tempfile::tempdir().unwrap();
        let first = try_lock_folder(folder.path()).unwrap();
        assert!(first.is_some());
        assert!(try_lock_folder(folder.path()).unwrap().is_none());
        drop(first);
        assert!(try_lock_folder(folder.path()).unwrap().is_some());
    }
}
