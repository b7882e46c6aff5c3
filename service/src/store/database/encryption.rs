//! Encrypts stored secrets with ChaCha20-Poly1305, as `csenc1:KEY_ID:BASE64(nonce, ciphertext, tag)`.
//!
//! The nonce is an HMAC of the secret, so that equal secrets give equal values, and a gate can be found by its key.

use crate::store::entities::StoredSecret;
use crate::{Error, OrInternal};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::{hkdf, hmac};
use secrecy::{ExposeSecret, SecretString};

const PREFIX: &str = "csenc1:";

/// The line of a key file that stands for no encryption.
const NO_KEY: &str = "none";

/// The keys for stored secrets. The first encrypts, and all decrypt. The default is no encryption.
#[derive(Debug, Default)]
pub struct SecretKeys {
    keys: Vec<Key>,
    encrypts: bool,
}

#[derive(Debug)]
struct Key {
    /// The start of the values that this key has encrypted.
    prefix: String,
    cipher: LessSafeKey,
    nonces: hmac::Key,
}

impl Key {
    fn new(bytes: &[u8; 32]) -> Option<Self> {
        let source = hkdf::Salt::new(hkdf::HKDF_SHA256, b"countersign stored secrets").extract(bytes);
        let derive = |purpose: &[u8]| source.expand(&[purpose], hmac::HMAC_SHA256).map(hmac::Key::from).ok();
        let id = hex::encode(&hmac::sign(&derive(b"id")?, b"").as_ref()[..4]);
        let cipher = UnboundKey::from(source.expand(&[b"cipher"], &CHACHA20_POLY1305).ok()?);
        Some(Self { prefix: format!("{PREFIX}{id}:"), cipher: LessSafeKey::new(cipher), nonces: derive(b"nonce")? })
    }

    fn encrypt(&self, secret: &[u8]) -> Option<String> {
        let nonce: [u8; NONCE_LEN] = *hmac::sign(&self.nonces, secret).as_ref().first_chunk()?;
        let mut bytes = secret.to_vec();
        self.cipher.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::empty(), &mut bytes).ok()?;
        Some(format!("{}{}", self.prefix, STANDARD.encode([&nonce[..], &bytes].concat())))
    }

    fn decrypt(&self, stored: &[u8]) -> Option<Vec<u8>> {
        let mut bytes = STANDARD.decode(stored.strip_prefix(self.prefix.as_bytes())?).ok()?;
        let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let secret = self.cipher.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), rest).ok()?;
        Some(secret.to_vec())
    }
}

impl SecretKeys {
    /// Reads a key file: one key of 64 hexadecimal digits on each line. With `none` as the first line, the keys only
    /// decrypt. The error is a sentence without a full stop.
    pub fn parse(text: &SecretString) -> Result<Self, String> {
        let lines = text
            .expose_secret()
            .trim_start_matches('\u{feff}')
            .lines()
            .flat_map(|line| line.split('\r'))
            .map(str::trim)
            .zip(1..);
        let mut lines = lines.filter(|(line, _)| !line.is_empty()).peekable();
        let encrypts = lines.next_if(|(line, _)| *line == NO_KEY).is_none();
        let key = |(line, number): (&str, usize)| {
            let mut bytes = [0; 32];
            let key = hex::decode_to_slice(line, &mut bytes).ok().and_then(|()| Key::new(&bytes));
            key.ok_or_else(|| t!(database.invalid_key, line = number))
        };
        let keys = lines.map(key).collect::<Result<Vec<_>, _>>()?;
        if encrypts && keys.is_empty() { Err(t!(database.invalid_key, line = 1)) } else { Ok(Self { keys, encrypts }) }
    }

    pub const fn encrypts(&self) -> bool {
        self.encrypts
    }

    fn current(&self) -> Option<&Key> {
        self.keys.first().filter(|_| self.encrypts)
    }

    pub(in crate::store) fn seal(&self, secret: &str) -> Result<StoredSecret, Error> {
        String::from_utf8(self.seal_bytes(secret.as_bytes())?).map(StoredSecret::from_column).or_internal()
    }

