//! Calls to a provider's token and user info endpoints. Only the response fields that Countersign uses are parsed.

use axum::http::request::Builder;
use axum::http::{Request, Response, header};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use reqwest::Url;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::{ProviderSettings, SignOnError};
use crate::issuers::{IssuerMetadata, send_with_timeout};
use crate::jwt::Jwt;
use crate::outgoing::connections::EgressClient;

/// A provider's endpoints, as listed in its discovery document.
#[derive(Clone, Copy, Debug)]
pub(super) struct ProviderEndpoints<'a>(pub &'a IssuerMetadata);

/// The token endpoint's response.
#[derive(Debug, Deserialize)]
pub(super) struct TokenResponse {
    pub id_token: String,
    #[serde(default)]
    access_token: String,
}

impl ProviderEndpoints<'_> {
    /// Returns the URL in a field of the discovery document, such as `token_endpoint`.
    pub(super) fn url(self, field: &str) -> Result<Url, SignOnError> {
        let url = self.0.discovery_document[field].as_str().and_then(|url| Url::parse(url).ok());
        let url = url.filter(|url| ["https", "http"].contains(&url.scheme()));
        url.ok_or_else(|| SignOnError::Misconfigured(format!("its discovery document has no {field}")))
    }

    /// Returns whether `value` is in the discovery document's field `list`, such as `scopes_supported`.
    pub(super) fn supports(self, list: &str, value: impl Into<Value>) -> bool {
        self.0.discovery_document[list].as_array().is_some_and(|all| all.contains(&value.into()))
    }

    /// Exchanges an authorization code for tokens. `fields` are the code, the redirect URI and the PKCE verifier.
    pub(super) async fn exchange_code(
        self,
        connections: &EgressClient,
        settings: &ProviderSettings,
        fields: [(&str, &str); 3],
    ) -> Result<TokenResponse, SignOnError> {
        let (id, secret) = (settings.client_id.as_str(), settings.client_secret.secret().as_str());
        let mut fields = [&[("grant_type", "authorization_code")][..], &fields].concat();
        let mut request = Request::post(self.url("token_endpoint")?.as_str())
            .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded");
        let supports_auth_method = |method| self.supports("token_endpoint_auth_methods_supported", method);
        if supports_auth_method("client_secret_post") && !supports_auth_method("client_secret_basic") {
            fields.extend([("client_id", id), ("client_secret", secret)]);
        } else {
            // The client id and secret are form-encoded before Base64 (RFC 6749, section 2.3.1).
            let [id, secret] =
                [id, secret].map(|text| String::from_iter(form_urlencoded::byte_serialize(text.as_bytes())));
            request =
                request.header(header::AUTHORIZATION, format!("Basic {}", STANDARD.encode(format!("{id}:{secret}"))));
        }
        let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        let response = send(connections, request, body.into_bytes()).await?;
        let (status, body) = (response.status(), serde_json::from_slice::<Value>(response.body()).unwrap_or_default());
        if status.is_success() {
            return TokenResponse::deserialize(body)
                .map_err(|_| SignOnError::Misconfigured("it sent no ID token".to_owned()));
        }
        let detail = format!("{status}, error {}, description {}", body["error"], body["error_description"]);
        Err(match body["error"].as_str() {
            Some("invalid_grant") => SignOnError::CodeRejected(detail),
            Some(_) if !status.is_server_error() => SignOnError::Misconfigured(detail),
            _ => SignOnError::Unreachable(detail),
        })
    }

    /// Fetches the claims from the user info endpoint. Returns `None` if the provider has no such endpoint.
    pub(super) async fn user_info(
        self,
        connections: &EgressClient,
        tokens: &TokenResponse,
    ) -> Result<Option<Map<String, Value>>, SignOnError> {
        let Ok(url) = self.url("userinfo_endpoint") else { return Ok(None) };
        let request =
            Request::get(url.as_str()).header(header::AUTHORIZATION, format!("Bearer {}", tokens.access_token));
        let response = send(connections, request, Vec::new()).await?;
        if !response.status().is_success() {
            return Err(SignOnError::Unreachable(format!("its user info answers with {}", response.status())));
        }
        // Skip the signature check: a signed response arrives over the same connection as a plain one.
        let signed = || Jwt::parse(str::from_utf8(response.body()).ok()?.trim()).ok().map(|token| token.claims);
        let claims = serde_json::from_slice(response.body()).ok().or_else(signed);
        claims.map(Some).ok_or_else(|| SignOnError::Misconfigured("its user info is no JSON object".to_owned()))
    }
}

async fn send(connections: &EgressClient, request: Builder, body: Vec<u8>) -> Result<Response<Vec<u8>>, SignOnError> {
    let request = request.header(header::ACCEPT, "application/json").body(body);
    let request = request.map_err(|error| SignOnError::Misconfigured(error.to_string()))?;
    send_with_timeout(connections, request).await.map_err(|fault| SignOnError::Unreachable(fault.to_string()))
}
