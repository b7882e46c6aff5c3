//! `--credential`: hands the claim's tokens to COMMAND, in files that last only while it runs.

use super::RunContext;
use crate::client::CliFailure;
use crate::output::{YELLOW, sanitize};
use governance::delivery::credentials::{ReviewLevel, check_audiences};
use governance::wire::credentials::{Credential, IssuerView};
use serde::Deserialize;
use std::fs::Permissions;
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tempfile::{NamedTempFile, TempDir};

/// One `--credential VARIABLE=AUDIENCE`.
#[derive(Clone, Debug)]
pub(super) struct CredentialArg {
    variable: String,
    pub audience: String,
}

impl FromStr for CredentialArg {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (variable, audience) = text.split_once('=').ok_or(t!(run.credential_form))?;
        let is_name = variable.starts_with(|first: char| !first.is_ascii_digit())
            && variable.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
        if !is_name || audience.is_empty() {
            return Err(t!(run.credential_form));
        }
        Ok(Self { variable: variable.to_owned(), audience: audience.to_owned() })
    }
}

/// The files with the tokens. Dropping this removes their folder, with anything that COMMAND has put there.
pub(super) struct TokenFiles {
    pub folder: TokenFolder,
    /// Each variable, with the path of its file.
    pub variables: Vec<(String, PathBuf)>,
}

impl Drop for TokenFiles {
    fn drop(&mut self) {
        self.folder.lock().take();
    }
}

/// The lock keeps a renewal from writing a token while the folder is being removed.
#[derive(Clone)]
pub(super) struct TokenFolder {
    folder: Arc<Mutex<Option<TempDir>>>,
    audiences: Vec<String>,
}

impl TokenFolder {
    fn lock(&self) -> MutexGuard<'_, Option<TempDir>> {
        self.folder.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Replaces each file in one step, so that a reader never sees a part. Returns their paths.
    pub fn write(&self, credentials: &[Credential]) -> Result<Vec<PathBuf>, String> {
        let guard = self.lock();
        let Some(folder) = guard.as_ref() else { return Ok(Vec::new()) };
        let write_one = |(position, audience): (usize, &String)| {
            let credential = credentials.iter().find(|credential| credential.audience == *audience);
            let token = &credential.ok_or_else(|| t!(run.token_missing, audience))?.token;
            let path = folder.path().join(format!("token-{position}"));
            replace_file(folder, &path, token).map_err(|error| t!(run.tokens_not_written, error))?;
            Ok(path)
        };
        self.audiences.iter().enumerate().map(write_one).collect()
    }
}

/// Only the owner can read a temporary file.
fn replace_file(folder: &TempDir, path: &Path, token: &str) -> io::Result<()> {
    let mut file = NamedTempFile::new_in(folder)?;
    file.write_all(token.as_bytes())?;
    file.persist(path).map(drop).map_err(|failed| failed.error)
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Session {
    #[serde(default)]
    service_account: bool,
}

impl RunContext<'_> {
    /// Fails before anyone is asked to approve a request whose claim would get no tokens.
    pub(super) fn check_credentials(&mut self) -> Result<(), u8> {
        if self.args.credential.is_empty() {
            return Ok(());
        }
        validate(&self.args.credential).map_err(|failure| self.print_failure(&failure))?;
        let is_role = self.args.request.is_role();
        self.call_server(t!(run.checking_issuer), move |client| {
            match client.get::<IssuerView>("/issuer", &[]) {
                Err(failure) if matches!(failure.code(), "not-found" | "no-such-route") => {
                    return Err(CliFailure::InvalidInput(t!(
                        run.no_issuer,
                        url = client.page_url("/docs/credentials")
                    )));
                }
                result => result?,
            };
            let session: Session = client.get("/session", &[])?;
            if session.service_account || is_role {
                Ok(())
            } else {
                Err(CliFailure::InvalidInput(t!(run.needs_service_account).to_owned()))
            }
        })
    }

    /// Writes the tokens, and prints their subject. The error says why COMMAND can't run.
    pub(super) fn write_tokens(&mut self, credentials: &[Credential]) -> Result<Option<TokenFiles>, String> {
        if self.args.credential.is_empty() {
            return Ok(None);
        }
        let folder = private_folder().map_err(|error| t!(run.tokens_not_written, error))?;
        let folder =
            TokenFolder { folder: Arc::new(Mutex::new(Some(folder))), audiences: self.args.request.audiences.clone() };
        let mut variables = Vec::new();
        for (CredentialArg { variable, audience }, path) in self.args.credential.iter().zip(folder.write(credentials)?)
        {
            self.progress.log(&t!(run.token_written, audience = sanitize(audience), variable));
            variables.push((variable.clone(), path));
        }
        if let Some(Credential { subject, .. }) = credentials.first() {
            self.progress.log(&t!(run.token_subject, subject = sanitize(subject)));
            if subject.split(':').next() == Some(ReviewLevel::Unreviewed.into_str()) {
                self.progress.log(&t!(run.token_unreviewed, YELLOW));
            }
        }
        Ok(Some(TokenFiles { folder, variables }))
    }
}

fn validate(all: &[CredentialArg]) -> Result<(), CliFailure> {
    for (position, CredentialArg { variable, .. }) in all.iter().enumerate() {
        if all[..position].iter().any(|earlier| earlier.variable == *variable) {
            return Err(CliFailure::InvalidInput(t!(run.variable_twice, variable)));
        }
    }
    let audiences = Vec::from_iter(all.iter().map(|one| one.audience.clone()));
    if let Some(error) = check_audiences(&audiences).err().and_then(|errors| errors.0.into_iter().next()) {
        return Err(CliFailure::InvalidInput(format!("--credential: {}", error.message)));
    }
    // After the claim, this failure would use up the approval.
    private_folder().map(drop).map_err(|error| CliFailure::InvalidInput(t!(run.tokens_not_written, error)))
}

fn private_folder() -> io::Result<TempDir> {
    tempfile::Builder::new().prefix("countersign-").permissions(Permissions::from_mode(0o700)).tempdir()
}