    /// For the data of browser sessions, which are too short-lived to be moved to another key.
    pub(in crate::store) fn seal_bytes(&self, secret: &[u8]) -> Result<Vec<u8>, Error> {
        // Without a key, a value that looks encrypted could never be read again.
        let plain = || (!secret.starts_with(PREFIX.as_bytes())).then(|| secret.to_vec());
        let stored = self.current().map_or_else(plain, |key| key.encrypt(secret).map(String::into_bytes));
        stored.ok_or_else(|| Error::internal("failed to store a secret"))
    }

    /// Returns `None` if the value is damaged, or none of the keys has encrypted it.
    pub(in crate::store) fn open_bytes(&self, stored: Vec<u8>) -> Option<Vec<u8>> {
        if stored.starts_with(PREFIX.as_bytes()) {
            self.keys.iter().find_map(|key| key.decrypt(&stored))
        } else {
            Some(stored)
        }
    }

    pub(in crate::store) fn try_open(&self, stored: &StoredSecret) -> Option<String> {
        String::from_utf8(self.open_bytes(stored.column_text().into())?).ok()
    }

    pub(in crate::store) fn open(&self, stored: &StoredSecret) -> Result<String, Error> {
        let unreadable = || Error::internal("failed to decrypt a stored secret. Check COUNTERSIGN_SECRETS_KEY_FILE");
        self.try_open(stored).ok_or_else(unreadable)
    }

    /// Returns each value as which a secret can be stored, the likeliest first.
    pub(in crate::store) fn stored_forms<'a>(&'a self, secret: &'a str) -> impl Iterator<Item = String> + Send + 'a {
        let plain = (!secret.starts_with(PREFIX)).then(|| secret.to_owned());
        self.keys.iter().filter_map(|key| key.encrypt(secret.as_bytes())).chain(plain)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(lines: &[&str]) -> SecretKeys {
        let lines: Vec<String> = lines.iter().map(|line| line.repeat(if line.len() == 1 { 64 } else { 1 })).collect();
        SecretKeys::parse(&lines.join("\r\n").into()).unwrap()
    }

    #[test]
    fn stored_format_never_changes() {
        let stored =
            StoredSecret::from_column("csenc1:60908d70:Ps1T0LNB47zDXqymRPU7e8p3wQA6UVGZwiPgjXsYMK1r+Xg=".into());
        assert_eq!(keys(&["a"]).seal("hunter2").unwrap().column_text(), stored.column_text());
        assert_eq!(keys(&["b", "A"]).try_open(&stored).as_deref(), Some("hunter2"));
    }

    #[test]
    fn other_keys_and_damaged_values_open_nothing() {
        let stored = keys(&["a"]).seal("hunter2").unwrap();
        assert_eq!((keys(&["b"]).try_open(&stored), SecretKeys::default().try_open(&stored)), (None, None));
        let text = stored.column_text();
        for damaged in [&text[..text.len() - 4], &text[..20], &text.replace(&text[24..28], "AAAA")] {
            assert_eq!(keys(&["a"]).try_open(&StoredSecret::from_column(damaged.into())), None, "{damaged}");
        }
        assert!(SecretKeys::default().seal(text).is_err());
    }

    #[test]
    fn none_as_the_first_line_only_decrypts() {
        let (keys, stored) = (keys(&["none", "a"]), keys(&["a"]).seal("hunter2").unwrap());
        assert_eq!(keys.seal(&keys.open(&stored).unwrap()).unwrap().column_text(), "hunter2");
    }

    #[test]
    fn any_line_end_separates_keys() {
        for end in ["\n", "\r\n", "\r", " \n\n"] {
            let text = ["a", "b"].map(|digit| digit.repeat(64) + end).concat();
            assert_eq!(SecretKeys::parse(&text.into()).unwrap().keys.len(), 2, "{end:?}");
        }
    }

    #[test]
    fn invalid_file_names_its_line() {
        for (text, line) in [(String::new(), "line 1"), (format!("{}\n\nabc", "a".repeat(64)), "line 3")] {
            assert!(SecretKeys::parse(&text.into()).unwrap_err().contains(line));
        }
    }
}
