//! Keeps a deployment's commits in step with its base, and checks who can see them.

use crate::Error;
use crate::store::requests::{self, LoadedRequest, commits as store};
use crate::store::{Reader, Tx};
use governance::delivery::pipelines::{CommitBase, CommitHistory, CommitRange, Origin};
use governance::ids::{OrganizationId, RequestId};
use governance::payloads::comparison::Recipient;
use governance::{Action, Facts, Request, Timestamp};

/// Returns the commit of a deployment's job. Other requests list no commits.
pub(super) fn job_commit(action: Action, origin: Option<&Origin>) -> Option<&str> {
    if action == Action::ReleaseDeploy { origin?.deployed_commit() } else { None }
}

/// Stores the commits of a request that was just inserted.
pub(super) async fn store_new(
    tx: &Tx,
    release: &LoadedRequest,
    base: RequestId,
    history: &CommitHistory,
    now: Timestamp,
) -> Result<(), Error> {
    let Some(range) = load_range(tx, release, base, now).await? else { return Ok(()) };
    store::save(tx, release.request.id, Some(&range.with_history(history.clone()))).await
}

/// Cuts the list at a new base, or drops it. The organization must be locked.
pub(super) async fn move_to_base(
    tx: &Tx,
    release: &LoadedRequest,
    base: Option<RequestId>,
    now: Timestamp,
) -> Result<(), Error> {
    if job_commit(release.request.action, release.hints.origin()?.as_ref()).is_none() {
        return Ok(());
    }
    let id = release.request.id;
    let range = match base {
        Some(base) => load_range(tx, release, base, now).await?,
        None => None,
    };
    let range = match (range, store::find(tx, id).await?) {
        (Some(range), Some(earlier)) => Some(range.with_items_of(earlier)),
        (range, _) => range,
    };
    store::save(tx, id, range.as_ref()).await
}

async fn load_range(
    tx: &Tx,
    release: &LoadedRequest,
    base: RequestId,
    now: Timestamp,
) -> Result<Option<CommitRange>, Error> {
    let base = requests::read_loaded(tx, Reader::system(release.organization), base, now).await?;
    let Some((origin, base_origin)) = release.hints.origin()?.zip(base.hints.origin()?) else { return Ok(None) };
    let base = CommitBase::new(base.request.id, base.request.number, base.request.state_since(now), &base_origin);
    Ok(base.and_then(|base| CommitRange::new(release.counts_as(), &origin, base, &base_origin)))
}

/// Returns a deployment's commits, if the recipient can read their base, too.
pub(super) async fn load_visible(
    tx: &Tx,
    organization: OrganizationId,
    recipient: Recipient,
    request: &Request,
    facts: &Facts,
    now: Timestamp,
) -> Result<Option<CommitRange>, Error> {
    let Some(range) = store::find_current(tx, request.id).await? else { return Ok(None) };
    if facts.roster.has_restrictions() {
        let base = requests::read(tx, Reader::system(organization), range.base.id, now).await?;
        if !recipient.can_read(&base, request, &facts.roster) {
            return Ok(None);
        }
    }
    Ok(Some(range))
}
