//! Implements the outbox transport for emails.

use messages::mail::SmtpOutcome;
use service::System;
use service::outbox::OutgoingMail;

use super::Mailer;
use super::message::build_message;
use crate::workers::outbox::Transport;

impl Transport<OutgoingMail> for Mailer {
    type Attempt = SmtpOutcome;

    async fn send(&self, system: &System, mail: &OutgoingMail) -> SmtpOutcome {
        let outcome = match build_message(mail, &self.from, system.now()) {
            Ok(message) => self.transport.send(mail.id, message).await,
            Err(reason) => SmtpOutcome::Refused(t!(email.not_created, why = reason)),
        };
        if let Some(reason) = outcome.error() {
            tracing::warn!(mail = %mail.id, reason, "failed to send an email");
        }
        outcome
    }
}
