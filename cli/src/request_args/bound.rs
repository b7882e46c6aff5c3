//! Computes digests of the files and folders that `--bind` ties to an approval (docs/reference/payload-digest.md).

use crate::client::CliFailure;
use digest_io::IoWrapper;
use governance::payloads::payload::{BoundFile, Digest};
use sha2::{Digest as _, Sha256};
use std::fmt::Display;
use std::fs::{self, File};
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use walkdir::WalkDir;

/// Computes the current digest of a file or folder. Follows symbolic links, because a command reads their targets.
/// Fails for pipes and devices, which can't be checked again.
pub fn digest_path(path: &str) -> Result<BoundFile, CliFailure> {
    let root = Path::new(path);
    if !root.is_dir() {
        return Ok(BoundFile {
            path: path.to_owned(),
            digest: Digest::from_sha256(hash_file(root)?),
            file_count: None,
        });
    }
    let mut files = Vec::new();
    for entry in WalkDir::new(root).follow_links(true) {
        let entry = entry.map_err(|error| bind_error(root, error))?;
        if !entry.file_type().is_dir() {
            files.push(entry.into_path());
        }
    }
    files.sort_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
    let mut listing = Sha256::new();
    for file in &files {
        listing.update(format!("{}  ./", hex::encode(hash_file(file)?)));
        listing.update(file.strip_prefix(root).unwrap_or(file).as_os_str().as_bytes());
        listing.update([0]);
    }
    let file_count = Some(u32::try_from(files.len()).unwrap_or(u32::MAX));
    Ok(BoundFile { path: path.to_owned(), digest: Digest::from_sha256(listing.finalize().into()), file_count })
}

fn hash_file(file: &Path) -> Result<[u8; 32], CliFailure> {
    // Check the file type before opening, because opening a pipe blocks until it has a writer.
    if !fs::metadata(file).map_err(|error| bind_error(file, error))?.is_file() {
        return Err(bind_error(file, t!(requests.bound_not_a_file)));
    }
    let mut hash = IoWrapper(Sha256::new());
    File::open(file).and_then(|mut file| io::copy(&mut file, &mut hash)).map_err(|error| bind_error(file, error))?;
    Ok(hash.0.finalize().into())
}

fn bind_error(path: &Path, reason: impl Display) -> CliFailure {
    CliFailure::InvalidInput(format!("--bind {}: {reason}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn folder_digest_matches_the_documented_algorithm() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().to_str().unwrap();
        fs::create_dir(folder.path().join("a")).unwrap();
        for (name, content) in [("a/1.sql", &b"one"[..]), ("a.sql", b"two"), (".hidden", b"\xff\x00")] {
            fs::write(folder.path().join(name), content).unwrap();
        }
        let hex = |content: &[u8]| Digest::compute(content).to_string().replace("sha256:", "");
        let listing =
            format!("{}  ./.hidden\0{}  ./a.sql\0{}  ./a/1.sql\0", hex(b"\xff\x00"), hex(b"two"), hex(b"one"));
        let bound = digest_path(path).unwrap();
        assert_eq!((bound.digest, bound.file_count), (Digest::compute(listing), Some(3)));
        assert_eq!(digest_path(&format!("{path}/")).unwrap().digest, bound.digest);
        assert_eq!(digest_path(&format!("{path}/.hidden")).unwrap().digest, Digest::compute(b"\xff\x00"));
    }

    #[test]
    fn symlinks_are_followed_and_uncheckable_paths_are_rejected() {
        let (folder, outside) = (tempfile::tempdir().unwrap(), tempfile::NamedTempFile::new().unwrap());
        let path = folder.path().to_str().unwrap();
        symlink(outside.path(), folder.path().join("link")).unwrap();
        let before = digest_path(path).unwrap();
        fs::write(outside.path(), "changed").unwrap();
        assert_ne!(digest_path(path).unwrap(), before);
        symlink(folder.path(), folder.path().join("loop")).unwrap();
        for unusable in [path, "/dev/null", "no-such-file", ""] {
            assert!(digest_path(unusable).is_err(), "{unusable}");
        }
    }
}
