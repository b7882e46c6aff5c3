//! The set of public keys that are trusted to verify signatures.

use super::chain::Chain;
use super::checkpoint::Checkpoint;
use super::entry::SealedEntry;
use super::fault::{Fault, FaultKind};
use super::key::{KeyId, PublicKey};
use super::seal::Seal;
use std::collections::BTreeMap;

/// Trusted public keys by id. Each checkpoint names its key, so older checkpoints stay verifiable after a key rotation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrustedKeys(BTreeMap<KeyId, PublicKey>);

impl TrustedKeys {
    /// Calls [`Chain::check_checkpoint`] with the key that the checkpoint names. Fails with [`FaultKind::UnknownKey`]
    /// if that key isn't trusted.
    pub fn check(&self, chain: &mut Chain, checkpoint: &Checkpoint) -> Result<(), Fault> {
        chain.check_checkpoint(checkpoint, self.key_for_checkpoint(checkpoint)?)
    }

    /// Calls [`Checkpoint::verify`] with the key that the checkpoint names. Fails with [`FaultKind::UnknownKey`] if
    /// that key isn't trusted.
    pub fn verify(&self, checkpoint: &Checkpoint) -> Result<(), Fault> {
        checkpoint.verify(self.key_for_checkpoint(checkpoint)?)
    }

    /// Verifies the signature of an erased event. Events that weren't erased always pass. Fails with
    /// [`FaultKind::UnknownKey`] for an untrusted key, and with [`FaultKind::ForgedErasure`] for an invalid signature.
    pub fn verify_erasure(&self, entry: &SealedEntry) -> Result<(), Fault> {
        let Seal::Erased(erasure) = &entry.seal else { return Ok(()) };
        let sequence = entry.sequence;
        let key = self.find_key(erasure.key, sequence, t!(audit.signed_erasure))?;
        if key.is_valid_signature(entry.erasure_message(erasure.left).as_bytes(), &erasure.signature) {
            return Ok(());
        }
        let message = t!(audit.erasure_not_signed, event = sequence, key = erasure.key);
        Err(Fault::new(sequence, FaultKind::ForgedErasure, message))
    }

    pub fn contains(&self, key: &PublicKey) -> bool {
        self.0.get(&key.id()) == Some(key)
    }

    /// Returns the key ids in ascending order.
    pub fn ids(&self) -> impl Iterator<Item = KeyId> {
        self.0.keys().copied()
    }

    fn key_for_checkpoint(&self, checkpoint: &Checkpoint) -> Result<&PublicKey, Fault> {
        self.find_key(checkpoint.key, checkpoint.sequence, t!(audit.signed_checkpoint))
    }

    /// Looks up a key by id. `signed_item` starts the error message, such as "The checkpoint for".
    fn find_key(&self, key: KeyId, sequence: u64, signed_item: &str) -> Result<&PublicKey, Fault> {
        self.0.get(&key).ok_or_else(|| {
            let known: Vec<String> = self.ids().map(|id| id.to_string()).collect();
            let known = if known.is_empty() { t!(audit.no_known_keys).to_owned() } else { known.join(", ") };
            let message = t!(audit.unknown_key, signed = signed_item, event = sequence, key, known);
            Fault::new(sequence, FaultKind::UnknownKey, message)
        })
    }
}

impl From<PublicKey> for TrustedKeys {
    fn from(key: PublicKey) -> Self {
        Self::from_iter([key])
    }
}

impl FromIterator<PublicKey> for TrustedKeys {
    fn from_iter<I: IntoIterator<Item = PublicKey>>(keys: I) -> Self {
        Self(keys.into_iter().map(|key| (key.id(), key)).collect())
    }
}
