//! Lets a request run that a restore holds.

use crate::requests::{commit_with_view, record_outcome, retry_execution};
use crate::store::database::restores;
use crate::store::organization::facts;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::StateName;
use governance::ids::RequestId;
use governance::wire::requests::RequestView;

/// Confirms that a held request hasn't run and is still wanted. Needs `requests.manage`, in person. All other checks
/// stay, and its executor gets it once they pass.
///
/// Fails with [`Error::Conflict`] if no restore holds the request.
#[operation]
pub async fn confirm(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_in_person(t!(restore.confirm_action))?;
    let (tx, now) = (system.store.write_as(caller).await?, system.now());
    let RequestWithFacts { loaded, facts } = RequestWithFacts::load(&tx, caller.reader(), id, now).await?;
    let request = &loaded.request;
    let outcome = request.clone().confirm_after_restore(caller.member, &facts, now)?;
    let is_held = request.is_held_by_restore(&facts) && request.state_at(now) == StateName::Approved;
    let Some(mut restore) = facts.resources.restore().filter(|_| is_held).cloned() else {
        return Err(Error::Conflict(t!(restore.not_held, number = request.number)));
    };
    restore.confirmed.insert(request.number);
    restores::save(&tx, caller.organization, &restore).await?;
    retry_execution(&tx, &loaded, now).await?;
    let confirmed = RequestWithFacts { loaded, facts: facts::load(&tx, caller.organization).await? };
    let done = record_outcome(&tx, system, confirmed, &outcome).await?;
    commit_with_view(tx, system, caller, done).await
}
