//! Records what ran while Countersign was unavailable, as a break-glass session that has already ended.

use super::request::{self, ActionResult, add_further_errors, read_grant, read_reason};
use super::{reject_api_token, session_view};
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::organization::facts;
use crate::store::requests::outages;
use crate::store::{Tx, break_glass};
use crate::{Caller, Error, Idempotency, System};
use chrono::TimeDelta;
use governance::break_glass::{Grant, NewSession, Session};
use governance::ids::{OrganizationId, RequestId};
use governance::request::Request;
use governance::wire::break_glass::{RecordBody, SessionPayload, SessionPurpose, SessionView, StatedPeriod};
use governance::{Facts, FieldErrors, Permission, PolicySet};

/// Stores the session, with the alerts of a start and an end. Someone else must review it. The open requests that
/// could undo the change become outdated. Needs `break_glass.initiate`.
#[operation]
pub async fn record_later(
    system: &System,
    caller: &Caller,
    body: &RecordBody,
    key: Option<&Idempotency>,
) -> Result<SessionView, Error> {
    reject_api_token(caller)?;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::BreakGlassInitiate).await?;
        let facts = facts::load_for_change(&tx, caller.organization).await?;
        let (payload, reason) = validate(system, body, &facts)?;
        let request = match find_created(&tx, caller, key).await? {
            Some(earlier) => RequestId(earlier),
            None => {
                // The session allows nothing, and a rejection would only keep the changes off the record.
                let unprotected = Facts { policies: PolicySet::default().into(), ..facts.clone() };
                let id = request::open(&tx, system, caller, payload, reason, unprotected).await?.loaded.request.id;
                record_created(&tx, caller, key, id.0, system.now()).await?;
                id
            }
        };
        let stored = break_glass::find_by_request(&tx, caller.organization, request).await?;
        let stored = stored.ok_or_else(|| Error::internal("a request recorded no break-glass session"))?;
        let view = session_view(&tx, system, caller, stored, &facts).await?;
        tx.commit().await?;
        Ok(view)
    })
    .await
}

fn validate(system: &System, body: &RecordBody, facts: &Facts) -> Result<(SessionPayload, String), Error> {
    let (limits, mut errors) = (&facts.settings.break_glass, FieldErrors::default());
    let reason = read_reason(&mut errors, &body.reason);
    let grant = read_grant(&mut errors, &body.actions, &body.scope, facts);
    // An outage can be of any length.
    add_further_errors(&mut errors, NewSession { grant: grant.clone(), length: limits.shortest }.check(limits));
    let stated = StatedPeriod::check(&body.from, &body.until, facts.settings.timezone, system.now());
    add_further_errors(&mut errors, stated.clone().map(drop));
    let stated = errors.or(()).and(stated)?;
    let session = NewSession { grant, length: TimeDelta::zero() };
    let payload = SessionPayload::from_new_session(&session, Vec::new(), &facts.resources);
    Ok((SessionPayload { purpose: Some(SessionPurpose::RecordedLater { stated }), ..payload }, reason))
}

pub(super) async fn apply(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    stated: StatedPeriod,
    grant: Grant,
    request: &Request,
    facts: &Facts,
) -> Result<ActionResult, Error> {
    let (holder, origin) = (request.requester, (request.id, request.number));
    let step = Session::record_later(system.new_id(), grant, holder, origin, &request.reason, facts, system.now());
    break_glass::insert_recorded(tx, organization, &step, stated, &facts.resources).await?;
    outages::outdate_covered(tx, organization, request, &step.session.grant, facts, system.now()).await?;
    Ok(Ok(t!(break_glass.result_recorded).to_owned()))
}
