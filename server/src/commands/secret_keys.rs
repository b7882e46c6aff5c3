//! Finds the keys that encrypt stored secrets. With SQLite, the first start creates one.

use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

use secrecy::ExposeSecret;
use service::secrets::{self, SecretKeys};

use super::{CommandError, database, to_command_error};
use crate::config::Config;

const DEFAULT_FILE_NAME: &str = "secrets.key";

pub(super) enum KeySource<'a> {
    Variable(&'a str),
    File(&'a Path),
    /// Beside the SQLite database. It can be missing.
    DefaultFile(PathBuf),
    /// The database is in memory, so nothing is stored.
    Unneeded,
}

impl<'a> KeySource<'a> {
    /// Never chooses a key for PostgreSQL, because each process would have another, or lose it with its container.
    pub fn from_config(config: &'a Config) -> Result<Self, CommandError> {
        let url = &config.database_url;
        match (&config.secrets_key, &config.secrets_key_file, database::sqlite_path(url)) {
            (Some(_), Some(_), _) => Err(t!(commands.secrets_key_twice).into()),
            (Some(keys), None, _) => Ok(Self::Variable(keys.expose_secret())),
            (None, Some(file), _) => Ok(Self::File(file)),
            (None, None, Some(path)) => {
                Ok(Self::DefaultFile(std::path::absolute(path.with_file_name(DEFAULT_FILE_NAME))?))
            }
            (None, None, None) if url.starts_with("sqlite:") => Ok(Self::Unneeded),
            (None, None, None) => Err(t!(commands.secrets_key_needed).into()),
        }
    }

    fn missing_file(&self) -> Option<&Path> {
        match self {
            Self::DefaultFile(file) if !file.exists() => Some(file),
            _ => None,
        }
    }

    /// Returns the variable's name or the file's path, unless there is no key yet.
    pub fn name(&self) -> Option<String> {
        match self {
            Self::Variable(_) => Some("COUNTERSIGN_SECRETS_KEY".to_owned()),
            Self::File(file) => Some(file.display().to_string()),
            Self::DefaultFile(file) => file.exists().then(|| file.display().to_string()),
            Self::Unneeded => None,
        }
    }

    pub fn read(&self) -> Result<SecretKeys, CommandError> {
        let Some(name) = self.name() else { return Ok(SecretKeys::default()) };
        let text = match self {
            Self::Variable(keys) => Ok(keys.replace(',', "\n")),
            _ => std::fs::read_to_string(&name).map_err(|error| error.to_string()),
        };
        let keys = text.and_then(|text| SecretKeys::parse(&text.into()));
        let setting = if let Self::File(_) = self { format!("COUNTERSIGN_SECRETS_KEY_FILE ({name})") } else { name };
        keys.map_err(|why| t!(commands.secrets_key_unusable, setting, why).into())
    }

    /// Fails if the database at `url` has secrets that these keys can't decrypt. It can be of an earlier release.
    pub async fn check(&self, url: &str) -> Result<(), CommandError> {
        let store = database::connect(url).await?.with_secret_keys(self.read()?);
        let checked = secrets::check_keys(&store).await;
        store.close().await.map_err(to_command_error)?;
        checked.map_err(|error| self.explain(error))
    }

    pub fn explain(&self, error: service::Error) -> CommandError {
        let service::Error::Conflict(what) = error else { return to_command_error(error) };
        match self.missing_file() {
            Some(file) => t!(commands.secrets_key_missing, what, path = file.display()).into(),
            None => t!(commands.secrets_key_wrong, what, source = self.name().unwrap_or_default()).into(),
        }
    }

    /// Call [`Self::check`] first, so that a new key never stands in for one that was left behind.
    pub fn create_if_missing(&self) -> Result<(), CommandError> {
        let Some(file) = self.missing_file() else { return Ok(()) };
        write_new_key(file).map_err(|error| t!(commands.cannot_write, path = file.display(), error))?;
        tracing::info!(file = %file.display(), "created the key for stored secrets. Keep a copy apart from your backups");
        Ok(())
    }

    pub fn is_missing(&self) -> bool {
        self.missing_file().is_some()
    }
}

/// The file appears whole and synced, or not at all. Of processes that start together, the first one's key stays.
fn write_new_key(file: &Path) -> std::io::Result<()> {
    let mut draft = tempfile::NamedTempFile::new_in(file.parent().unwrap_or(file))?;
    writeln!(draft, "{}", secrets::new_key().expose_secret())?;
    draft.as_file().sync_all()?;
    match draft.persist_noclobber(file) {
        Err(failure) if failure.error.kind() != ErrorKind::AlreadyExists => Err(failure.error),
        _ => database::sync_folder_of(file),
    }
}

/// Says where the key of a backup or a copy is.
pub(super) fn print_location(config: &Config) {
    let source = KeySource::from_config(config).ok();
    if let Some(name) =
        source.filter(|source| source.read().is_ok_and(|keys| keys.encrypts())).and_then(|source| source.name())
    {
        println!("{}", t!(commands.secrets_key_location, source = name));
    }
}
