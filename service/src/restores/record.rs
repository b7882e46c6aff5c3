//! Records a restore. Only for the server's administrator.

use crate::break_glass::end_sessions_before_restore;
use crate::store::audit::events;
use crate::store::database::identity::{self, Identity};
use crate::store::database::restores;
use crate::store::organization::organizations;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, Store, Tx, requests};
use crate::{Error, System};
use governance::Timestamp;
use governance::delivery::restore::Restore;
use governance::event::{Actor, EventDetail};
use governance::ids::OrganizationId;

/// Marks a restored SQLite file for [`record_if_restored`]. It works for the backup of any release, and migrates nothing.
pub async fn mark_file(store: &Store, at: Timestamp) -> Result<(), Error> {
    let tx = store.write().await?;
    restores::set_mark(&tx, Some(at)).await?;
    tx.commit().await
}

/// Marks a new SQLite backup, which no connection has open. The first start with it counts as its restore.
pub fn mark_backup(file: &std::fs::File) -> std::io::Result<()> {
    restores::write_latest_mark(file)
}

/// Records the restore that [`mark_file`] noted, or that of a PostgreSQL dump, and returns whether there was one. Call it
/// before serving.
#[operation]
pub async fn record_if_restored(system: &System) -> Result<bool, Error> {
    let tx = system.store.read().await?;
    if restores::find_mark(&tx).await?.is_none() && identity::compare(&tx).await? == Identity::Same {
        return Ok(false);
    }
    drop(tx);

    // Of processes that start together, only the first still finds the restore.
    let tx = system.store.for_long_work().write().await?;
    organizations::lock_all(&tx).await?;
    let is_dump = identity::compare(&tx).await? == Identity::Changed;
    let restored_at = restores::find_mark(&tx).await?.or(is_dump.then(|| system.now()));
    identity::save_current(&tx).await?;
    if let Some(at) = restored_at {
        record_in(&tx, system, at.min(system.now())).await?;
    }
    tx.commit().await.map(|()| restored_at.is_some())
}

/// Records that the database was just restored. Earlier approvals are held, and logins and break-glass sessions end.
#[operation]
pub async fn record(system: &System) -> Result<(), Error> {
    let tx = system.store.for_long_work().write().await?;
    record_in(&tx, system, system.now()).await?;
    tx.commit().await
}

pub(super) async fn record_in(tx: &Tx, system: &System, at: Timestamp) -> Result<(), Error> {
    organizations::lock_all(tx).await?;
    restores::set_mark(tx, None).await?;
    restores::end_access_before(tx, at).await?;
    for organization in organizations::list_ids(tx).await? {
        restores::save(tx, organization, &Restore::new(at)).await?;
        let detail = EventDetail::OrganizationChanged { change: t!(restore.recorded).to_owned() };
        events::record_as(tx, system, organization, Actor::System, t!(subjects.database).to_owned(), detail).await?;
        end_sessions_before_restore(tx, system, organization, at).await?;
        fail_unacknowledged(tx, system, organization, at).await?;
    }
    Ok(())
}

/// The executor might have acknowledged such a request after the backup, and must then never get it again.
async fn fail_unacknowledged(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    at: Timestamp,
) -> Result<(), Error> {
    for id in restores::list_unacknowledged(tx, organization, at).await? {
        let RequestWithFacts { loaded, facts } =
            RequestWithFacts::load(tx, Reader::system(organization), id, system.now()).await?;
        let Some(claim) = loaded.request.state.claim() else { continue };
        let result = Err(t!(restore.not_sent_again).to_owned());
        let outcome = loaded.request.clone().report(&facts, Actor::System, claim, result, system.now())?;
        requests::record(tx, &loaded, &outcome, &facts).await?;
    }
    Ok(())
}
