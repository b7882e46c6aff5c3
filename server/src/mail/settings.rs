//! Where mail goes out, as the configuration says it.

use std::path::PathBuf;

use lettre::message::Mailbox;
use secrecy::{ExposeSecret, SecretString};

use super::Transport;
use super::greeting::greeting;
use crate::config::Config;

/// How mail is sent, and from whom.
#[derive(Clone, Debug)]
pub struct Mailing {
    /// What makes the connections.
    pub transport: Transport,
    /// The sender.
    pub from: Mailbox,
}

/// Why the settings for mail cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BadMail {
    /// Without a sender nothing can be sent.
    #[error("{}", t!(settings.needs_sender))]
    NoSender,
    /// A sender alone sends nothing.
    #[error("{}", t!(settings.needs_mail_server))]
    NoServer,
    /// The sender is none.
    #[error("{}", t!(settings.sender_invalid, error = .0))]
    Sender(String),
    /// The address of the mail server is none. It is not repeated: it may hold a password.
    #[error("{}", t!(settings.mail_url_invalid, why = .0))]
    Server(String),
    /// The password cannot be read.
    #[error("{}", t!(settings.mail_password_unreadable, file = .file.display(), why = .why))]
    Password {
        /// The file that should hold it.
        file: PathBuf,
        /// Why.
        why: String,
    },
}

impl Mailing {
    /// What the settings say; `None` where they name no mail server.
    ///
    /// # Errors
    /// Where they cannot be used.
    pub fn of(config: &Config) -> Result<Option<Self>, BadMail> {
        let settings = &config.mail;
        let (url, from) = match (&settings.smtp_url, &settings.mail_from) {
            (None, None) => return Ok(None),
            (Some(_), None) => return Err(BadMail::NoSender),
            (None, Some(_)) => return Err(BadMail::NoServer),
            (Some(url), Some(from)) => (url, from),
        };
        let from = from.parse::<Mailbox>().map_err(|error| BadMail::Sender(error.to_string()))?;
        let password = settings.smtp_password_file.as_ref().map(password).transpose()?;
        let transport = Transport::of(url.expose_secret(), password.as_ref(), greeting(&config.public_url(), &from));
        let transport = transport.map_err(BadMail::Server)?;
        Ok(Some(Self { transport, from }))
    }
}

fn password(file: &PathBuf) -> Result<SecretString, BadMail> {
    let failed = |error: std::io::Error| BadMail::Password { file: file.clone(), why: error.to_string() };
    let text = std::fs::read_to_string(file).map_err(failed)?;
    Ok(SecretString::from(text.trim_end_matches(['\r', '\n']).to_owned()))
}
