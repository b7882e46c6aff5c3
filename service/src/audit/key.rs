//! The key that signs audit checkpoints.
//!
//! The key comes from a file, or is generated at the first start and stored in the database. A key that later goes
//! missing or changes is never replaced automatically, because an auditor couldn't tell that from tampering. Instead,
//! the problem is reported in the process log, on `/audit` and by the verification.
//!
//! Until the key is back, nothing is signed, and operations that need it fail with [`Error::Conflict`]. Events are
//! still recorded and verified. If the key is lost for good, the server administrator must put a new one in a file and
//! name that file in the settings.

use crate::store::Tx;
use crate::store::audit::{SecretLocation, has_any_checkpoint, insert_key, known_keys, load_signing_key};
use crate::system::AuditKey;
use crate::{Caller, Error, System, secret};
use governance::Permission;
use governance::audit::{PublicKey, SigningKey};
use governance::wire::audit::AuditKeyView;
use secrecy::{ExposeSecret, SecretString};

/// Parses a signing key from 64 hexadecimal digits, ignoring surrounding whitespace.
pub fn read_key(text: &SecretString) -> Result<SigningKey, Error> {
    let mut bytes = [0; 32];
    hex::decode_to_slice(text.expose_secret().trim(), &mut bytes)
        .map_err(|_| Error::field("audit-key-file", t!(audit.key_digits)))?;
    Ok(SigningKey::from_bytes(&bytes))
}

/// The reason that no signing key is available, as a sentence without a final period.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SigningKeyUnavailable(pub String);

impl From<SigningKeyUnavailable> for Error {
    fn from(SigningKeyUnavailable(why): SigningKeyUnavailable) -> Self {
        Self::Conflict(t!(audit.cannot_sign, why))
    }
}

/// Returns the signing key, or the reason that it's unavailable. Uses the configured key if there is one. Otherwise
/// uses the key in the database, which the first call generates. Processes that start concurrently agree on one key.
/// The public key is stored, so that its signatures can still be verified after a key change.
///
/// Call this outside a transaction, because the first call writes.
#[operation]
pub async fn try_signing_key(system: &System) -> Result<Result<SigningKey, SigningKeyUnavailable>, Error> {
    for _ in 0..2 {
        let tx = system.store.read().await?;
        let (key, place) = match system.audit_key() {
            AuditKey::Unavailable(why) => return Ok(Err(SigningKeyUnavailable(why.to_string()))),
            AuditKey::External(key) if known_keys(&tx).await?.contains(&key.public()) => {
                return Ok(Ok(SigningKey::clone(key)));
            }
            AuditKey::External(key) => (SigningKey::clone(key), SecretLocation::File),
            AuditKey::InDatabase => match load_stored_key(&tx).await? {
                Ok(Some(key)) => return Ok(Ok(key)),
                Ok(None) => (SigningKey::from_bytes(&secret::key()), SecretLocation::Database),
                Err(unavailable) => return Ok(Err(unavailable)),
            },
        };
        if has_any_checkpoint(&tx).await? {
            let key = key.public().id();
            tracing::warn!(%key, "a new key signs the audit log from now on. Give its public key to your auditors");
        }
        drop(tx);
        let tx = system.store.write().await?;
        match insert_key(&tx, &key, place, system.now()).await {
            Ok(()) => {
                tx.commit().await?;
                return Ok(Ok(key));
            }
            // Another process stored a key first.
            Err(Error::Conflict(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Err(Error::internal("failed to load or create the audit signing key"))
}

/// Loads the signing key from the database. The inner `None` means that a new key can be generated.
async fn load_stored_key(tx: &Tx) -> Result<Result<Option<SigningKey>, SigningKeyUnavailable>, Error> {
    Ok(match load_signing_key(tx).await? {
        Ok(None) if has_any_checkpoint(tx).await? => Err(SigningKeyUnavailable(t!(audit.key_missing).to_owned())),
        Ok(key) => Ok(key),
        Err(why) => Err(SigningKeyUnavailable(why)),
    })
}

/// Returns the signing key. Fails with [`Error::Conflict`], which gives the reason, if the key is unavailable.
#[operation]
pub async fn signing_key(system: &System) -> Result<SigningKey, Error> {
    Ok(try_signing_key(system).await??)
}

/// Returns the current public key, which verifies the checkpoints of all organizations. Needs `audit.read`. Fails with
/// [`Error::Conflict`] if the key is unavailable.
#[operation]
pub async fn public_key(system: &System, caller: &Caller) -> Result<AuditKeyView, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    Ok(installation_key(system).await?.into())
}

/// Returns the current public key without a permission check, for the server administrator. Fails with
/// [`Error::Conflict`] if the key is unavailable.
#[operation]
pub async fn installation_key(system: &System) -> Result<PublicKey, Error> {
    Ok(signing_key(system).await?.public())
}
