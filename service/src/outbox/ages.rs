//! Measures how far each outbox is behind.

use super::{AccountMails, Executions, Mails, Outbox, Reruns, SlackMessages, Webhooks};
use crate::store::outgoing::backlog;
use crate::{Error, System};
use chrono::TimeDelta;
use std::collections::BTreeMap;

/// Returns each outbox's name, and for how long its oldest message has been due. A message that is being sent, or waits
/// for a retry, isn't due.
#[operation]
pub async fn oldest_message_ages(system: &System) -> Result<Vec<(&'static str, TimeDelta)>, Error> {
    let (tx, now) = (system.store.read().await?, system.now());
    let oldest = [
        (Webhooks::NAME, backlog::oldest_delivery(&tx, now).await?),
        (Executions::NAME, backlog::oldest_execution(&tx, now).await?),
        (Mails::NAME, backlog::oldest_mail(&tx, now).await?),
        (AccountMails::NAME, backlog::oldest_account_mail(&tx, now).await?),
        (SlackMessages::NAME, backlog::oldest_slack_message(&tx, now).await?),
        (Reruns::NAME, backlog::oldest_rerun(&tx, now).await?),
    ];
    Ok(oldest.into_iter().map(|(name, due_at)| (name, now - due_at.unwrap_or(now))).collect())
}

/// Returns each outbox's name, and the age of its oldest message that is neither sent nor given up.
#[operation]
pub async fn unsent_message_ages(system: &System) -> Result<BTreeMap<&'static str, TimeDelta>, Error> {
    let (oldest, now) = (backlog::oldest_unsent(&system.store.read().await?).await?, system.now());
    let created = [
        (Webhooks::NAME, oldest.delivery),
        (Executions::NAME, oldest.execution),
        (Mails::NAME, oldest.mail),
        (AccountMails::NAME, oldest.account_mail),
        (SlackMessages::NAME, oldest.slack_message),
    ];
    Ok(created.into_iter().map(|(name, at)| (name, now - at.unwrap_or(now))).collect())
}
