//! The OpenID Connect authorization code flow with one provider: login URL, callback verification and logout URL.
//!
//! A login is fresh if the ID token's `auth_time` is recent. If it's too old, the person is sent back to the provider
//! with `prompt=login` and `max_age=60`. Google gets `prompt=select_account` instead of `prompt=login`.

use std::time::Duration;

use chrono::TimeDelta;
use governance::Timestamp;
use openidconnect::{CsrfToken, JwsSigningAlgorithm, Nonce, PkceCodeChallenge};
use serde::{Deserialize, Serialize};
use service::accounts::providers::{self, Identity};

use super::claims::{GOOGLE_ISSUER, UserClaims};
use super::endpoints::ProviderEndpoints;
use super::{ProviderSettings, SignOnError};
use crate::issuers::{IssuerCache, IssuerMetadata};
use crate::jwt::{InvalidToken, Jwt, MAX_CLOCK_SKEW};
use crate::outgoing::connections::EgressClient;

/// The maximum time to wait for the provider's discovery document during logout.
const LOGOUT_TIMEOUT: Duration = Duration::from_secs(2);
/// The size limit for an ID token in the logout URL's `id_token_hint`, so that the URL doesn't get too long.
const MAX_ID_TOKEN_HINT_BYTES: usize = 4000;
/// The `max_age` for a fresh login, in seconds. Some providers ignore 0, or prompt in an endless loop.
const FRESH_LOGIN_MAX_AGE: &str = "60";
/// The `claims` parameter that requests `auth_time` without forcing a new login.
const AUTH_TIME_CLAIM: &str = r#"{"id_token":{"auth_time":{"essential":true}}}"#;

/// The prompt that a provider shows to someone who is still logged in there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoginPrompt {
    NoPrompt,
    SelectAccount,
    FreshLogin,
}

/// A client for one provider, with a cache of its discovery document and signing keys.
#[derive(Debug)]
pub struct OidcProvider {
    settings: ProviderSettings,
    connections: EgressClient,
    issuers: IssuerCache,
}

/// The random values of one authorization request, which are needed to verify its callback.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthorizationRequest {
    /// The OAuth `state` parameter, which matches the callback to this request.
    pub state: String,
    nonce: String,
    /// The PKCE code verifier.
    verifier: String,
}

/// The parameters of the provider's redirect back to this server.
#[derive(Clone, Debug)]
pub struct AuthorizationResponse {
    pub code: String,
    pub redirect_uri: String,
    /// The `iss` parameter, if the provider sent one.
    pub issuer: Option<String>,
}

impl AuthorizationResponse {
    /// Checks that the response comes from the expected issuer (RFC 9207). A provider that advertises the `iss`
    /// parameter must always send it.
    fn check_issuer(&self, metadata: &IssuerMetadata, expected_issuer: &str) -> Result<(), SignOnError> {
        let requires_iss = metadata.discovery_document["authorization_response_iss_parameter_supported"] == true;
        match &self.issuer {
            Some(issuer) if issuer != expected_issuer => Err(SignOnError::IssuerMismatch(issuer.clone())),
            None if requires_iss => Err(SignOnError::MissingIssuer),
            _ => Ok(()),
        }
    }
}

/// A user's verified identity, and the ID token that proves it.
#[derive(Clone, Debug)]
pub struct VerifiedIdentity {
    pub identity: Identity,
    pub token: String,
    /// The time of the user's last login at the provider, if reported. A provider's session can be days old.
    pub authenticated_at: Option<Timestamp>,
}

impl OidcProvider {
    /// Creates a client without contacting the provider. Discovery happens on the first login.
    pub fn new(settings: ProviderSettings, connections: EgressClient) -> Self {
        Self { settings, issuers: IssuerCache::new(connections.clone()), connections }
    }

    /// Returns the provider description that service operations need.
    pub fn describe(&self) -> providers::Provider {
        self.settings.describe()
    }

