//! Reads and writes the credentials file.

use super::Credentials;
use crate::client::CliFailure;
use std::ffi::OsString;
use std::fs::{DirBuilder, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

/// Only the owner can read and write the file.
const FILE_MODE: u32 = 0o600;
const FOLDER_MODE: u32 = 0o700;

/// Returns the file's path under `$XDG_CONFIG_HOME` or `~/.config`.
pub fn path() -> Option<PathBuf> {
    let folder = |name: &str| std::env::var_os(name).filter(|value: &OsString| !value.is_empty()).map(PathBuf::from);
    let config = folder("XDG_CONFIG_HOME").or_else(|| folder("HOME").map(|home| home.join(".config")))?;
    Some(config.join("countersign/credentials.json"))
}

/// Reads the file. A missing file counts as empty. Fails if other users have access to it.
pub fn load(path: &Path) -> Result<Credentials, CliFailure> {
    let file_error = |reason: String| CliFailure::InvalidInput(format!("{}: {reason}", path.display()));
    let text = match std::fs::read_to_string(path) {
        Ok(text) => text,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Credentials::default()),
        Err(error) => return Err(file_error(error.to_string())),
    };
    let mode = path.metadata().map_err(|error| file_error(error.to_string()))?.permissions().mode();
    if mode & 0o077 != 0 {
        return Err(file_error(t!(login.file_not_private).to_owned()));
    }
    serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|error| file_error(error.to_string()))
}

/// Writes a temporary file and renames it, so readers never see a partial file.
pub fn save(path: &Path, credentials: &Credentials) -> Result<(), CliFailure> {
    write_atomically(path, credentials)
        .map_err(|error| CliFailure::InvalidInput(format!("{}: {error}", path.display())))
}

fn write_atomically(path: &Path, credentials: &Credentials) -> io::Result<()> {
    let folder = path.parent().unwrap_or(Path::new("."));
    if !folder.is_dir() {
        DirBuilder::new().recursive(true).mode(FOLDER_MODE).create(folder)?;
    }
    std::fs::set_permissions(folder, Permissions::from_mode(FOLDER_MODE))?;
    let temp_path = path.with_extension(format!("{:016x}.tmp", rand::random::<u64>()));
    let mut file = OpenOptions::new().write(true).create_new(true).mode(FILE_MODE).open(&temp_path)?;
    let written = serde_json::to_vec_pretty(credentials).map_err(io::Error::from).and_then(|text| {
        file.write_all(&text)?;
        file.sync_all()?;
        std::fs::rename(&temp_path, path)
    });
    written.inspect_err(|_| {
        // Report the original error, even if the cleanup fails too.
        let _ = std::fs::remove_file(&temp_path);
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_credentials() -> Credentials {
        let mut credentials = Credentials::default();
        credentials.update("https://countersign.example.com", |saved| saved.token = Some("csn_x".to_owned()));
        credentials
    }

    #[test]
    fn saved_credentials_round_trip_with_owner_only_permissions() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("countersign/credentials.json");
        save(&path, &sample_credentials()).unwrap();
        save(&path, &sample_credentials()).unwrap();
        assert_eq!(load(&path).unwrap(), sample_credentials());
        let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&path), mode(path.parent().unwrap())), (0o600, 0o700));
        assert_eq!(path.parent().unwrap().read_dir().unwrap().count(), 1);
    }

    #[test]
    fn file_readable_by_others_is_rejected() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("credentials.json");
        save(&path, &sample_credentials()).unwrap();
        std::fs::set_permissions(&path, Permissions::from_mode(0o640)).unwrap();
        assert!(
            matches!(load(&path), Err(CliFailure::InvalidInput(message)) if message.contains("others can read it"))
        );
    }

    #[test]
    fn missing_file_loads_as_empty_and_corrupt_file_fails() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("credentials.json");
        assert_eq!(load(&path).unwrap(), Credentials::default());
        save(&path, &sample_credentials()).unwrap();
        std::fs::write(&path, "{").unwrap();
        assert!(matches!(load(&path), Err(CliFailure::InvalidInput(_))));
    }
}
