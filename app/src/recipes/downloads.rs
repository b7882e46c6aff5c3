//! The builds of the command that recipes download.

use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Other files stay private, in case the folder also holds something else.
const PUBLIC_PREFIXES: [&str; 4] =
    ["countersign-linux-", "countersign-darwin-", "countersign-freebsd-", "countersign-licenses."];

#[derive(Clone, Debug)]
pub struct DownloadFolder(pub Arc<Path>);

impl DownloadFolder {
    /// Returns the path of a public file, such as `countersign-linux-x86_64`.
    pub fn find(&self, name: &str) -> Option<PathBuf> {
        let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
        let is_public = is_plain && PUBLIC_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
        is_public.then(|| self.0.join(name)).filter(|path| path.is_file())
    }

    /// Whether it has the build for the usual hosted runners.
    pub(crate) fn serves_hosted_runners(&self) -> bool {
        self.find("countersign-linux-x86_64").is_some()
    }
}
