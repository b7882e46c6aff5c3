//! The SMTP client. Opens one connection per email, to distinguish a refused connection from a rejected email.

use std::error::Error as _;
use std::net::IpAddr;
use std::time::Duration;

use lettre::address::Envelope;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Tls, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter, ServerInfo};
use lettre::transport::smtp::{Error, SMTP_PORT, SUBMISSION_PORT, SUBMISSIONS_PORT};
use messages::mail::{SmtpOutcome, SmtpStage};
use percent_encoding::percent_decode_str;
use reqwest::Url;
use secrecy::{ExposeSecret, SecretString};

use super::oauth::TokenSource;
use crate::tls;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// Shorter, so that a host's next address gets its turn if one drops packets.
const ADDRESS_TIMEOUT: Duration = Duration::from_secs(10);

const QUIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The connection settings for an SMTP server. Cheap to clone.
#[derive(Clone, Debug)]
pub struct SmtpRelay {
    host: String,
    port: u16,
    tls: Tls,
    user: String,
    /// With `tokens`, this is the client's secret, which the mail server must not get.
    password: Option<SecretString>,
    tokens: Option<TokenSource>,
    greeting: ClientId,
    /// The section of the manual about logins.
    help_url: String,
}

impl SmtpRelay {
    /// Parses `smtps://` (implicit TLS) or `smtp://` (STARTTLS, unless `?tls=` says otherwise).
    /// `password` overrides the password in the URL, and a path (`/NAME`) overrides `greeting`. Errors never include
    /// the URL, which can contain a password.
    pub fn from_url(url: &str, password: Option<&SecretString>, greeting: ClientId) -> Result<Self, String> {
        crate::tls::install_provider();
        let url = Url::parse(url).map_err(|error| error.to_string())?;
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']).to_owned();
        if host.is_empty() {
            return Err(t!(settings.mail_url_without_host).to_owned());
        }
        let parameters = || TlsParameters::new(host.clone()).map_err(|error| describe_error(&error));
        let tls_mode = url.query_pairs().find(|(name, _)| name == "tls").map(|(_, value)| value.into_owned());
        let is_loopback = host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback());
        let (tls, port) = match (url.scheme(), tls_mode.as_deref()) {
            ("smtps", _) => (Tls::Wrapper(parameters()?), SUBMISSIONS_PORT),
            ("smtp", None) if is_loopback && url.username().is_empty() => (Tls::None, SMTP_PORT),
            ("smtp", None) => (Tls::Required(parameters()?), SMTP_PORT),
            ("smtp", Some("none")) => (Tls::None, SMTP_PORT),
            ("smtp", Some("required")) => (Tls::Required(parameters()?), SUBMISSION_PORT),
            ("smtp", Some("opportunistic")) => (Tls::Opportunistic(parameters()?), SUBMISSION_PORT),
            ("smtp", Some(_)) => return Err(t!(settings.mail_url_tls).to_owned()),
            _ => return Err(t!(settings.mail_url_scheme).to_owned()),
        };
        let user = percent_decode(url.username());
        if password.is_some() && user.is_empty() {
            return Err(t!(settings.mail_url_without_user).to_owned());
        }
        let password = password.map(|password| password.expose_secret().to_owned());
        let password = password.or_else(|| url.password().map(percent_decode));
        let name_in_url = url.path().trim_matches('/');
        Ok(Self {
            port: url.port().unwrap_or(port),
            tls,
            user,
            password: password.map(SecretString::from),
            tokens: None,
            help_url: String::new(),
            greeting: if name_in_url.is_empty() { greeting } else { ClientId::Domain(name_in_url.to_owned()) },
            host,
        })
    }

    /// Sets how the relay logs in, and where a failed login sends its reader.
    pub(super) fn set_login(&mut self, tokens: Option<TokenSource>, public_url: &str) -> Result<(), &'static str> {
        if tokens.is_some() && (self.user.is_empty() || self.password.is_none()) {
            return Err(t!(settings.mail_oauth_without_secret));
        }
        self.tokens = tokens;
        self.help_url = format!("{public_url}/docs/email#microsoft-365-and-google");
        Ok(())
    }

    /// Makes one attempt to send an email.
    pub async fn send(&self, envelope: &Envelope, mail: &[u8]) -> SmtpOutcome {
        let mut connection = match self.log_in().await {
            Ok(connection) => connection,
            // The server hasn't seen the email yet, so this error isn't a rejection of the email.
            Err(error) => return SmtpOutcome::Failed(error),
        };
        let outcome = transfer(&mut connection, envelope, mail).await.err().unwrap_or(SmtpOutcome::Sent);
        // The outcome holds, even if `QUIT` fails.
        tokio::spawn(async move { tokio::time::timeout(QUIT_TIMEOUT, connection.quit()).await.is_ok() });
        outcome
    }

    async fn log_in(&self) -> Result<AsyncSmtpConnection, String> {
        let with_help = |why: String| t!(email.login_failed, why, url = self.help_url);
        let login = match (&self.password, &self.tokens) {
            (Some(secret), Some(tokens)) => {
                Some((&[Mechanism::Xoauth2][..], tokens.get(secret).await.map_err(with_help)?))
            }
            (Some(password), None) => Some((DEFAULT_MECHANISMS, password.clone())),
            (None, _) => None,
        };
        // lettre's own limit doesn't cover the greeting, which a port with TLS from the start never sends.
        let connected = tokio::time::timeout(CONNECT_TIMEOUT, self.connect()).await;
        let connected = connected.map_err(|_| t!(email.no_greeting, seconds = CONNECT_TIMEOUT.as_secs()))?;
        let mut connection = connected.map_err(|error| describe_error(&error))?;
        let Some((mechanisms, secret)) = login else { return Ok(connection) };
        if connection.server_info().get_auth_mechanism(mechanisms).is_none() {
            let why = if self.tokens.is_some() { t!(email.no_oauth) } else { t!(email.no_password_login) };
            return Err(with_help(why.to_owned()));
        }
        let credentials = Credentials::new(self.user.clone(), secret.expose_secret().to_owned());
        let Err(error) = connection.auth(mechanisms, &credentials).await else { return Ok(connection) };
        if let Some(tokens) = &self.tokens {
            tokens.forget().await;
        }
        Err(with_help(describe_error(&error)))
    }

    /// Connects, sends `EHLO` and starts TLS.
    async fn connect(&self) -> Result<AsyncSmtpConnection, Error> {
        let implicit_tls = match &self.tls {
            Tls::Wrapper(parameters) => Some(parameters.clone()),
            Tls::None | Tls::Opportunistic(_) | Tls::Required(_) => None,
        };
        let address = (self.host.as_str(), self.port);
        let connecting =
            AsyncSmtpConnection::connect_tokio1(address, Some(ADDRESS_TIMEOUT), &self.greeting, implicit_tls, None);
        let mut connection = connecting.await?;
        match &self.tls {
            Tls::Required(parameters) => connection.starttls(parameters.clone(), &self.greeting).await?,
            Tls::Opportunistic(parameters) if connection.can_starttls() => {
                connection.starttls(parameters.clone(), &self.greeting).await?;
            }
            Tls::None | Tls::Opportunistic(_) | Tls::Wrapper(_) => {}
        }
        Ok(connection)
    }
}

