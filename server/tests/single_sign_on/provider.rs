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
    state: Arc<Mutex<MockProviderState>>,
}

struct MockProviderState {
    issuer: String,
    /// The seed of the current signing key, which is the only published one.
    key_seed: u8,
    /// The number in the current key's ID.
    key_id: u8,
    /// The ID token and PKCE challenge of each unused authorization code.
    codes: BTreeMap<String, (String, String)>,
    user_info: Value,
    /// The `expires_in` field of the provider's token responses.
    expires_in: Value,
    is_down: bool,
    /// Whether the discovery document advertises the `iss` response parameter.
    advertises_iss_parameter: bool,
    /// The endpoints that were called, in order.
    called_endpoints: Vec<&'static str>,
}

/// Derives a signing key from `seed`, with the key ID `key-{id}`.
fn signing_key(seed: u8, id: u8) -> CoreEdDsaPrivateSigningKey {
    // The PKCS #8 prefix of an Ed25519 key.
    let mut der = vec![0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];
    der.extend([seed; 32]);
    let pem = format!("-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n", STANDARD.encode(der));
    CoreEdDsaPrivateSigningKey::from_ed25519_pem(&pem, Some(JsonWebKeyId::new(format!("key-{id}")))).unwrap()
}

/// Returns an ID token whose header names `key_id`, signed with the key from `key_seed`.
fn signed_id_token(claims: &Value, key_id: u8, key_seed: u8) -> String {
    let header = json!({ "alg": "EdDSA", "typ": "JWT", "kid": format!("key-{key_id}") });
    let signed = [header.to_string(), claims.to_string()].map(|part| URL_SAFE_NO_PAD.encode(part)).join(".");
    let signature = signing_key(key_seed, key_id).sign(&CoreJwsSigningAlgorithm::EdDsa, signed.as_bytes()).unwrap();
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
}

impl Provider {
    pub async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let desk = MockProviderState {
            issuer: issuer.clone(),
            key_seed: 1,
            key_id: 1,
            codes: BTreeMap::new(),
            user_info: Value::Null,
            expires_in: json!(300),
            is_down: false,
            advertises_iss_parameter: false,
            called_endpoints: Vec::new(),
        };
        let desk = Arc::new(Mutex::new(desk));
        let router = Router::new()
            .route("/.well-known/openid-configuration", get(configuration))
            .route("/keys", get(keys))
            .route("/token", post(exchange))
            .route("/userinfo", get(user_info))
            .with_state(desk.clone());
        tokio::spawn(axum::serve(listener, router).into_future());
        Self { issuer, state: desk }
    }

    /// Issues an authorization code for an ID token with these claims.
    pub fn issue_code(&self, claims: &Value, challenge: &str) -> String {
        let key = self.state.lock().unwrap().key_seed;
        self.issue_code_signed_with(claims, challenge, key)
    }

    /// Like [`Self::issue_code`], but signs with the key from `key_seed`. The token still names the current key ID.
    pub fn issue_code_signed_with(&self, claims: &Value, challenge: &str, key_seed: u8) -> String {
        let mut desk = self.state.lock().unwrap();
        let code = format!("code-{}", desk.codes.len() + desk.called_endpoints.len());
        let token = signed_id_token(claims, desk.key_id, key_seed);
        desk.codes.insert(code.clone(), (token, challenge.to_owned()));
        code
    }

    /// Switches to a new signing key with a new ID, and stops publishing the old key.
    pub fn rotate(&self) {
        self.replace_key();
        self.state.lock().unwrap().key_id += 1;
    }

    /// Switches to a new signing key that keeps the old key's ID.
    pub fn replace_key(&self) {
        self.state.lock().unwrap().key_seed += 1;
    }

    pub fn set_user_info(&self, claims: Value) {
        self.state.lock().unwrap().user_info = claims;
    }

    pub fn set_expires_in(&self, value: Value) {
        self.state.lock().unwrap().expires_in = value;
    }

    /// Sets whether the discovery endpoint fails.
    pub fn set_down(&self, is_down: bool) {
        self.state.lock().unwrap().is_down = is_down;
    }

    pub fn advertise_iss_parameter(&self) {
        self.state.lock().unwrap().advertises_iss_parameter = true;
    }

    pub fn call_count(&self, endpoint: &str) -> usize {
        self.state.lock().unwrap().called_endpoints.iter().filter(|seen| **seen == endpoint).count()
    }
}

type SharedProviderState = State<Arc<Mutex<MockProviderState>>>;

async fn configuration(State(state): SharedProviderState) -> Response {
    let mut state = state.lock().unwrap();
    state.called_endpoints.push("configuration");
    if state.is_down {
        return StatusCode::BAD_GATEWAY.into_response();
    }
    let issuer = &state.issuer;
    Json(json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{issuer}/authorize"),
        "token_endpoint": format!("{issuer}/token"),
        "userinfo_endpoint": format!("{issuer}/userinfo"),
        "end_session_endpoint": format!("{issuer}/logout"),
        "jwks_uri": format!("{issuer}/keys"),
        "response_types_supported": ["code"],
        "subject_types_supported": ["public"],
        "authorization_response_iss_parameter_supported": state.advertises_iss_parameter,
        "id_token_signing_alg_values_supported": ["EdDSA"]
    }))
    .into_response()
}

async fn keys(State(state): SharedProviderState) -> Json<CoreJsonWebKeySet> {
    let mut state = state.lock().unwrap();
    state.called_endpoints.push("keys");
    Json(CoreJsonWebKeySet::new(vec![signing_key(state.key_seed, state.key_id).as_verification_key()]))
}

async fn exchange(
    State(state): SharedProviderState,
    headers: HeaderMap,
    Form(form): Form<BTreeMap<String, String>>,
) -> Response {
    let mut state = state.lock().unwrap();
    state.called_endpoints.push("token");
    let expected = format!("Basic {}", STANDARD.encode("countersign:secret"));
    assert_eq!(headers[header::AUTHORIZATION], expected);
    let known = state.codes.remove(&form["code"]);
    let verifier = PkceCodeVerifier::new(form["code_verifier"].clone());
    let challenge = PkceCodeChallenge::from_code_verifier_sha256(&verifier);
    match known.filter(|(_, wanted)| wanted == challenge.as_str()) {
        Some((token, _)) => {
            Json(json!({ "access_token": "access", "token_type": "Bearer", "expires_in": state.expires_in, "id_token": token }))
                .into_response()
        }
        None => (StatusCode::BAD_REQUEST, Json(json!({ "error": "invalid_grant" }))).into_response(),
    }
}

async fn user_info(State(state): SharedProviderState, headers: HeaderMap) -> Json<Value> {
    let mut state = state.lock().unwrap();
    state.called_endpoints.push("userinfo");
    assert_eq!(headers[header::AUTHORIZATION], "Bearer access");
    Json(state.user_info.clone())
}
