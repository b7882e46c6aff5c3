//! Replaces the values of Secrets with keyed hashes. Every member can read payloads, and could guess a password from a
//! plain hash.

use crate::json::{get_mut, remove, set, text};
use crate::review::RELEASE_PREFIX;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit, Mac};
use serde_json::Value;
use sha2::Sha256;
use std::fmt;

/// The prefixes of annotations that are known to hold only names. Tools such as kapp copy the whole Secret into others.
const HARMLESS_ANNOTATIONS: [&str; 3] = ["kubernetes.io/service-account.", "meta.helm.sh/", "helm.sh/"];

const HASH_PREFIX: &str = "hidden:";

const KNOWN_FIELDS: [&str; 6] = ["apiVersion", "kind", "metadata", "type", "immutable", "data"];

#[derive(Clone)]
pub struct SecretKey([u8; 32]);

impl fmt::Debug for SecretKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("SecretKey(…)")
    }
}

impl SecretKey {
    pub const fn new(random: [u8; 32]) -> Self {
        Self(random)
    }

    /// Hashes a value together with its name, so that readers can't tell which entries share a value.
    pub(crate) fn hash(&self, name: &str, value: &[u8]) -> Value {
        let mut mac = Hmac::<Sha256>::new_from_slice(&self.0).expect("HMAC takes keys of any length");
        mac.update(&(name.len() as u64).to_be_bytes());
        mac.update(name.as_bytes());
        mac.update(value);
        format!("{HASH_PREFIX}{}", hex::encode(&mac.finalize().into_bytes()[..16])).into()
    }

    /// Hides a Secret's values. A manifest's `stringData` becomes `data`, as it does in the API server.
    pub(crate) fn hide_values(&self, secret: &mut Value) {
        self.hide_entries(secret.get_mut("data"), true, |_| true);
        let mut plain = remove(secret, &["stringData"]);
        self.hide_entries(plain.as_mut(), false, |_| true);
        for (name, hash) in plain.iter().filter_map(Value::as_object).flatten() {
            set(secret, &["data", name], hash.clone());
        }
        // A typo such as `stringdata` must not reveal anything.
        self.hide_entries(Some(secret), false, |name| !KNOWN_FIELDS.contains(&name));
        let is_unknown = |name: &str| !HARMLESS_ANNOTATIONS.iter().any(|prefix| name.starts_with(prefix));
        self.hide_entries(get_mut(secret, &["metadata", "annotations"]), false, is_unknown);
    }

    fn hide_entries(&self, entries: Option<&mut Value>, is_base64: bool, hides: impl Fn(&str) -> bool) {
        match entries {
            Some(Value::Object(entries)) => {
                for (name, value) in entries.iter_mut().filter(|(name, _)| hides(name)) {
                    *value = self.hash(name, &to_bytes(value, is_base64));
                }
            }
            None | Some(Value::Null) => {}
            // A faulty manifest can have a value in place of the map.
            Some(other) => *other = self.hash("", &to_bytes(other, false)),
        }
    }
}

/// Whether the object is a Secret. With HELM_DRIVER=configmap, a ConfigMap holds a whole release with its Secrets.
pub(crate) fn holds_secrets(object: &Value) -> bool {
    let is_release = object["kind"] == "ConfigMap" && text(object, &["metadata", "name"]).starts_with(RELEASE_PREFIX);
    object["kind"] == "Secret" || is_release
}

/// Replaces the hashes in two versions of an object with words that only say whether a value changes. A member who saw
/// a hash could send guesses to the gate, and compare.
pub(crate) fn replace_hashes(before: Option<&mut Value>, after: Option<&mut Value>) {
    if let Some(after) = after {
        replace_with(after, before.as_deref().unwrap_or(&Value::Null), t!(titles.hidden_new));
    }
    if let Some(before) = before {
        replace_with(before, &Value::Null, t!(titles.hidden));
    }
}

fn replace_with(value: &mut Value, old: &Value, if_changed: &str) {
    let is_hash = |text: &str| text.strip_prefix(HASH_PREFIX).is_some_and(|digits| hex::decode(digits).is_ok());
    match value {
        Value::Object(fields) => fields.iter_mut().for_each(|(key, child)| replace_with(child, &old[key], if_changed)),
        Value::String(text) if is_hash(text) => {
            *text = if old.as_str() == Some(text) { t!(titles.hidden) } else { if_changed }.to_owned();
        }
        _ => {}
    }
}

fn to_bytes(value: &Value, is_base64: bool) -> Vec<u8> {
    match value {
        // Like Go, ignore line breaks in base64.
        Value::String(text) if is_base64 => {
            STANDARD.decode(text.replace(['\r', '\n'], "")).unwrap_or_else(|_| text.clone().into_bytes())
        }
        Value::String(text) => text.clone().into_bytes(),
        Value::Null => Vec::new(),
        other => other.to_string().into_bytes(),
    }
}
