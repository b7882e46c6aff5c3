//! The outbox of mails to members. A member's due mails are leased together, so that many can become one digest.

use super::{Limits, Outbox, PURGE_BATCH_SIZE, RETENTION};
use crate::mail::composing::RecipientContext;
use crate::store::Tx;
use crate::store::outgoing::mails::{self, Mail};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::{MemberId, OrganizationId};
use messages::mail::{RecipientState, RenderedEmail, SmtpOutcome, plan_mails};
use std::time::Duration;
use uuid::Uuid;

pub const MAIL_SEND_TIMEOUT: Duration = Duration::from_secs(120);

/// Long enough to send several mails, because one member's mails are sent one after another.
pub(super) const LEASE_DURATION: TimeDelta = TimeDelta::minutes(10);

/// An overdue mail is abandoned after this long, for example because no mail server is configured any more.
pub(super) const UNSENT_TTL: TimeDelta = TimeDelta::days(1);

const MAX_MEMBERS_PER_POLL: u64 = 25;

const MAX_MAILS_PER_DIGEST: u64 = 200;

/// The two mail outboxes. Urgent mails have their own, so that no other mail delays an alert.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mails {
    /// Security alerts and tests.
    Urgent,
    Ordinary,
}

/// A leased email.
#[derive(Clone, Debug)]
pub struct OutgoingMail {
    /// The IDs of the outbox rows in this email, each with the number of this attempt. A digest has several.
    pub(super) rows: Vec<(Uuid, u32)>,
    /// Whether the email comes from [`AccountMails`](super::AccountMails).
    pub is_account_mail: bool,
    /// The recipient's name, or empty if it's unknown.
    pub to_name: String,
    pub to_address: String,
    /// The local part of the `Message-ID`.
    pub id: Uuid,
    pub letter: RenderedEmail,
    pub is_urgent: bool,
    pub(super) leased_until: Timestamp,
}

impl OutgoingMail {
    /// Returns whether sending could outlast the lease.
    pub fn is_late(&self, now: Timestamp) -> bool {
        now + MAIL_SEND_TIMEOUT > self.leased_until
    }
}

impl Outbox for Mails {
    const NAME: &'static str = "mails";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_secs(2),
        max_per_receiver: 1,
        max_shared: 32,
        max_active: 4,
        max_in_flight: 32,
    };

    type Receiver = MemberId;
    type Due = (OrganizationId, MemberId);
    type Message = OutgoingMail;
    type Attempt = SmtpOutcome;

    async fn due(self, system: &System, busy: &[MemberId]) -> Result<Vec<(MemberId, Self::Due)>, Error> {
        if system.mail_from().is_none() {
            return Ok(Vec::new());
        }
        let tx = system.store.read().await?;
        let due = mails::members_with_due(&tx, self == Self::Urgent, system.now(), busy, MAX_MEMBERS_PER_POLL).await?;
        Ok(due.into_iter().map(|(organization, member)| (member, (organization, member))).collect())
    }

    async fn lease(self, system: &System, (organization, member): Self::Due) -> Result<Vec<OutgoingMail>, Error> {
        let now = system.now();
        let tx = system.store.write().await?;
        let due = mails::lock_due(&tx, member, self == Self::Urgent, now, MAX_MAILS_PER_DIGEST).await?;
        if due.is_empty() {
            return Ok(Vec::new());
        }
        let recipient = RecipientContext::load(&tx, organization, member, &due).await?;
        let checked = due.into_iter().map(|mail| recipient.check_staleness(mail)).collect();
        let newest = mails::newest_unattempted(&tx, member).await?;
        let reader = RecipientState {
            active: recipient.address().is_some(),
            quiet_hours: recipient.quiet.as_ref(),
            newest_queued_at: newest,
        };
        let plan = plan_mails(checked, reader, now);
        mails::discard(&tx, &ids(&plan.dropped)).await?;
        if let Some(until) = plan.deferred_until {
            mails::postpone(&tx, &ids(&plan.deferred), now, until).await?;
        }
        let mut outgoing = Vec::new();
        for group in plan.batches {
            outgoing.extend(lease_group(&tx, system, &recipient, group).await?);
        }
        tx.commit().await?;
        Ok(outgoing)
    }

    async fn postpone(self, tx: &Tx, (_, member): Self::Due, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        mails::postpone_due(tx, member, self == Self::Urgent, now, until).await
    }

    async fn settle(self, system: &System, mail: &OutgoingMail, outcome: &SmtpOutcome) -> Result<(), Error> {
        let (now, jitter) = (system.now(), rand::random());
        let tx = system.store.write().await?;
        for &(id, attempt) in &mail.rows {
            mails::settle(&tx, id, attempt, outcome.next_step(attempt, now, jitter).into(), now, outcome.error())
                .await?;
        }
        tx.commit().await
    }

    /// Also gives up on mails that have been due for longer than `UNSENT_TTL`. `Ordinary` purges urgent mails, too.
    async fn purge(self, system: &System) -> Result<u64, Error> {
        if self == Self::Urgent {
            return Ok(0);
        }
        let tx = system.store.write().await?;
        mails::fail_overdue(&tx, system.now() - UNSENT_TTL).await?;
        let deleted = mails::purge(&tx, system.now() - RETENTION, PURGE_BATCH_SIZE).await?;
        tx.commit().await?;
        Ok(deleted)
    }

    fn is_late(mail: &OutgoingMail, now: Timestamp) -> bool {
        mail.is_late(now)
    }
}

fn ids(mails: &[Mail]) -> Vec<Uuid> {
    mails.iter().map(|mail| mail.id).collect()
}

/// Composes one email from a group of rows and leases them. Discards them if their subject no longer exists.
async fn lease_group(
    tx: &Tx,
    system: &System,
    recipient: &RecipientContext,
    group: Vec<Mail>,
) -> Result<Option<OutgoingMail>, Error> {
    let (Some(first), Some((name, address))) = (group.first(), recipient.address()) else { return Ok(None) };
    let Some(letter) = recipient.compose(tx, system, &group).await? else {
        mails::discard(tx, &ids(&group)).await?;
        return Ok(None);
    };
    let leased_until = system.now() + LEASE_DURATION;
    mails::lease(tx, &ids(&group), leased_until).await?;
    Ok(Some(OutgoingMail {
        rows: group.iter().map(|mail| (mail.id, mail.attempts + 1)).collect(),
        is_account_mail: false,
        is_urgent: first.occasion.is_urgent(),
        to_name: name.to_owned(),
        to_address: address.to_owned(),
        // The ID is the same in every attempt, so that mail clients can drop duplicates.
        id: first.id,
        letter,
        leased_until,
    }))
}
