//! The former interfaces of the outboxes, in terms of [`crate::outbox`].

#[deprecated(note = "use `outbox::Webhooks`")]
pub mod webhook_sending {
    pub use crate::outbox::{
        HttpAttempt as Attempt, HttpPost as Outgoing, OutgoingDelivery as DueDelivery, OutgoingDelivery as Parcel,
    };
    use crate::outbox::{HttpMessage, Outbox, Webhooks};
    use crate::{Error, System};
    use governance::ids::WebhookId;

    pub const AT_ONCE: u64 = Webhooks::LIMITS.max_per_receiver as u64;

    pub async fn take(system: &System, busy: &[WebhookId]) -> Result<Vec<DueDelivery>, Error> {
        Webhooks.lease_due(system, busy).await
    }

    pub async fn settle(system: &System, delivery: &DueDelivery, attempt: &Attempt) -> Result<(), Error> {
        Webhooks.settle(system, delivery, attempt).await
    }

    pub async fn forget(system: &System) -> Result<u64, Error> {
        Webhooks.purge(system).await
    }

    #[doc(hidden)]
    impl DueDelivery {
        #[deprecated(note = "use `HttpMessage::post`")]
        pub fn outgoing(&self) -> Outgoing<'_> {
            self.post()
        }
    }
}

#[deprecated(note = "use `outbox::Executions`")]
pub mod executor_sending {
    pub use crate::outbox::{DueExecution as Due, OutgoingExecution as Handout};
    use crate::outbox::{Executions, HttpAttempt, HttpMessage, HttpPost, Outbox};
    use crate::{Error, System};

    pub async fn due(system: &System) -> Result<Vec<Due>, Error> {
        Ok(Executions.due(system, &[]).await?.into_iter().map(|(_, due)| due).collect())
    }

    pub async fn step(system: &System, due: Due) -> Option<Handout> {
        Executions.lease_or_postpone(system, due).await.pop()
    }

    pub async fn settle(system: &System, handout: &Handout, attempt: &HttpAttempt) -> Result<(), Error> {
        Executions.settle(system, handout, attempt).await
    }

    #[doc(hidden)]
    impl Handout {
        #[deprecated(note = "use `HttpMessage::post`")]
        pub fn outgoing(&self) -> HttpPost<'_> {
            self.post()
        }
    }
}

#[deprecated(note = "use `outbox::Mails` and `outbox::AccountMails`")]
pub mod mail_sending {
    use crate::outbox::{AccountMails, Mails, Outbox};
    pub use crate::outbox::{MAIL_SEND_TIMEOUT as LONGEST, OutgoingMail as Parcel};
    use crate::{Error, System};
    use messages::mail::SmtpOutcome;

    pub const AT_ONCE: usize = Mails::LIMITS.max_active;

    pub async fn take(system: &System) -> Result<Vec<Parcel>, Error> {
        let mut leased = AccountMails.lease_due(system, &[]).await?;
        for outbox in [Mails::Urgent, Mails::Ordinary] {
            for (_, due) in outbox.due(system, &[]).await? {
                if leased.len() < 4 * AT_ONCE {
                    leased.extend(outbox.lease_or_postpone(system, due).await);
                }
            }
        }
        Ok(leased)
    }

    pub async fn settle(system: &System, mail: &Parcel, outcome: &SmtpOutcome) -> Result<(), Error> {
        if mail.is_account_mail {
            AccountMails.settle(system, mail, outcome).await
        } else {
            Mails::Ordinary.settle(system, mail, outcome).await
        }
    }

    pub async fn forget(system: &System) -> Result<u64, Error> {
        AccountMails.purge(system).await?;
        Mails::Ordinary.purge(system).await
    }
}
