//! Simulates a request to show what would happen. Nothing is written.

use crate::blocking::{blocking, blocking_if_many_members};
use crate::requests::opening::summarize::summarize;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::requests::{self, artifacts};
use crate::{Caller, Error, System};
use governance::authoring::simulation::dry_run;
use governance::break_glass::Sessions;
use governance::ids::RequestId;
use governance::payloads::danger::Assessment;
use governance::request::ReadLimit;
use governance::wire::directory::TokenScope;
use governance::wire::simulations::{Scenario, SimulationBody, SimulationView};
use governance::{Facts, Permission};

/// Up to this many reviews, a simulation is faster than waking another thread.
const MAX_INLINE_REVIEWS: usize = 4;

/// Simulates a request and its reviews. Requires `requests.open` or `policies.manage`. With `assumed`, the payload has
/// those dangers, and isn't read.
#[operation]
pub async fn simulate(
    system: &System,
    caller: &Caller,
    body: SimulationBody,
    assumed: Option<Assessment>,
) -> Result<SimulationView, Error> {
    let payload = body.payload.as_ref().filter(|_| assumed.is_none());
    let (reading, _) =
        summarize(system, payload, async { authorize(&system.store.read().await?, caller).await }).await?;
    let read = reading.map(|reading| reading.summary.assessment().ruling_out(reading.ruled_out));
    let assessment = assumed.or(read).unwrap_or(Assessment::NO_PAYLOAD);
    // One snapshot answers both, so no transaction is needed.
    let tx = system.store.read_autocommit().await?;
    authorize(&tx, caller).await?;
    // Ignore break-glass sessions: the current ones don't apply to a simulated time.
    let mut facts = Facts { sessions: Sessions::default(), ..facts::load(&tx, caller.organization).await? };
    if let Ok(action) = facts.resources.actions().find(&body.action) {
        facts = facts::add_deleted_for(&tx, caller.organization, action, facts).await?;
    }
    drop(tx);
    let (member, now, roster) = (caller.member, system.now(), facts.roster.clone());
    let is_light = body.payload.is_none() && body.reviews.len() <= MAX_INLINE_REVIEWS;
    let play = move || -> Result<_, Error> {
        let mut scenario = body.check(&facts, member, now)?;
        scenario.input.assessment = Some(assessment);
        let Scenario { input, reviews, at } = &scenario;
        Ok((dry_run(input, reviews, &facts, *at), scenario, facts))
    };
    let (mut played, scenario, facts) =
        if is_light { blocking_if_many_members(&roster, play).await?? } else { blocking(play).await?? };
    if let Some(request) = played.opened.as_mut().ok().filter(|request| request.promotion_rules().next().is_some()) {
        let limit = ReadLimit::for_member(member, &facts.roster);
        if limit.is_some_and(|limit| limit.hides(&request.access_scope())) {
            return Err(Error::field("target", t!(requests.runs_are_private)));
        }
        request.history = artifacts::load_history(&system.store.read().await?, caller.organization, request).await?;
    }
    // Finding the smallest set of approvers that completes the request can be slow.
    blocking_if_many_members(&roster, move || SimulationView::from_dry_run(played, &scenario, &facts)).await
}

/// Builds the input of a simulation from an existing request. Requires the same permissions as a simulation.
#[operation]
pub async fn scenario_from_request(system: &System, caller: &Caller, id: RequestId) -> Result<SimulationBody, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let request = requests::read(&tx, caller.reader(), id, system.now()).await?;
    Ok(SimulationBody::from_request(&request, &facts::load(&tx, caller.organization).await?))
}

async fn authorize(tx: &Tx, caller: &Caller) -> Result<(), Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let held = tx.permissions(caller).await?;
    let accepted = [Permission::RequestsOpen, Permission::PoliciesManage];
    if accepted.iter().any(|permission| held.contains(permission)) {
        Ok(())
    } else {
        Err(Error::Forbidden(Permission::RequestsOpen))
    }
}
