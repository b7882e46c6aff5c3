//! How long an organization keeps payloads, and removing those that it no longer keeps.
//!
//! A worker asks for a piece of what is outdated, exports it if the installation wants that, and removes it.

use crate::audit::signing_key;
use crate::store::{events, organizations, retention as store};
use crate::{Caller, Error, OrInternal, System};
use chrono::Months;
use governance::audit::{Hash, SignedPayloads};
use governance::event::{Actor, Happening};
use governance::ids::RequestId;
use governance::wire::accounts::OrganizationRef;
use governance::wire::directory::TokenScope;
use governance::wire::privacy::Retention;
use governance::{Permission, Timestamp};
use sha2::{Digest, Sha256};

/// How many payloads are removed at once.
const PIECE: u64 = 500;

/// What the caller's organization chose.
///
/// # Errors
/// A missing scope.
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, caller: &Caller) -> Result<Retention, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    store::show(&tx, caller.organization).await
}

/// Changes it. Needs `organization.manage`.
///
/// # Errors
/// A missing permission, [`Error::Invalid`] with the fields of [`Retention`].
#[tracing::instrument(skip_all)]
pub async fn change(system: &System, caller: &Caller, wanted: Retention) -> Result<Retention, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let after = wanted.check()?;
    let before = store::show(&tx, caller.organization).await?;
    if before != after {
        store::change(&tx, caller.organization, after).await?;
        let name = organizations::reference(&tx, caller.organization).await?.name;
        let change = t!(directory.changed_retention, after = after.says(), before = before.says());
        let happening = Happening::OrganizationChanged { change };
        events::tell(&tx, system, caller, t!(subjects.organization, name), happening).await?;
    }
    tx.commit().await?;
    Ok(after)
}

/// Payloads that an organization no longer keeps.
#[derive(Clone, Debug)]
pub struct Outdated {
    pub organization: OrganizationRef,
    months: u32,
    /// The requests, each with its number and the digest of its payload.
    requests: Vec<(RequestId, i64, String)>,
}

/// The next piece of what is outdated, in any organization; `None` where nothing is.
#[tracing::instrument(skip_all)]
pub async fn outdated(system: &System) -> Result<Option<Outdated>, Error> {
    let tx = system.store.read().await?;
    for id in organizations::all(&tx).await? {
        let months = store::show(&tx, id).await?.payload_months;
        let Some(before) = since(system.now(), months) else { continue };
        let requests = store::outdated(&tx, id, before, PIECE).await?;
        if !requests.is_empty() {
            return Ok(Some(Outdated { organization: organizations::reference(&tx, id).await?, months, requests }));
        }
    }
    Ok(None)
}

/// From when on payloads are kept; `None` for all.
fn since(now: Timestamp, months: u32) -> Option<Timestamp> {
    now.checked_sub_months(Months::new(months)).filter(|_| months > 0)
}

impl Outdated {
    /// A name for the file of the export: "countersign-payloads-acme-1-500.jsonl", by the first request and the last.
    pub fn file_name(&self) -> String {
        let numbers = || self.requests.iter().map(|(_, number, _)| *number);
        let (first, last) = (numbers().min().unwrap_or_default(), numbers().max().unwrap_or_default());
        format!("countersign-payloads-{}-{first}-{last}.jsonl", self.organization.slug)
    }

    /// An export of them.
    pub fn export(&self) -> Export<'_> {
        Export { outdated: self, next: 0, hash: Sha256::new() }
    }
}

/// An export that is being read: a line for each payload, and a last one that signs them.
#[derive(Debug)]
pub struct Export<'a> {
    outdated: &'a Outdated,
    next: usize,
    hash: Sha256,
}

impl Export<'_> {
    /// The next line; `None` at the end. It's empty where another process removed the payload.
    ///
    /// # Errors
    /// [`Error::Conflict`] where there is no key to sign with.
    pub async fn next(&mut self, system: &System) -> Result<Option<String>, Error> {
        let Outdated { organization, requests, .. } = self.outdated;
        let line = match requests.get(self.next) {
            // One at a time, since they can be large.
            Some((request, number, digest)) => {
                // The stored text is JSON already. Read and written again, large numbers would lose digits.
                let line = |payload: String| {
                    let about = format!("\"request\":\"{request}\",\"number\":{number},\"digest\":\"{digest}\"");
                    format!("{{{about},\"payload\":{payload}}}\n")
                };
                store::text(&system.store.read().await?, *request).await?.map_or_else(String::new, line)
            }
            None if self.next == requests.len() => {
                let lines = Hash(self.hash.clone().finalize().into());
                let signed = SignedPayloads::sign(organization.id, lines, &signing_key(system).await?);
                format!("{{\"signed\":{}}}\n", serde_json::to_string(&signed).or_internal()?)
            }
            None => return Ok(None),
        };
        self.hash.update(&line);
        self.next += 1;
        Ok(Some(line))
    }
}

/// Removes these payloads, and tells of it in the audit log.
#[tracing::instrument(skip_all)]
pub async fn remove(system: &System, outdated: &Outdated) -> Result<(), Error> {
    let Outdated { organization, months, requests } = outdated;
    let ids: Vec<RequestId> = requests.iter().map(|(id, ..)| *id).collect();
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization.id).await?;
    let count = store::remove(&tx, &ids, *months, system.now()).await?;
    if count > 0 {
        let happening = Happening::PayloadsRemoved { count, months: *months };
        let subject = t!(subjects.organization, name = organization.name);
        events::tell_of(&tx, system, organization.id, Actor::System, subject, happening).await?;
    }
    tx.commit().await?;
    system.store.empty_write_ahead_log().await;
    Ok(())
}
