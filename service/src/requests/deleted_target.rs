//! Cancels the requests that a deleted project, environment or cluster takes with it.

use crate::Error;
use crate::store::organization::facts;
use crate::store::{Reader, Tx, requests};
use governance::event::Actor;
use governance::ids::OrganizationId;
use governance::{Action, Place, Timestamp};

/// Call this before the deletion, so that events and messages can still name the resource. The organization must be
/// locked.
#[boxed]
pub(crate) async fn cancel_requests(
    tx: &Tx,
    organization: OrganizationId,
    deleted: Place,
    by: Actor,
    now: Timestamp,
) -> Result<(), Error> {
    let facts = facts::load(tx, organization).await?;
    for id in requests::open_for_resource(tx, organization, deleted).await? {
        let loaded = requests::load_for_update(tx, Reader::system(organization), id, now).await?;
        let changes_policies = loaded.request.action == Action::EnvironmentPolicyUpdate;
        let payload = if changes_policies { requests::payload(tx, id).await? } else { None };
        if let Some(outcome) = loaded.request.clone().cancel_with_resource(deleted, payload.as_ref(), &facts, by, now) {
            requests::record(tx, &loaded, &outcome, &facts).await?;
        }
    }
    Ok(())
}
