//! The way on after the key for stored secrets is lost.

use crate::store::audit::{SecretLocation, events, insert_key};
use crate::store::database::secrets;
use crate::store::database::secrets::LostSecrets;
use crate::store::organization::organizations;
use crate::system::AuditKey;
use crate::{Error, System, secret};
use governance::audit::SigningKey;
use governance::event::{Actor, EventDetail};
use governance::ids::OrganizationId;

/// Gives up the secrets that the configured keys can't decrypt, and returns a line for each kind with what to do next.
/// Webhooks and executors are disabled, gates get new keys, Slack apps are disconnected, tokens for code hosts are removed,
/// authenticator apps stop working, and the audit log gets a new key.
#[operation]
pub async fn reset(system: &System) -> Result<Vec<String>, Error> {
    let tx = system.store.write().await?;
    organizations::lock_all(&tx).await?;
    let lost = secrets::reset_unreadable(&tx).await?;
    let audit_key = (lost.has_audit_key && matches!(system.audit_key(), AuditKey::InDatabase))
        .then(|| SigningKey::from_bytes(&secret::key()));
    if let Some(key) = &audit_key {
        insert_key(&tx, key, SecretLocation::Database, system.now()).await?;
    }

    for organization in organizations::list_ids(&tx).await? {
        let lines = describe(&lost, |owner| owner == organization);
        if !lines.is_empty() {
            let detail =
                EventDetail::OrganizationChanged { change: t!(database.secrets_reset, lines = lines.join(" ")) };
            events::record_as(&tx, system, organization, Actor::System, t!(subjects.stored_secrets).to_owned(), detail)
                .await?;
        }
    }
    tx.commit().await?;
    let mut lines = describe(&lost, |_| true);
    let apps = lost.authenticator_apps;
    lines.extend((apps > 0).then(|| t!(database.lost_authenticator_apps, count = apps)));
    lines.extend(audit_key.map(|key| t!(database.lost_audit_key, key = key.public())));
    Ok(lines)
}

/// Returns a line for each kind of which these organizations have lost any.
fn describe(lost: &LostSecrets, is_included: impl Fn(OrganizationId) -> bool) -> Vec<String> {
    let count = |owners: &[OrganizationId]| {
        Some(owners.iter().filter(|id| is_included(**id)).count()).filter(|count| *count > 0)
    };
    let lines = [
        count(&lost.webhooks).map(|count| t!(database.lost_webhooks, count)),
        count(&lost.executors).map(|count| t!(database.lost_executors, count)),
        count(&lost.gates).map(|count| t!(database.lost_gates, count)),
        count(&lost.slack_apps).map(|count| t!(database.lost_slack_apps, count)),
        count(&lost.code_host_tokens).map(|count| t!(database.lost_code_host_tokens, count)),
    ];
    lines.into_iter().flatten().collect()
}
