//! The outbox of account mails, such as password resets and invitations. They belong to no organization.

use super::mail::{LEASE_DURATION, UNSENT_TTL};
use super::{Limits, Mails, Outbox, OutgoingMail};
use crate::accounts::mail_content;
use crate::store::Tx;
use crate::store::outgoing::account_mails;
use crate::{Error, System};
use governance::Timestamp;
use messages::mail::SmtpOutcome;
use uuid::Uuid;

const MAX_MAILS_PER_POLL: u64 = 10;

#[derive(Clone, Copy, Debug)]
pub struct AccountMails;

impl Outbox for AccountMails {
    const NAME: &'static str = "account mails";
    // These mails are rare, and share the mail server with the other two mail outboxes.
    const LIMITS: Limits = Limits { max_shared: 8, max_active: 2, max_in_flight: 8, ..Mails::LIMITS };

    /// An email address.
    type Receiver = String;
    type Due = Uuid;
    type Message = OutgoingMail;
    type Attempt = SmtpOutcome;

    async fn due(self, system: &System, busy: &[String]) -> Result<Vec<(String, Uuid)>, Error> {
        if system.mail_from().is_none() {
            return Ok(Vec::new());
        }
        account_mails::due(&system.store.read().await?, system.now(), busy, MAX_MAILS_PER_POLL).await
    }

    async fn lease(self, system: &System, id: Uuid) -> Result<Vec<OutgoingMail>, Error> {
        let now = system.now();
        let tx = system.store.write().await?;
        let Some(mail) = account_mails::lock_due(&tx, id, now).await? else { return Ok(Vec::new()) };
        let Some((to_name, letter)) = mail_content::compose(&tx, system, &mail).await? else {
            account_mails::discard(&tx, id).await?;
            return tx.commit().await.map(|()| Vec::new());
        };
        let leased_until = now + LEASE_DURATION;
        account_mails::lease(&tx, id, leased_until).await?;
        tx.commit().await?;
        Ok(vec![OutgoingMail {
            rows: vec![(id, mail.attempts + 1)],
            is_account_mail: true,
            is_urgent: false,
            to_name,
            to_address: mail.address,
            // Use a new Message-ID, because each attempt has a new link and mail clients drop duplicates.
            id: system.new_id(),
            letter,
            leased_until,
        }])
    }

    async fn postpone(self, tx: &Tx, id: Uuid, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        account_mails::postpone(tx, id, now, until).await
    }

    async fn settle(self, system: &System, mail: &OutgoingMail, outcome: &SmtpOutcome) -> Result<(), Error> {
        let tx = system.store.write().await?;
        for &(id, attempt) in &mail.rows {
            account_mails::settle(&tx, id, attempt, outcome.next_step(attempt, system.now(), rand::random()).into())
                .await?;
        }
        tx.commit().await
    }

    async fn purge(self, system: &System) -> Result<u64, Error> {
        let tx = system.store.write().await?;
        let deleted = account_mails::purge(&tx, system.now() - UNSENT_TTL).await?;
        tx.commit().await?;
        Ok(deleted)
    }

    fn is_late(mail: &OutgoingMail, now: Timestamp) -> bool {
        mail.is_late(now)
    }
}