    /// Returns the provider's authorization URL, and the values to store until the user returns to `redirect_uri`.
    pub async fn begin_login(
        &self,
        redirect_uri: &str,
        prompt: LoginPrompt,
        now: Timestamp,
    ) -> Result<(String, AuthorizationRequest), SignOnError> {
        let metadata = self.issuers.metadata(self.settings.issuer.as_str(), now).await?;
        let endpoints = ProviderEndpoints(&metadata);
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let auth_request = AuthorizationRequest {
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
            ("redirect_uri", redirect_uri),
            ("scope", &scopes),
            ("state", &auth_request.state),
            ("nonce", &auth_request.nonce),
            ("code_challenge", challenge.as_str()),
            ("code_challenge_method", "S256"),
        ];
        // Google never forces a new login. It supports `select_account` and `claims`, but doesn't advertise either.
        let is_google = self.settings.issuer.as_str() == GOOGLE_ISSUER;
        let can_select = is_google || endpoints.supports("prompt_values_supported", "select_account");
        match prompt {
            LoginPrompt::NoPrompt => {}
            LoginPrompt::SelectAccount => {
                parameters.push(("prompt", if can_select { "select_account" } else { "login" }))
            }
            LoginPrompt::FreshLogin => {
                parameters.extend([
                    ("prompt", if is_google { "select_account" } else { "login" }),
                    ("max_age", FRESH_LOGIN_MAX_AGE),
                ]);
            }
        }
        if is_google || metadata.discovery_document["claims_parameter_supported"] == true {
            parameters.push(("claims", AUTH_TIME_CLAIM));
        }
        let mut url = endpoints.url("authorization_endpoint")?;
        url.query_pairs_mut().extend_pairs(parameters);
        Ok((url.into(), auth_request))
    }

    /// Exchanges the authorization code, verifies the ID token, and returns the user's identity.
    pub async fn identify(
        &self,
        response: AuthorizationResponse,
        auth_request: &AuthorizationRequest,
        now: Timestamp,
    ) -> Result<VerifiedIdentity, SignOnError> {
        let (settings, issuer) = (&self.settings, self.settings.issuer.as_str());
        let metadata = self.issuers.metadata(issuer, now).await?;
        response.check_issuer(&metadata, issuer)?;
        let endpoints = ProviderEndpoints(&metadata);
        let fields = [
            ("code", response.code.as_str()),
            ("redirect_uri", &response.redirect_uri),
            ("code_verifier", &auth_request.verifier),
        ];
        let tokens = endpoints.exchange_code(&self.connections, settings, fields).await?;
        let token = Jwt::parse(&tokens.id_token)?;
        self.verify_id_token(&token, endpoints, auth_request, now).await?;

        let authenticated_at =
            token.time_claim("auth_time").filter(|at| *at <= now + MAX_CLOCK_SKEW).map(|at| at.min(now));
        let mut claims = UserClaims::from(token.claims);
        let subject = claims.subject().ok_or(InvalidToken::Unreadable)?;
        let group_claim = settings.group_claim.as_deref();
        if !claims.is_complete(group_claim)
            && let Some(info) = endpoints.user_info(&self.connections, &tokens).await?.map(UserClaims::from)
        {
            if info.subject().as_ref() != Some(&subject) {
                return Err(SignOnError::Misconfigured(
                    "its user info is about someone else than its ID token".to_owned(),
                ));
            }
            claims = claims.merge(info);
        }
        let (email, is_verified) = claims.email(issuer, &settings.verified_domains);
        let groups = group_claim.map(|claim| claims.groups(claim)).transpose()?;
        let identity =
            Identity { issuer: issuer.to_owned(), subject, email, is_verified, name: claims.text("name"), groups };
        Ok(VerifiedIdentity { identity, token: tokens.id_token, authenticated_at })
    }

    /// Checks an ID token's issuer, audience, signature, validity period and nonce.
    async fn verify_id_token(
        &self,
        token: &Jwt,
        endpoints: ProviderEndpoints<'_>,
        auth_request: &AuthorizationRequest,
        now: Timestamp,
    ) -> Result<(), SignOnError> {
        let ProviderSettings { issuer, client_id, client_secret, .. } = &self.settings;
        if token.string_claim("iss") != Some(issuer) {
            return Err(InvalidToken::Issuer(token.string_claim("iss").unwrap_or_default().to_owned()).into());
        }
        // Zitadel always adds its project as a second audience. `azp` then names the token's client.
        let (audiences, issued_to) = (token.audiences(), token.string_claim("azp"));
        let is_ours = if token.has_claim("azp") { issued_to == Some(client_id) } else { audiences.len() == 1 };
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
        if token.string_claim("nonce") == Some(&auth_request.nonce) { Ok(()) } else { Err(InvalidToken::Nonce.into()) }
    }

    /// Returns the URL at which the user can also log out at the provider, if the provider has one.
    pub async fn logout_url(&self, token: &str, now: Timestamp) -> Option<String> {
        let metadata = self.issuers.metadata(self.settings.issuer.as_str(), now);
        let metadata = tokio::time::timeout(LOGOUT_TIMEOUT, metadata).await.ok()?.ok()?;
        let mut url = ProviderEndpoints(&metadata).url("end_session_endpoint").ok()?;
        let hint = (token.len() <= MAX_ID_TOKEN_HINT_BYTES).then_some(("id_token_hint", token));
        url.query_pairs_mut().extend_pairs(hint).append_pair("client_id", &self.settings.client_id);
        Some(url.into())
    }
}
