//! Operations on an organization's mail: delivery status, test mails and retries.

use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::outgoing::mails;
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::wire::Ref;
use governance::{Permission, Timestamp};
use messages::mail::MailPurpose;
use uuid::Uuid;

const MAX_LISTED_FAILURES: u64 = 50;

/// The mail delivery status of an organization.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MailOverview {
    /// The sender address, or `None` if no mail server is configured.
    pub from: Option<String>,
    pub waiting: u64,
    /// The number of mails sent in the last 24 hours.
    pub sent: u64,
    /// The number of mails that are no longer retried.
    pub failed: u64,
    /// The most recent mails that failed, including those that are still being retried.
    pub failures: Vec<FailedMail>,
}

/// A mail that failed at least once and has not been sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailedMail {
    pub id: Uuid,
    pub to: Ref,
    pub occasion: MailPurpose,
    pub created_at: Timestamp,
    pub attempts: u32,
    /// The last error, as a sentence without a full stop.
    pub error: String,
    /// Whether retries have stopped.
    pub given_up: bool,
}

/// Begins a write transaction and checks `organization.manage`. Fails with [`Error::Conflict`] if no mail server is
/// configured.
async fn begin_write(system: &System, caller: &Caller) -> Result<Tx, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    if system.mail_from().is_none() {
        return Err(Error::Conflict(t!(accounts.no_mail_server).to_owned()));
    }
    Ok(tx)
}

/// Returns the mail delivery status of the caller's organization.
#[operation]
pub async fn overview(system: &System, caller: &Caller) -> Result<MailOverview, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let counts = mails::counts(&tx, caller.organization, system.now() - TimeDelta::days(1)).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let failures = mails::list_failed(&tx, caller.organization, MAX_LISTED_FAILURES).await?.into_iter();
    let to_failed_mail = |(mail, given_up): (mails::Mail, bool)| FailedMail {
        id: mail.id,
        to: Ref::new(mail.member.0, roster.member_name(mail.member)),
        occasion: mail.occasion,
        created_at: mail.created_at,
        attempts: mail.attempts,
        error: mail.last_error.unwrap_or_default(),
        given_up,
    };
    Ok(MailOverview {
        from: system.mail_from().map(str::to_owned),
        waiting: counts.waiting,
        sent: counts.sent,
        failed: counts.failed,
        failures: failures.map(to_failed_mail).collect(),
    })
}

/// Queues a test mail to the caller, without recording an audit event. Not available to tokens.
#[operation]
pub async fn test(system: &System, caller: &Caller) -> Result<(), Error> {
    caller.require_in_person(t!(errors.get_emails))?;
    let tx = begin_write(system, caller).await?;
    mails::enqueue_test(&tx, caller.organization, caller.member, system.now()).await?;
    tx.commit().await
}

/// Requeues the mail `mail_id`, or all mails whose retries have stopped, and returns how many. Mails that have become
/// stale are dropped.
///
/// Fails with [`Error::NotFound`] unless `mail_id` is a mail of this organization whose retries have stopped.
#[operation]
pub async fn retry(system: &System, caller: &Caller, mail_id: Option<Uuid>) -> Result<u64, Error> {
    let tx = begin_write(system, caller).await?;
    let retried = mails::retry(&tx, caller.organization, mail_id, system.now()).await?;
    if mail_id.is_some() && retried == 0 {
        return Err(Error::NotFound(t!(errors.mail)));
    }
    tx.commit().await?;
    Ok(retried)
}
