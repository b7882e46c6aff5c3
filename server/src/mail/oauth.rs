//! Gets the access token for a mail server, with OAuth's client credentials (RFC 6749, section 4.4).

use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use governance::support::visible::one_line;
use messages::outgoing::{AllowedNetwork, Endpoint};
use reqwest::{Method, header};
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::config::Config;
use crate::outgoing::Proxies;
use crate::outgoing::connections::{EgressClient, UnresolvedHostPolicy};

const DEFAULT_SCOPE: &str = "https://outlook.office365.com/.default";
const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_ANSWER_BYTES: usize = 64 * 1024;
/// A token must still be valid when a slow connection logs in.
const EXPIRY_MARGIN: Duration = Duration::from_secs(120);
/// Limits the life that an endpoint can claim for a token.
const MAX_LIFE_SECONDS: u64 = 86_400;

/// Clones share the token.
#[derive(Clone, Debug)]
pub(super) struct TokenSource {
    url: String,
    client_id: String,
    scope: String,
    connections: EgressClient,
    kept: Arc<Mutex<Option<(SecretString, Instant)>>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Answer {
    access_token: Option<String>,
    /// A number, which some endpoints write as a text.
    expires_in: Value,
    error: Option<String>,
    error_description: Option<String>,
}

impl TokenSource {
    /// Returns `None` if mail logs in without OAuth.
    pub fn from_config(config: &Config) -> Result<Option<Self>, &'static str> {
        let settings = &config.mail;
        let (url, client_id) = match (&settings.smtp_token_url, &settings.smtp_client_id) {
            (Some(url), Some(client_id)) => (url.clone(), client_id.clone()),
            (None, None) => return Ok(None),
            // Without the endpoint, the client's secret would go to the mail server as a password.
            (None, Some(_)) => return Err(t!(settings.needs_token_url)),
            (Some(_), None) => return Err(t!(settings.needs_client_id)),
        };
        let is_loopback = |endpoint: &Endpoint| {
            endpoint.host() == "localhost" || endpoint.ip_address().is_some_and(|ip| ip.is_loopback())
        };
        if !Endpoint::from_str(&url).is_ok_and(|endpoint| endpoint.is_https() || is_loopback(&endpoint)) {
            return Err(t!(settings.mail_token_url_invalid));
        }
        let mut networks = config.single_sign_on.oidc_networks.clone();
        networks.extend(["127.0.0.0/8", "::1/128"].into_iter().flat_map(AllowedNetwork::from_str));
        Ok(Some(Self {
            url,
            client_id,
            scope: settings.smtp_scope.as_deref().unwrap_or(DEFAULT_SCOPE).to_owned(),
            connections: EgressClient::new(&networks, Proxies::from_env(), UnresolvedHostPolicy::Allow),
            kept: Arc::default(),
        }))
    }

    /// Returns the kept token, or a new one. The error is for Settings → Email.
    pub async fn get(&self, secret: &SecretString) -> Result<SecretString, String> {
        // The lock lets emails that leave together share one call.
        let mut kept = self.kept.lock().await;
        if let Some((token, _)) = kept.as_ref().filter(|(_, until)| Instant::now() < *until) {
            return Ok(token.clone());
        }
        let asked_at = Instant::now();
        let (status, answer) = self.call(secret).await.map_err(|why| t!(email.token_endpoint_failed, why))?;
        let Some(token) = answer.access_token.map(SecretString::from) else {
            let why = answer.error_description.or(answer.error).unwrap_or_default();
            // An endpoint can quote the form that it got.
            let encoded: String = form_urlencoded::byte_serialize(secret.expose_secret().as_bytes()).collect();
            let why = why.replace(&encoded, "…").replace(secret.expose_secret(), "…");
            return Err(t!(email.no_token, status, why = one_line(&why, 400)));
        };
        let seconds = answer.expires_in.as_u64().or_else(|| answer.expires_in.as_str()?.parse().ok()).unwrap_or(0);
        let life = Duration::from_secs(seconds.min(MAX_LIFE_SECONDS)).saturating_sub(EXPIRY_MARGIN);
        *kept = Some((token.clone(), asked_at + life));
        Ok(token)
    }

    /// Drops a token that the mail server has refused.
    pub async fn forget(&self) {
        self.kept.lock().await.take();
    }

    async fn call(&self, secret: &SecretString) -> Result<(u16, Answer), String> {
        let fields = [
            ("grant_type", "client_credentials"),
            ("client_id", &self.client_id),
            ("client_secret", secret.expose_secret()),
            ("scope", &self.scope),
        ];
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        let describe = |error: reqwest::Error| self.connections.convert_error(&self.url, &error).to_string();
        let request = self.connections.request(Method::POST, &self.url).await.map_err(|error| error.to_string())?;
        let request = request.header(header::CONTENT_TYPE, "application/x-www-form-urlencoded").timeout(TIMEOUT);
        let mut response = request.body(form).send().await.map_err(describe)?;
        let mut body = Vec::new();
        while body.len() < MAX_ANSWER_BYTES
            && let Some(chunk) = response.chunk().await.map_err(describe)?
        {
            body.extend(chunk);
        }
        Ok((response.status().as_u16(), serde_json::from_slice(&body).unwrap_or_default()))
    }
}
