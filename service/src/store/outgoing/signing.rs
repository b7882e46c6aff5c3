//! Secrets that sign outgoing messages. They are stored unhashed, because signing needs the original value.

use crate::store::Tx;
use crate::store::entities::StoredSecret;
use crate::{Error, OrInternal};
use chrono::TimeDelta;
use governance::Timestamp;
use messages::outgoing::WebhookSecret;

/// The secrets that a webhook or an executor shares with its receiver.
#[derive(Clone, Debug)]
pub struct SigningSecrets {
    pub current: WebhookSecret,
    /// The previous secret, and the time until which messages are also signed with it.
    previous: Option<(WebhookSecret, Timestamp)>,
}

impl SigningSecrets {
    /// Generates a secret, with no previous one.
    pub fn random() -> Self {
        Self { current: WebhookSecret::from_random(&crate::secret::key()), previous: None }
    }

    /// Returns the secrets to sign with at `now`, the current one first.
    pub fn valid(&self, now: Timestamp) -> Vec<WebhookSecret> {
        let previous = self.previous.iter().filter(|(_, until)| *until > now).map(|(secret, _)| secret);
        std::iter::once(&self.current).chain(previous).cloned().collect()
    }

    /// Returns when the previous secret expires, if it's still valid.
    pub fn previous_until(&self, now: Timestamp) -> Option<Timestamp> {
        self.previous.as_ref().map(|(_, until)| *until).filter(|until| *until > now)
    }

    /// Generates a new secret. The replaced one stays valid for `hours`, and any older one is dropped immediately.
    /// Returns when the replaced secret expires.
    pub fn rotate(&mut self, hours: u32, now: Timestamp) -> Timestamp {
        let until = now + TimeDelta::hours(hours.into());
        let previous = std::mem::replace(&mut self.current, Self::random().current);
        self.previous = (hours > 0).then_some((previous, until));
        until
    }

    pub(in crate::store) fn from_columns(
        tx: &Tx,
        current: &StoredSecret,
        previous: Option<&StoredSecret>,
        until: Option<Timestamp>,
    ) -> Result<Self, Error> {
        let secret = |stored| tx.open(stored)?.parse::<WebhookSecret>().or_internal();
        Ok(Self { current: secret(current)?, previous: previous.map(secret).transpose()?.zip(until) })
    }

    /// Returns the current secret, the previous secret and the previous secret's expiry.
    pub(in crate::store) fn to_columns(
        &self,
        tx: &Tx,
    ) -> Result<(StoredSecret, Option<StoredSecret>, Option<Timestamp>), Error> {
        let (seal, previous) = (|secret: &WebhookSecret| tx.seal(&secret.reveal()), self.previous.as_ref());
        Ok((
            seal(&self.current)?,
            previous.map(|(secret, _)| seal(secret)).transpose()?,
            previous.map(|(_, until)| *until),
        ))
    }
}
