//! Delivers email to an SMTP server, or to a folder for testing.

use std::path::{Path, PathBuf};

use lettre::Message;
use lettre::transport::smtp::extension::ClientId;
use messages::mail::Outcome;
use secrecy::SecretString;
use service::outbox::MAIL_SEND_TIMEOUT;
use uuid::Uuid;

use super::relay::Relay;

/// The destination of outgoing email. Cheap to clone.
#[derive(Clone, Debug)]
pub enum Transport {
    Smtp(Box<Relay>),
    /// Writes one `.eml` file per email into this folder.
    Folder(PathBuf),
}

impl Transport {
    /// Parses `file:///FOLDER` or an SMTP URL. `password` overrides the password in the URL, and `smtp://HOST/NAME`
    /// overrides `greeting`. Errors never include the URL, which can contain a password.
    pub fn of(url: &str, password: Option<&SecretString>, greeting: ClientId) -> Result<Self, String> {
        let Some(folder) = url.strip_prefix("file://") else {
            return Relay::of(url, password, greeting).map(|relay| Self::Smtp(Box::new(relay)));
        };
        let folder = PathBuf::from(folder);
        if folder.is_absolute() { Ok(Self::Folder(folder)) } else { Err(t!(settings.mail_folder_relative).to_owned()) }
    }

    /// Makes one attempt to send an email. The folder transport uses `id` as the file name.
    pub async fn send(&self, id: Uuid, message: Message) -> Outcome {
        match self {
            Self::Folder(folder) => match write(folder.clone(), id, message.formatted()).await {
                Ok(()) => Outcome::Sent,
                Err(error) => Outcome::Failed(t!(email.not_written, error)),
            },
            Self::Smtp(relay) => {
                let mail = message.formatted();
                let late = |_| Outcome::Failed(t!(email.too_slow, seconds = MAIL_SEND_TIMEOUT.as_secs()));
                tokio::time::timeout(MAIL_SEND_TIMEOUT, relay.send(message.envelope(), &mail))
                    .await
                    .unwrap_or_else(late)
            }
        }
    }
}

async fn write(folder: PathBuf, id: Uuid, text: Vec<u8>) -> std::io::Result<()> {
    let work = move || {
        std::fs::create_dir_all(&folder)?;
        // Write and then rename, so that readers never see a partial `.eml` file.
        let (part, whole) = (named(&folder, id, "part"), named(&folder, id, "eml"));
        std::fs::write(&part, text)?;
        std::fs::rename(part, whole)
    };
    tokio::task::spawn_blocking(work).await.map_err(std::io::Error::other)?
}

fn named(folder: &Path, id: Uuid, ending: &str) -> PathBuf {
    folder.join(format!("{id}.{ending}"))
}
