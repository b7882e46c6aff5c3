//! Implements the outbox transport for emails.

use messages::mail::Outcome;
use service::System;
use service::outbox::OutgoingMail;

use super::Mailing;
use super::message::message;
use crate::workers::outbox::Transport;

impl Transport<OutgoingMail> for Mailing {
    type Attempt = Outcome;

    async fn send(&self, system: &System, mail: &OutgoingMail) -> Outcome {
        let outcome = match message(mail, &self.from, system.now()) {
            Ok(message) => self.transport.send(mail.id, message).await,
            Err(reason) => Outcome::Refused(t!(email.not_created, why = reason)),
        };
        if let Some(reason) = outcome.error() {
            tracing::warn!(mail = %mail.id, reason, "failed to send an email");
        }
        outcome
    }
}
