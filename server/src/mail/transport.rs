//! Through what mail goes out: a mail server, or a folder for trying it out.

use std::path::{Path, PathBuf};

use lettre::Message;
use lettre::transport::smtp::extension::ClientId;
use messages::mail::Outcome;
use secrecy::SecretString;
use service::outbox::MAIL_SEND_TIMEOUT;
use uuid::Uuid;

use super::relay::Relay;

/// What sends; cheap to clone.
#[derive(Clone, Debug)]
pub enum Transport {
    /// A mail server.
    Smtp(Box<Relay>),
    /// Writes one `.eml` a mail into this folder.
    Folder(PathBuf),
}

impl Transport {
    /// The transport that an address names: a mail server, greeted with `greeting` unless the address names another one
    /// (`smtp://HOST/NAME`), or `file:///FOLDER`. `password` stands for the one in the address.
    ///
    /// # Errors
    /// Why it cannot be used, without the address itself.
    pub fn of(url: &str, password: Option<&SecretString>, greeting: ClientId) -> Result<Self, String> {
        let Some(folder) = url.strip_prefix("file://") else {
            return Relay::of(url, password, greeting).map(|relay| Self::Smtp(Box::new(relay)));
        };
        let folder = PathBuf::from(folder);
        if folder.is_absolute() { Ok(Self::Folder(folder)) } else { Err(t!(settings.mail_folder_relative).to_owned()) }
    }

    /// Sends a mail once. `id` names the file where it is one.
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
        // Whoever looks into the folder sees whole mails only.
        let (part, whole) = (named(&folder, id, "part"), named(&folder, id, "eml"));
        std::fs::write(&part, text)?;
        std::fs::rename(part, whole)
    };
    tokio::task::spawn_blocking(work).await.map_err(std::io::Error::other)?
}

fn named(folder: &Path, id: Uuid, ending: &str) -> PathBuf {
    folder.join(format!("{id}.{ending}"))
}
