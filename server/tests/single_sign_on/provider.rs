//! A local mock OpenID Connect provider that signs any claims a test gives it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Form, Json, Router};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use openidconnect::core::{CoreEdDsaPrivateSigningKey, CoreJsonWebKeySet, CoreJwsSigningAlgorithm};
use openidconnect::{JsonWebKeyId, PkceCodeChallenge, PkceCodeVerifier, PrivateSigningKey};
use serde_json::{Value, json};
use tokio::net::TcpListener;

/// A mock provider with one client: `countersign`, with the secret `secret`.
#[derive(Clone)]
pub struct Provider {
    pub issuer: String,
    desk: Arc<Mutex<Desk>>,
}

struct Desk {
    issuer: String,
    /// The seed of the current signing key, which is the only published one.
    key: u8,
    /// The number in the current key's ID.
    key_id: u8,
    /// The ID token and PKCE challenge of each unused authorization code.
    codes: BTreeMap<String, (String, String)>,
    user_info: Value,
    /// The `expires_in` of its token responses.
    expires_in: Value,
    is_down: bool,
    /// Whether the discovery document advertises the `iss` response parameter.
    names_itself: bool,
    /// The endpoints that were called, in order.
    seen: Vec<&'static str>,
}

/// Derives a signing key from `seed`, with the key ID `key-{id}`.
fn key(number: u8, id: u8) -> CoreEdDsaPrivateSigningKey {
    // The PKCS #8 prefix of an Ed25519 key.
    let mut der = vec![0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];
    der.extend([number; 32]);
    let pem = format!("-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n", STANDARD.encode(der));
    CoreEdDsaPrivateSigningKey::from_ed25519_pem(&pem, Some(JsonWebKeyId::new(format!("key-{id}")))).unwrap()
}

/// Returns an ID token whose header names `key_id`, signed with the key from `key_seed`.
fn token(claims: &Value, named: u8, used: u8) -> String {
    let header = json!({ "alg": "EdDSA", "typ": "JWT", "kid": format!("key-{named}") });
    let signed = [header.to_string(), claims.to_string()].map(|part| URL_SAFE_NO_PAD.encode(part)).join(".");
    let signature = key(used, named).sign(&CoreJwsSigningAlgorithm::EdDsa, signed.as_bytes()).unwrap();
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
}

impl Provider {
    pub async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let desk = Desk {
            issuer: issuer.clone(),
            key: 1,
            key_id: 1,
            codes: BTreeMap::new(),
            user_info: Value::Null,
            expires_in: json!(300),
            is_down: false,
            names_itself: false,
            seen: Vec::new(),
        };
        let desk = Arc::new(Mutex::new(desk));
        let router = Router::new()
            .route("/.well-known/openid-configuration", get(configuration))
            .route("/keys", get(keys))
            .route("/token", post(exchange))
            .route("/userinfo", get(user_info))
            .with_state(desk.clone());
        tokio::spawn(axum::serve(listener, router).into_future());
        Self { issuer, desk }
    }

    /// Issues an authorization code for an ID token with these claims.
    pub fn code(&self, claims: &Value, challenge: &str) -> String {
        let key = self.desk.lock().unwrap().key;
        self.code_signed(claims, challenge, key)
    }

    /// Like [`Self::issue_code`], but signs with the key from `key_seed`. The token still names the current key ID.
    pub fn code_signed(&self, claims: &Value, challenge: &str, with: u8) -> String {
        let mut desk = self.desk.lock().unwrap();
        let code = format!("code-{}", desk.codes.len() + desk.seen.len());
        let token = token(claims, desk.key_id, with);
        desk.codes.insert(code.clone(), (token, challenge.to_owned()));
        code
    }

    /// Switches to a new signing key with a new ID, and stops publishing the old key.
    pub fn rotate(&self) {
        self.replace_key();
        self.desk.lock().unwrap().key_id += 1;
    }

    /// Switches to a new signing key that keeps the old key's ID.
    pub fn replace_key(&self) {
        self.desk.lock().unwrap().key += 1;
    }

    pub fn set_user_info(&self, claims: Value) {
        self.desk.lock().unwrap().user_info = claims;
    }

    pub fn set_expires_in(&self, value: Value) {
        self.desk.lock().unwrap().expires_in = value;
    }

    /// Sets whether the discovery endpoint fails.
    pub fn set_down(&self, is_down: bool) {
        self.desk.lock().unwrap().is_down = is_down;
    }

    /// Advertises support for the `iss` response parameter in the discovery document.
    pub fn name_itself(&self) {
        self.desk.lock().unwrap().names_itself = true;
    }

    /// Returns how often an endpoint was called.
    pub fn asked_for(&self, path: &str) -> usize {
        self.desk.lock().unwrap().seen.iter().filter(|seen| **seen == path).count()
    }
}

type Shared = State<Arc<Mutex<Desk>>>;

async fn configuration(State(desk): Shared) -> Response {
    let mut desk = desk.lock().unwrap();
    desk.seen.push("configuration");
    if desk.is_down {
        return StatusCode::BAD_GATEWAY.into_response();
    }
    let issuer = &desk.issuer;
    Json(json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{issuer}/authorize"),
        "token_endpoint": format!("{issuer}/token"),
        "userinfo_endpoint": format!("{issuer}/userinfo"),
        "end_session_endpoint": format!("{issuer}/logout"),
        "jwks_uri": format!("{issuer}/keys"),
        "response_types_supported": ["code"],
        "subject_types_supported": ["public"],
        "authorization_response_iss_parameter_supported": desk.names_itself,
        "id_token_signing_alg_values_supported": ["EdDSA"]
    }))
    .into_response()
}

async fn keys(State(desk): Shared) -> Json<CoreJsonWebKeySet> {
    let mut desk = desk.lock().unwrap();
    desk.seen.push("keys");
    Json(CoreJsonWebKeySet::new(vec![key(desk.key, desk.key_id).as_verification_key()]))
}

async fn exchange(State(desk): Shared, headers: HeaderMap, Form(form): Form<BTreeMap<String, String>>) -> Response {
    let mut desk = desk.lock().unwrap();
    desk.seen.push("token");
    let expected = format!("Basic {}", STANDARD.encode("countersign:secret"));
    assert_eq!(headers[header::AUTHORIZATION], expected);
    let known = desk.codes.remove(&form["code"]);
    let verifier = PkceCodeVerifier::new(form["code_verifier"].clone());
    let challenge = PkceCodeChallenge::from_code_verifier_sha256(&verifier);
    match known.filter(|(_, wanted)| wanted == challenge.as_str()) {
        Some((token, _)) => {
            Json(json!({ "access_token": "access", "token_type": "Bearer", "expires_in": desk.expires_in, "id_token": token }))
                .into_response()
        }
        None => (StatusCode::BAD_REQUEST, Json(json!({ "error": "invalid_grant" }))).into_response(),
    }
}

async fn user_info(State(desk): Shared, headers: HeaderMap) -> Json<Value> {
    let mut desk = desk.lock().unwrap();
    desk.seen.push("userinfo");
    assert_eq!(headers[header::AUTHORIZATION], "Bearer access");
    Json(desk.user_info.clone())
}
