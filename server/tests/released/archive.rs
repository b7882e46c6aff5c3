//! Unpacks the archives with the data of each release.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

use governance::Digest;

/// The newest data format. The formats are numbered from 1.
pub const LAST_FORMAT: usize = 8;

static FOLDERS: LazyLock<Vec<String>> = LazyLock::new(|| (1..=LAST_FORMAT).map(unpack).collect());

/// Returns the path of a file that the release with this data format wrote. Tests share it, so copy it before a change.
pub fn released_file(format: usize, name: &str) -> String {
    format!("{}/{name}", FOLDERS[format - 1])
}

/// Unpacks into a folder that is named after the content, so that later runs reuse it.
fn unpack(format: usize) -> String {
    let archive = format!("{}/tests/released/{format}.tar.gz", env!("CARGO_MANIFEST_DIR"));
    let digest = Digest::compute(fs::read(&archive).unwrap());
    let folder = format!("{}/released-{}", env!("CARGO_TARGET_TMPDIR"), digest.to_string().replace(':', "-"));
    if Path::new(&folder).exists() {
        return folder;
    }

    let staging = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let status = Command::new("tar").args(["-xzf", &archive, "-C"]).arg(staging.path()).status().unwrap();
    assert!(status.success(), "failed to unpack {archive}");

    // Another test process can win the race, with the same files.
    let renamed = fs::rename(staging.path(), &folder);
    assert!(Path::new(&folder).exists(), "{renamed:?}");
    folder
}
