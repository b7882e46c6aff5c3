//! Payload retention: an organization's setting, and the removal of expired payloads.
//!
//! A worker fetches a batch of expired payloads, exports it if the server is configured to, and then removes it.

use crate::audit::signing_key;
use crate::store::audit::events;
use crate::store::organization::organizations;
use crate::store::requests::retention as store;
use crate::{Caller, Error, OrInternal, System};
use chrono::Months;
use governance::audit::{Hash, SignedPayloads};
use governance::event::{Actor, EventDetail};
use governance::ids::RequestId;
use governance::wire::accounts::OrganizationRef;
use governance::wire::directory::TokenScope;
use governance::wire::privacy::Retention;
use governance::{Permission, Timestamp};
use sha2::{Digest, Sha256};

const PURGE_BATCH_SIZE: u64 = 500;

#[operation]
pub async fn show(system: &System, caller: &Caller) -> Result<Retention, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    store::load_settings(&tx, caller.organization).await
}

/// Changes the retention setting. Requires `organization.manage`.
#[operation]
pub async fn change(system: &System, caller: &Caller, retention: Retention) -> Result<Retention, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let after = retention.check()?;
    let before = store::load_settings(&tx, caller.organization).await?;
    if before != after {
        store::save_settings(&tx, caller.organization, after).await?;
        let name = organizations::reference(&tx, caller.organization).await?.name;
        let change = t!(directory.changed_retention, after = after.describe(), before = before.describe());
        let detail = EventDetail::OrganizationChanged { change };
        events::record(&tx, system, caller, t!(subjects.organization, name), detail).await?;
    }
    tx.commit().await?;
    Ok(after)
}

/// A batch of one organization's payloads that are past the retention period.
#[derive(Clone, Debug)]
pub struct ExpiredPayloads {
    pub organization: OrganizationRef,
    retention_months: u32,
    /// The id, number and payload digest of each request.
    requests: Vec<(RequestId, i64, String)>,
}

/// Returns the next batch of expired payloads from any organization, or `None` if there are none.
#[operation]
pub async fn next_expired_batch(system: &System) -> Result<Option<ExpiredPayloads>, Error> {
    let tx = system.store.read().await?;
    for id in organizations::list_ids(&tx).await? {
        let months = store::load_settings(&tx, id).await?.payload_months;
        let Some(cutoff) = retention_cutoff(system.now(), months) else { continue };
        let requests = store::find_purgeable(&tx, id, cutoff, PURGE_BATCH_SIZE).await?;
        if !requests.is_empty() {
            return Ok(Some(ExpiredPayloads {
                organization: organizations::reference(&tx, id).await?,
                retention_months: months,
                requests,
            }));
        }
    }
    Ok(None)
}

/// Returns the time before which payloads have expired, or `None` if they never expire (`months` is 0).
fn retention_cutoff(now: Timestamp, months: u32) -> Option<Timestamp> {
    now.checked_sub_months(Months::new(months)).filter(|_| months > 0)
}

impl ExpiredPayloads {
    /// Returns the export's file name, with the lowest and highest request number:
    /// "countersign-payloads-acme-1-500.jsonl".
    pub fn file_name(&self) -> String {
        let numbers = || self.requests.iter().map(|(_, number, _)| *number);
        let (first, last) = (numbers().min().unwrap_or_default(), numbers().max().unwrap_or_default());
        format!("countersign-payloads-{}-{first}-{last}.jsonl", self.organization.slug)
    }

    pub fn export(&self) -> PayloadExport<'_> {
        PayloadExport { payloads: self, next_index: 0, hash: Sha256::new() }
    }
}

/// A streaming export: one JSON line per payload, then a line with a signature over all of them.
#[derive(Debug)]
pub struct PayloadExport<'a> {
    payloads: &'a ExpiredPayloads,
    next_index: usize,
    /// The running hash of the lines returned so far.
    hash: Sha256,
}

impl PayloadExport<'_> {
    /// Returns the next line, or `None` at the end. The line is empty if another process has removed the payload.
    ///
    /// Fails with [`Error::Conflict`] if there is no signing key.
    pub async fn next(&mut self, system: &System) -> Result<Option<String>, Error> {
        let ExpiredPayloads { organization, requests, .. } = self.payloads;
        let line = match requests.get(self.next_index) {
            // Payloads can be large, so load one at a time.
            Some((request, number, digest)) => {
                // Embed the stored JSON as it is. Parsing and serializing it again would round large numbers.
                let line = |payload: String| {
                    let about = format!("\"request\":\"{request}\",\"number\":{number},\"digest\":\"{digest}\"");
                    format!("{{{about},\"payload\":{payload}}}\n")
                };
                store::payload_json(&system.store.read().await?, *request).await?.map_or_else(String::new, line)
            }
            None if self.next_index == requests.len() => {
                let lines = Hash(self.hash.clone().finalize().into());
                let signed = SignedPayloads::sign(organization.id, lines, &signing_key(system).await?);
                format!("{{\"signed\":{}}}\n", serde_json::to_string(&signed).or_internal()?)
            }
            None => return Ok(None),
        };
        self.hash.update(&line);
        self.next_index += 1;
        Ok(Some(line))
    }
}

/// Removes the payloads and records that in the audit log.
#[operation]
pub async fn remove(system: &System, expired: &ExpiredPayloads) -> Result<(), Error> {
    let ExpiredPayloads { organization, retention_months: months, requests } = expired;
    let ids: Vec<RequestId> = requests.iter().map(|(id, ..)| *id).collect();
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization.id).await?;
    let count = store::purge_payloads(&tx, &ids, *months, system.now()).await?;
    if count > 0 {
        let detail = EventDetail::PayloadsRemoved { count, months: *months };
        let subject = t!(subjects.organization, name = organization.name);
        events::record_as(&tx, system, organization.id, Actor::System, subject, detail).await?;
    }
    tx.commit().await?;
    system.store.empty_write_ahead_log().await;
    Ok(())
}

/// Shrinks a SQLite file to its current rows. Writers wait meanwhile.
#[operation]
pub async fn compact(system: &System) -> Result<(), Error> {
    system.store.try_rebuild_file().await.map_err(|why| Error::Conflict(t!(errors.cannot_compact, why)))
}