/// Sends the commands one by one, because lettre's `send` doesn't say which one was refused.
async fn transfer(connection: &mut AsyncSmtpConnection, envelope: &Envelope, mail: &[u8]) -> Result<(), SmtpOutcome> {
    let sender = Mail::new(envelope.from().cloned(), mail_parameters(connection.server_info(), envelope, mail)?);
    connection.command(sender).await.map_err(failed_at(SmtpStage::Sender))?;
    for address in envelope.to() {
        connection.command(Rcpt::new(address.clone(), Vec::new())).await.map_err(failed_at(SmtpStage::Recipient))?;
    }
    connection.command(Data).await.map_err(failed_at(SmtpStage::Content))?;
    connection.message(mail).await.map_err(failed_at(SmtpStage::Content))?;
    Ok(())
}

/// Announces an address that isn't ASCII (RFC 6531). lettre encodes all other parts of an email.
fn mail_parameters(server: &ServerInfo, envelope: &Envelope, mail: &[u8]) -> Result<Vec<MailParameter>, SmtpOutcome> {
    let mut addresses = envelope.from().into_iter().chain(envelope.to());
    if mail.is_ascii() && addresses.all(|address| address.to_string().is_ascii()) {
        return Ok(Vec::new());
    }
    if !server.supports_feature(Extension::SmtpUtfEight) {
        return Err(SmtpOutcome::Failed(t!(email.only_ascii).to_owned()));
    }
    Ok(vec![MailParameter::SmtpUtfEight, MailParameter::Body(MailBodyParameter::EightBitMime)])
}

fn failed_at(stage: SmtpStage) -> impl Fn(Error) -> SmtpOutcome {
    move |error| match (error.status(), error.source()) {
        (Some(code), Some(text)) => {
            SmtpOutcome::from_smtp_reply(stage, code.into(), &text.to_string(), describe_error(&error))
        }
        _ => SmtpOutcome::Failed(describe_error(&error)),
    }
}

fn percent_decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// Describes the TLS problem, the server's response, or the root cause, as a sentence without a final period.
fn describe_error(error: &Error) -> String {
    if let Some(tls_error) = tls::find_tls_error(error) {
        return t!(email.tls_failed, why = tls::describe_error(tls_error));
    }
    if let (Some(code), Some(text)) = (error.status(), error.source()) {
        return t!(email.refused, code, text);
    }
    let mut cause: &(dyn std::error::Error + 'static) = error;
    while let Some(inner) = cause.source() {
        cause = inner;
    }
    let (outer, inner) = (error.to_string(), cause.to_string());
    if outer.contains(&inner) { outer } else { format!("{outer}: {inner}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn password_is_not_sent_to_a_server_without_tls() {
        use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};

        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("smtp://me:opal-7731@{}", listener.local_addr().unwrap());
        let server = async {
            let (reader, mut writer) = listener.accept().await.unwrap().0.into_split();
            let (mut lines, mut received) = (BufReader::new(reader).lines(), String::new());
            writer.write_all(b"220 mail\r\n").await.unwrap();
            while let Ok(Some(line)) = lines.next_line().await {
                received += &line;
                let _ = writer.write_all(b"250-mail\r\n250 AUTH PLAIN\r\n").await;
            }
            received
        };
        let relay = SmtpRelay::from_url(&url, None, ClientId::default()).unwrap();
        let (received, is_refused) = tokio::join!(server, async { relay.log_in().await.is_err() });
        assert!(is_refused && received.starts_with("EHLO") && !received.contains("AUTH"), "{received}");
    }

    #[tokio::test]
    async fn wait_for_the_greeting_ends() {
        let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("smtp://{}?tls=required", silent.local_addr().unwrap());
        let relay = SmtpRelay::from_url(&url, None, ClientId::default()).unwrap();
        let error = relay.log_in().await.err().unwrap();
        assert!(error.contains("use smtps://"), "{error}");
    }
}
