//! Builds the mailer from the server's configuration.

use std::path::PathBuf;

use lettre::message::Mailbox;
use secrecy::{ExposeSecret, SecretString};

use super::MailTransport;
use super::greeting::ehlo_name;
use super::oauth::TokenSource;
use crate::config::Config;

/// The transport and sender address for outgoing email.
#[derive(Clone, Debug)]
pub struct Mailer {
    pub transport: MailTransport,
    pub from: Mailbox,
}

#[derive(Debug, thiserror::Error)]
pub enum MailConfigError {
    /// A mail server is configured without a sender.
    #[error("{}", t!(settings.needs_sender))]
    NoSender,
    /// A sender is configured without a mail server.
    #[error("{}", t!(settings.needs_mail_server))]
    NoServer,
    #[error("{}", t!(settings.sender_invalid, error = .0))]
    InvalidSender(String),
    /// The message leaves out the URL, because it can contain a password.
    #[error("{}", t!(settings.mail_url_invalid, why = .0))]
    InvalidServerUrl(String),
    #[error("{0}")]
    InvalidLogin(&'static str),
    #[error("{}", t!(settings.mail_password_unreadable, file = .file.display(), why = .why))]
    UnreadablePasswordFile { file: PathBuf, why: String },
}

impl Mailer {
    /// Returns `None` if email isn't configured.
    pub fn from_config(config: &Config) -> Result<Option<Self>, MailConfigError> {
        let settings = &config.mail;
        let (url, from) = match (&settings.smtp_url, &settings.mail_from) {
            (None, None) => return Ok(None),
            (Some(_), None) => return Err(MailConfigError::NoSender),
            (None, Some(_)) => return Err(MailConfigError::NoServer),
            (Some(url), Some(from)) => (url, from),
        };
        let from = from.parse::<Mailbox>().map_err(|error| MailConfigError::InvalidSender(error.to_string()))?;
        let password = settings.smtp_password_file.as_ref().map(read_password_file).transpose()?;
        let transport =
            MailTransport::from_url(url.expose_secret(), password.as_ref(), ehlo_name(&config.public_url(), &from));
        let mut transport = transport.map_err(MailConfigError::InvalidServerUrl)?;
        if let MailTransport::Smtp(relay) = &mut transport {
            let tokens = TokenSource::from_config(config).map_err(MailConfigError::InvalidLogin)?;
            relay
                .set_login(tokens, config.public_url().trim_end_matches('/'))
                .map_err(MailConfigError::InvalidLogin)?;
        }
        Ok(Some(Self { transport, from }))
    }
}

fn read_password_file(file: &PathBuf) -> Result<SecretString, MailConfigError> {
    let to_error =
        |error: std::io::Error| MailConfigError::UnreadablePasswordFile { file: file.clone(), why: error.to_string() };
    let text = std::fs::read_to_string(file).map_err(to_error)?;
    Ok(SecretString::from(text.trim_end_matches(['\r', '\n']).to_owned()))
}
