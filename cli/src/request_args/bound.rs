//! Digests of the files and folders that `--bind` names (docs/payload-digest.md).

use crate::client::Failure;
use governance::payload::{BoundFile, Digest};
use sha2::{Digest as _, Sha256};
use std::fmt::Display;
use std::fs::{self, File};
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use walkdir::WalkDir;

/// Computes the current digest of a file or folder. Follows symbolic links, because a command reads their targets.
/// Fails for pipes and devices, which can't be checked again.
pub fn read(path: &str) -> Result<BoundFile, Failure> {
    let root = Path::new(path);
    if !root.is_dir() {
        return Ok(BoundFile { path: path.to_owned(), digest: Digest::from_sha256(hash(root)?), file_count: None });
    }
    let mut files = Vec::new();
    for entry in WalkDir::new(root).follow_links(true) {
        let entry = entry.map_err(|error| unusable(root, error))?;
        if !entry.file_type().is_dir() {
            files.push(entry.into_path());
        }
    }
    files.sort_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
    let mut listing = Sha256::new();
    for file in &files {
        listing.update(format!("{}  ./", hex::encode(hash(file)?)));
        listing.update(file.strip_prefix(root).unwrap_or(file).as_os_str().as_bytes());
        listing.update([0]);
    }
    let file_count = Some(u32::try_from(files.len()).unwrap_or(u32::MAX));
    Ok(BoundFile { path: path.to_owned(), digest: Digest::from_sha256(listing.finalize().into()), file_count })
}

fn hash(file: &Path) -> Result<[u8; 32], Failure> {
    // Checked first, because opening a pipe waits for its writer.
    if !fs::metadata(file).map_err(|error| unusable(file, error))?.is_file() {
        return Err(unusable(file, t!(requests.bound_not_a_file)));
    }
    let mut hash = Sha256::new();
    File::open(file).and_then(|mut file| io::copy(&mut file, &mut hash)).map_err(|error| unusable(file, error))?;
    Ok(hash.finalize().into())
}

fn unusable(path: &Path, why: impl Display) -> Failure {
    Failure::Unusable(format!("--bind {}: {why}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn a_folder_is_digested_as_the_manual_says() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().to_str().unwrap();
        fs::create_dir(folder.path().join("a")).unwrap();
        for (name, content) in [("a/1.sql", &b"one"[..]), ("a.sql", b"two"), (".hidden", b"\xff\x00")] {
            fs::write(folder.path().join(name), content).unwrap();
        }
        let hex = |content: &[u8]| Digest::of(content).to_string().replace("sha256:", "");
        let listing =
            format!("{}  ./.hidden\0{}  ./a.sql\0{}  ./a/1.sql\0", hex(b"\xff\x00"), hex(b"two"), hex(b"one"));
        let bound = read(path).unwrap();
        assert_eq!((bound.digest, bound.file_count), (Digest::of(listing), Some(3)));
        assert_eq!(read(&format!("{path}/")).unwrap().digest, bound.digest);
        assert_eq!(read(&format!("{path}/.hidden")).unwrap().digest, Digest::of(b"\xff\x00"));
    }

    #[test]
    fn links_are_followed_and_what_can_not_be_checked_again_is_refused() {
        let (folder, outside) = (tempfile::tempdir().unwrap(), tempfile::NamedTempFile::new().unwrap());
        let path = folder.path().to_str().unwrap();
        symlink(outside.path(), folder.path().join("link")).unwrap();
        let before = read(path).unwrap();
        fs::write(outside.path(), "changed").unwrap();
        assert_ne!(read(path).unwrap(), before);
        symlink(folder.path(), folder.path().join("loop")).unwrap();
        for unusable in [path, "/dev/null", "no-such-file", ""] {
            assert!(read(unusable).is_err(), "{unusable}");
        }
    }
}
