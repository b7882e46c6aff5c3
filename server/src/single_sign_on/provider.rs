//! One provider: sending people there, and learning who came back.

use std::time::Duration;

use chrono::TimeDelta;
use governance::Timestamp;
use openidconnect::{CsrfToken, JwsSigningAlgorithm, Nonce, PkceCodeChallenge};
use serde::{Deserialize, Serialize};
use service::accounts::providers::{self, Identity};

use super::claims::{Claims, GOOGLE};
use super::endpoints::Endpoints;
use super::{Failure, ProviderSettings};
use crate::issuers::{Issuers, Published};
use crate::jwt::{InvalidToken, Jwt, MAX_CLOCK_SKEW};
use crate::outgoing::connections::Connections;

/// How long a provider is waited for where people want to leave.
const LOGOUT_TIMEOUT: Duration = Duration::from_secs(2);
/// The longest ID token that fits into an address.
const MAX_HINT_BYTES: usize = 4000;
/// The `max_age` of a fresh login, in seconds. Some providers take 0 for none, or ask again and again.
const FRESH_MAX_AGE: &str = "60";
/// The `claims` parameter that asks for the time of the login, without asking for a new login.
const AUTH_TIME_CLAIM: &str = r#"{"id_token":{"auth_time":{"essential":true}}}"#;

/// The prompt that a provider shows to someone who is still logged in there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prompt {
    Nothing,
    OtherAccount,
    FreshLogin,
}

/// A provider, and what is known of it.
#[derive(Debug)]
pub struct Provider {
    settings: ProviderSettings,
    connections: Connections,
    issuers: Issuers,
}

/// What is asked of a provider, and needed to check its answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// By which the answer is found again.
    pub state: String,
    nonce: String,
    verifier: String,
}

/// What a provider sends people back with.
#[derive(Clone, Debug)]
pub struct Answer {
    pub code: String,
    /// Where they were sent back to.
    pub address: String,
    /// Who the provider says it is, if it does.
    pub issuer: Option<String>,
}

impl Answer {
    /// Whether it can be from the provider that was asked (RFC 9207). One that names itself does so each time.
    fn check(&self, published: &Published, asked: &str) -> Result<(), Failure> {
        let names_itself = published.about["authorization_response_iss_parameter_supported"] == true;
        match &self.issuer {
            Some(issuer) if issuer != asked => Err(Failure::Another(issuer.clone())),
            None if names_itself => Err(Failure::Nameless),
            _ => Ok(()),
        }
    }
}

/// Who somebody is, and the ID token that says so.
#[derive(Clone, Debug)]
pub struct Identified {
    pub identity: Identity,
    pub token: String,
    /// When they last logged in at the provider, if it says so. A provider can answer from a session that is days old.
    pub authenticated_at: Option<Timestamp>,
}

impl Provider {
    /// A provider of which nothing is known yet. It is asked when the first person wants to log in.
    pub fn new(settings: ProviderSettings, connections: Connections) -> Self {
        Self { settings, issuers: Issuers::new(connections.clone()), connections }
    }

    /// What verbs need to know of it.
    pub fn described(&self) -> providers::Provider {
        self.settings.described()
    }

    /// Where to send somebody who wants to log in, and what to keep until they are back at `address`.
    ///
    /// # Errors
    /// It can't be reached, or isn't set up correctly.
    pub async fn ask(&self, address: &str, prompt: Prompt, now: Timestamp) -> Result<(String, Question), Failure> {
        let published = self.issuers.published(self.settings.issuer.as_str(), now).await?;
        let endpoints = Endpoints(&published);
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let question = Question {
            state: CsrfToken::new_random().into_secret(),
            nonce: Nonce::new_random().secret().clone(),
            verifier: verifier.into_secret(),
        };
        let scopes =
            ["openid", "profile", "email"].into_iter().chain(self.settings.scopes.iter().map(|scope| scope.as_str()));
        let scopes = scopes.collect::<Vec<_>>().join(" ");
        let mut parameters = vec![
            ("response_type", "code"),
            ("client_id", self.settings.client_id.as_str()),
            ("redirect_uri", address),
            ("scope", &scopes),
            ("state", &question.state),
            ("nonce", &question.nonce),
            ("code_challenge", challenge.as_str()),
            ("code_challenge_method", "S256"),
        ];
        // Google never asks for a new login, and lists neither of the two parameters that it takes.
        let is_google = self.settings.issuer.as_str() == GOOGLE;
        let can_select = is_google || endpoints.supports("prompt_values_supported", "select_account");
        match prompt {
            Prompt::Nothing => {}
            Prompt::OtherAccount => parameters.push(("prompt", if can_select { "select_account" } else { "login" })),
            Prompt::FreshLogin => {
                parameters.extend([
                    ("prompt", if is_google { "select_account" } else { "login" }),
                    ("max_age", FRESH_MAX_AGE),
                ]);
            }
        }
        if is_google || published.about["claims_parameter_supported"] == true {
            parameters.push(("claims", AUTH_TIME_CLAIM));
        }
        let mut url = endpoints.url("authorization_endpoint")?;
        url.query_pairs_mut().extend_pairs(parameters);
        Ok((url.into(), question))
    }

