//! Calls Slack's Web API.

use std::sync::Arc;
use std::time::Duration;

use governance::ids::OrganizationId;
use governance::support::visible::one_line;
use messages::outgoing::{AllowedNetwork, TransportError};
use messages::slack_app::{SlackError, read_response};
use reqwest::Method;
use reqwest::header::{CONTENT_TYPE, HeaderMap, RETRY_AFTER};
use secrecy::{ExposeSecret, SecretString};
use serde_json::Value;
use service::System;
use service::clock::{Clock, SystemClock};
use service::slack::{SlackBot, SlackTokenCheck};

use super::limits::RateLimits;
use crate::config::Config;
use crate::outgoing::connections::{EgressClient, UnresolvedHostPolicy};

pub(super) const CALL_TIMEOUT: Duration = Duration::from_secs(10);

const MAX_RESPONSE_BYTES: usize = 1 << 20;

/// The arguments of a method. Every method accepts them as a form, but not every one as JSON.
pub(super) type Arguments<'a> = [(&'a str, &'a str)];

/// Cheap to clone.
#[derive(Clone, Debug)]
pub struct SlackClient {
    pub(super) http: EgressClient,
    api_url: Arc<str>,
    limits: Arc<RateLimits>,
}

impl SlackClient {
    pub fn new(config: &Config, allow: &[AllowedNetwork]) -> Self {
        Self {
            // Only the operator and Slack name hosts, so a proxy can resolve them.
            http: EgressClient::for_websockets(allow, config.slack_proxies(), UnresolvedHostPolicy::AllowHttps),
            api_url: config.slack_api_url.as_str().trim_end_matches('/').into(),
            limits: Arc::default(),
        }
    }

    /// Returns a client for one organization's bot.
    pub(super) const fn bot<'a>(
        &'a self,
        system: &'a System,
        organization: OrganizationId,
        token: &'a SecretString,
    ) -> Bot<'a> {
        Bot { client: self, system, organization, token }
    }

    /// Returns the address of a new socket.
    pub(super) async fn socket_url(&self, app_token: &SecretString) -> Result<String, SlackError> {
        required_text(&self.call(app_token, "apps.connections.open", &[]).await?.0["url"])
    }

    async fn call(
        &self,
        token: &SecretString,
        method: &str,
        arguments: &Arguments<'_>,
    ) -> Result<(Value, HeaderMap), SlackError> {
        let url = format!("{}/{method}", self.api_url);
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(arguments).finish();
        let exchange = async {
            let request = self.http.request(Method::POST, &url).await?.bearer_auth(token.expose_secret());
            let request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(form);
            let mut response = request.send().await.map_err(|error| self.http.convert_error(&url, &error))?;
            let mut body = Vec::new();
            while body.len() <= MAX_RESPONSE_BYTES
                && let Some(chunk) = response.chunk().await.map_err(|error| self.http.convert_error(&url, &error))?
            {
                body.extend_from_slice(&chunk);
            }
            Ok((response, body))
        };
        let (response, body) = within(CALL_TIMEOUT, exchange).await?;
        let retry_after = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok());
        let answer = read_response(response.status().as_u16(), retry_after, &body, SystemClock.now())?;
        Ok((answer, response.headers().clone()))
    }
}

/// Limits the time of an exchange with Slack.
pub(super) async fn within<T>(
    limit: Duration,
    exchange: impl Future<Output = Result<T, TransportError>>,
) -> Result<T, SlackError> {
    let result = tokio::time::timeout(limit, exchange).await.unwrap_or(Err(TransportError::Timeout(limit.as_secs())));
    result.map_err(|error| SlackError::Unavailable(error.to_string()))
}

pub(super) fn required_text(value: &Value) -> Result<String, SlackError> {
    let text = value.as_str().filter(|text| !text.contains('\0'));
    text.map(str::to_owned).ok_or_else(|| SlackError::Unavailable(t!(slack.incomplete_answer).to_owned()))
}

/// Calls methods as an organization's bot, within the rate limits.
#[derive(Clone, Copy)]
pub(super) struct Bot<'a> {
    client: &'a SlackClient,
    system: &'a System,
    organization: OrganizationId,
    token: &'a SecretString,
}

impl Bot<'_> {
    pub(super) async fn call(self, method: &'static str, arguments: &Arguments<'_>) -> Result<Value, SlackError> {
        let limits = &self.client.limits;
        limits.acquire(self.organization, method, self.system.now()).map_err(SlackError::Limited)?;
        let result = self.client.call(self.token, method, arguments).await;
        if let Err(SlackError::Limited(pause)) = &result {
            limits.pause(self.organization, method, self.system.now() + *pause);
        }
        result.map(|(answer, _)| answer)
    }
}

#[async_trait::async_trait]
impl SlackTokenCheck for SlackClient {
    async fn identify_bot(&self, token: &SecretString) -> Result<(SlackBot, Option<Vec<String>>), SlackError> {
        let (answer, headers) = self.call(token, "auth.test", &[]).await?;
        let field = |name: &str| required_text(&answer[name]).map(|text| one_line(&text, 100));
        let bot = SlackBot { team_id: field("team_id")?, team_name: field("team")?, user_id: field("user_id")? };
        let scopes = headers.get("x-oauth-scopes").and_then(|value| value.to_str().ok());
        Ok((bot, scopes.map(|scopes| scopes.split(',').map(|scope| scope.trim().to_owned()).collect())))
    }

    async fn check_app_token(&self, token: &SecretString, bot_token: &SecretString) -> Result<bool, SlackError> {
        self.socket_url(token).await?;
        // Tokens look like `xapp-1-A012…-…`. Slack doesn't promise that, so any other form passes.
        let Some(app) = token.expose_secret().split('-').nth(2).filter(|part| part.starts_with('A')) else {
            return Ok(true);
        };
        let bot = required_text(&self.call(bot_token, "auth.test", &[]).await?.0["bot_id"])?;
        let (answer, _) = self.call(bot_token, "bots.info", &[("bot", &bot)]).await?;
        Ok(answer["bot"]["app_id"].as_str().is_none_or(|own| own == app))
    }
}
