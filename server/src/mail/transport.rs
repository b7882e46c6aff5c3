//! Delivers email to an SMTP server, or to a folder for testing.

use std::path::{Path, PathBuf};

use lettre::Message;
use lettre::transport::smtp::extension::ClientId;
use messages::mail::SmtpOutcome;
use secrecy::SecretString;
use service::outbox::MAIL_SEND_TIMEOUT;
use uuid::Uuid;

use super::relay::SmtpRelay;

/// The destination of outgoing email. Cheap to clone.
#[derive(Clone, Debug)]
pub enum MailTransport {
    Smtp(Box<SmtpRelay>),
    /// Writes one `.eml` file per email into this folder.
    Folder(PathBuf),
}

impl MailTransport {
    /// Parses `file:///FOLDER` or an SMTP URL. `password` overrides the password in the URL, and `smtp://HOST/NAME`
    /// overrides `greeting`. Errors never include the URL, which can contain a password.
    pub fn from_url(url: &str, password: Option<&SecretString>, greeting: ClientId) -> Result<Self, String> {
        let Some(folder) = url.strip_prefix("file://") else {
            return SmtpRelay::from_url(url, password, greeting).map(|relay| Self::Smtp(Box::new(relay)));
        };
        let folder = PathBuf::from(folder);
        if folder.is_absolute() { Ok(Self::Folder(folder)) } else { Err(t!(settings.mail_folder_relative).to_owned()) }
    }

    /// Makes one attempt to send an email. The folder transport uses `id` as the file name.
    pub async fn send(&self, id: Uuid, message: Message) -> SmtpOutcome {
        match self {
            Self::Folder(folder) => match write_to_folder(folder.clone(), id, message.formatted()).await {
                Ok(()) => SmtpOutcome::Sent,
                Err(error) => SmtpOutcome::Failed(t!(email.not_written, error)),
            },
            Self::Smtp(relay) => {
                let mail = message.formatted();
                let on_timeout = |_| SmtpOutcome::Failed(t!(email.too_slow, seconds = MAIL_SEND_TIMEOUT.as_secs()));
                tokio::time::timeout(MAIL_SEND_TIMEOUT, relay.send(message.envelope(), &mail))
                    .await
                    .unwrap_or_else(on_timeout)
            }
        }
    }
}

async fn write_to_folder(folder: PathBuf, id: Uuid, text: Vec<u8>) -> std::io::Result<()> {
    let work = move || {
        std::fs::create_dir_all(&folder)?;
        // Write and then rename, so that readers never see a partial `.eml` file.
        let (partial_path, final_path) = (file_path(&folder, id, "part"), file_path(&folder, id, "eml"));
        std::fs::write(&partial_path, text)?;
        std::fs::rename(partial_path, final_path)
    };
    tokio::task::spawn_blocking(work).await.map_err(std::io::Error::other)?
}

fn file_path(folder: &Path, id: Uuid, extension: &str) -> PathBuf {
    folder.join(format!("{id}.{extension}"))
}