    /// Who somebody is, by the code with which they came back.
    ///
    /// # Errors
    /// The provider refuses the code, or what it says can't be trusted.
    pub async fn identify(&self, answer: Answer, question: &Question, now: Timestamp) -> Result<Identified, Failure> {
        let (settings, issuer) = (&self.settings, self.settings.issuer.as_str());
        let published = self.issuers.published(issuer, now).await?;
        answer.check(&published, issuer)?;
        let endpoints = Endpoints(&published);
        let fields =
            [("code", answer.code.as_str()), ("redirect_uri", &answer.address), ("code_verifier", &question.verifier)];
        let tokens = endpoints.exchange(&self.connections, settings, fields).await?;
        let token = Jwt::parse(&tokens.id_token)?;
        self.verify(&token, endpoints, question, now).await?;

        let authenticated_at = token.time("auth_time").filter(|at| *at <= now + MAX_CLOCK_SKEW).map(|at| at.min(now));
        let mut claims = Claims::from(token.claims);
        let subject = claims.subject().ok_or(InvalidToken::Unreadable)?;
        let group_claim = settings.group_claim.as_deref();
        if !claims.are_complete(group_claim)
            && let Some(info) = endpoints.user_info(&self.connections, &tokens).await?.map(Claims::from)
        {
            if info.subject().as_ref() != Some(&subject) {
                return Err(Failure::Settings("its user info is about someone else than its ID token".to_owned()));
            }
            claims = claims.with(info);
        }
        let (email, is_verified) = claims.email(issuer, &settings.verified_domains);
        let groups = group_claim.map(|claim| claims.groups(claim)).transpose()?;
        let identity =
            Identity { issuer: issuer.to_owned(), subject, email, is_verified, name: claims.text("name"), groups };
        Ok(Identified { identity, token: tokens.id_token, authenticated_at })
    }

    /// Checks that an ID token is from this provider, for this server and this question, and still valid.
    async fn verify(
        &self,
        token: &Jwt,
        endpoints: Endpoints<'_>,
        question: &Question,
        now: Timestamp,
    ) -> Result<(), Failure> {
        let ProviderSettings { issuer, client_id, client_secret, .. } = &self.settings;
        if token.text("iss") != Some(issuer) {
            return Err(InvalidToken::Issuer(token.text("iss").unwrap_or_default().to_owned()).into());
        }
        // Zitadel always adds its project as an audience. `azp` then says whose token it is.
        let (audiences, issued_to) = (token.audiences(), token.text("azp"));
        let is_ours = if token.has("azp") { issued_to == Some(client_id) } else { audiences.len() == 1 };
        if !is_ours || !audiences.contains(&client_id.as_str()) {
            return Err(InvalidToken::Audience(format!("{audiences:?}, with azp {issued_to:?}")).into());
        }
        let algorithm = serde_json::to_value(token.algorithm()).unwrap_or_default();
        let is_signed = if token.algorithm().uses_shared_secret() {
            token.is_signed_with_secret(client_secret.secret())
        } else {
            self.issuers.has_signed(issuer, token, TimeDelta::zero(), now).await?
        };
        if !is_signed || algorithm != "RS256" && !endpoints.supports("id_token_signing_alg_values_supported", algorithm)
        {
            return Err(InvalidToken::Signature.into());
        }
        token.check_time(now, MAX_CLOCK_SKEW)?;
        if token.text("nonce") == Some(&question.nonce) { Ok(()) } else { Err(InvalidToken::Nonce.into()) }
    }

    /// Where people can end their session at the provider, too, if it offers that.
    pub async fn farewell(&self, token: &str, now: Timestamp) -> Option<String> {
        let published = self.issuers.published(self.settings.issuer.as_str(), now);
        let published = tokio::time::timeout(LOGOUT_TIMEOUT, published).await.ok()?.ok()?;
        let mut url = Endpoints(&published).url("end_session_endpoint").ok()?;
        let hint = (token.len() <= MAX_HINT_BYTES).then_some(("id_token_hint", token));
        url.query_pairs_mut().extend_pairs(hint).append_pair("client_id", &self.settings.client_id);
        Some(url.into())
    }
}
