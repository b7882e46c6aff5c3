//! The keys that are trusted when signatures are verified.

use super::chain::Chain;
use super::checkpoint::Checkpoint;
use super::entry::Entry;
use super::fault::{Fault, FaultKind};
use super::key::{KeyId, PublicKey};
use super::seal::Seal;
use std::collections::BTreeMap;

/// Public keys by id. A checkpoint is verified with the one that it names: a server that got a new key signs with
/// that from then on, and what the former one signed stays signed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keys(BTreeMap<KeyId, PublicKey>);

impl Keys {
    /// Compares a place of a chain with its checkpoint, whichever of the keys signed it.
    ///
    /// # Errors
    /// As [`Keys::verify`] and [`Chain::check_checkpoint`].
    pub fn check(&self, chain: &mut Chain, checkpoint: &Checkpoint) -> Result<(), Fault> {
        chain.check_checkpoint(checkpoint, self.of(checkpoint)?)
    }

    /// Whether one of these keys signed a checkpoint.
    ///
    /// # Errors
    /// [`FaultKind::UnknownKey`] where it names none of them, and as [`Checkpoint::verify`].
    pub fn verify(&self, checkpoint: &Checkpoint) -> Result<(), Fault> {
        checkpoint.verify(self.of(checkpoint)?)
    }

    /// Whether one of these keys signed what replaces the words of an event. Others need no signature.
    ///
    /// # Errors
    /// [`FaultKind::UnknownKey`] where it names none of them, [`FaultKind::ForgedErasure`] where that one didn't sign it.
    pub fn verify_erasure(&self, entry: &Entry) -> Result<(), Fault> {
        let Seal::Erased(erasure) = &entry.seal else { return Ok(()) };
        let sequence = entry.sequence;
        let key = self.named(erasure.key, sequence, t!(audit.signed_erasure))?;
        if key.verifies(entry.statement(erasure.left).as_bytes(), &erasure.signature) {
            return Ok(());
        }
        let says = t!(audit.erasure_not_signed, event = sequence, key = erasure.key);
        Err(Fault::new(sequence, FaultKind::ForgedErasure, says))
    }

    /// Whether a key is among them.
    pub fn knows(&self, key: &PublicKey) -> bool {
        self.0.get(&key.id()) == Some(key)
    }

    /// Their ids, in order.
    pub fn ids(&self) -> impl Iterator<Item = KeyId> {
        self.0.keys().copied()
    }

    fn of(&self, checkpoint: &Checkpoint) -> Result<&PublicKey, Fault> {
        self.named(checkpoint.key, checkpoint.sequence, t!(audit.signed_checkpoint))
    }

    /// The key with which `what` is signed: "The checkpoint for" an event.
    fn named(&self, key: KeyId, sequence: u64, what: &str) -> Result<&PublicKey, Fault> {
        self.0.get(&key).ok_or_else(|| {
            let known: Vec<String> = self.ids().map(|id| id.to_string()).collect();
            let known = if known.is_empty() { t!(audit.no_known_keys).to_owned() } else { known.join(", ") };
            let says = t!(audit.unknown_key, signed = what, event = sequence, key, known);
            Fault::new(sequence, FaultKind::UnknownKey, says)
        })
    }
}

impl From<PublicKey> for Keys {
    fn from(key: PublicKey) -> Self {
        Self::from_iter([key])
    }
}

impl FromIterator<PublicKey> for Keys {
    fn from_iter<I: IntoIterator<Item = PublicKey>>(keys: I) -> Self {
        Self(keys.into_iter().map(|key| (key.id(), key)).collect())
    }
}
