//! Builds the mailer from the server's configuration.

use std::path::PathBuf;

use lettre::message::Mailbox;
use secrecy::{ExposeSecret, SecretString};

use super::Transport;
use super::greeting::greeting;
use crate::config::Config;

/// The transport and sender address for outgoing email.
#[derive(Clone, Debug)]
pub struct Mailing {
    pub transport: Transport,
    pub from: Mailbox,
}

#[derive(Debug, thiserror::Error)]
pub enum BadMail {
    /// A mail server is configured without a sender.
    #[error("{}", t!(settings.needs_sender))]
    NoSender,
    /// A sender is configured without a mail server.
    #[error("{}", t!(settings.needs_mail_server))]
    NoServer,
    #[error("{}", t!(settings.sender_invalid, error = .0))]
    Sender(String),
    /// The message leaves out the URL, because it can contain a password.
    #[error("{}", t!(settings.mail_url_invalid, why = .0))]
    Server(String),
    #[error("{}", t!(settings.mail_password_unreadable, file = .file.display(), why = .why))]
    Password { file: PathBuf, why: String },
}

impl Mailing {
    /// Returns `None` if email isn't configured.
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
