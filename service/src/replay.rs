//! Replays a policy against recent requests to show how it would have treated them. Writes nothing.
//!
//! The replay uses the current members and resources. See [`governance::authoring::replay`].

use crate::bindings::resolve_place;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::policies::{self, replay};
use crate::{Caller, Error, OrInternal, System};
use chrono::TimeDelta;
use governance::authoring::replay::{Replay, ReplayTally};
use governance::ids::{MemberId, TemplateId};
use governance::policy::{Binding, Mode, Policy, Template};
use governance::wire::Ref;
use governance::wire::policies::PlaceBody;
use governance::wire::replays::{
    DEFAULT_REPLAY_DAYS, DraftReplayBody, MAX_REPLAY_DAYS, MAX_REPLAY_PLACES, ReplayBody, ReplayGroup, ReplayView,
    ReplayedRequest, WaitingView,
};
use governance::{Facts, FieldErrors, Permission, Place, Scope};
use std::collections::BTreeSet;
use tokio::sync::mpsc;
use uuid::Uuid;

/// Replays a policy's current version, an earlier version or a draft, at the policy's bindings or at the resources in
/// the body. Needs `policies.manage`.
#[operation]
pub async fn replay_policy(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    body: &ReplayBody,
) -> Result<ReplayView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let stored = policies::find(&tx, caller.organization, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let days = validate_days(body.days)?;
    let (version, template) = match (&body.policy, body.version) {
        (Some(_), Some(_)) => return Err(Error::field("version", t!(policies.version_or_draft))),
        (Some(draft), None) => (None, draft.check_for_save(&facts.roster, facts.resources.actions())?),
        (None, requested) => {
            let requested = requested.unwrap_or(stored.current.version);
            let saved = policies::find_version(&tx, id, requested).await.map_err(|error| match error {
                Error::NotFound(_) => Error::field("version", t!(policies.version_not_found, version = requested)),
                other => other,
            })?;
            (Some(saved.version), saved.template)
        }
    };
    let mut observed = 0;
    let places = match &body.places {
        Some(requested_places) => resolve_places(requested_places, &template, &facts)?,
        None => {
            let (enforced, skipped): (Vec<_>, Vec<_>) = bindings_at_scope(id, template.scope, &facts)?
                .into_iter()
                .partition(|binding| body.observed || binding.mode == Mode::Enforce);
            observed = skipped.len();
            enforced.into_iter().map(|binding| binding.place).collect()
        }
    };
    let policy = Policy { id, version: version.unwrap_or_default(), template };
    let run = ReplayJob { policy, version, stored_id: Some(id), places, observed, days };
    run.execute(&tx, system, caller, facts).await
}

/// Replays an unsaved policy at the resources in the body, or at every resource of its scope. Needs `policies.manage`.
#[operation]
pub async fn replay_draft(system: &System, caller: &Caller, body: &DraftReplayBody) -> Result<ReplayView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let days = validate_days(body.days)?;
    let template = body.policy.check_for_save(&facts.roster, facts.resources.actions())?;
    let places = match &body.places {
        Some(requested_places) => resolve_places(requested_places, &template, &facts)?,
        None => Place::all(template.scope, &facts.resources),
    };
    let policy = Policy { id: TemplateId(Uuid::nil()), version: 0, template };
    let run = ReplayJob { policy, version: None, stored_id: None, places, observed: 0, days };
    run.execute(&tx, system, caller, facts).await
}

fn validate_days(requested: Option<u32>) -> Result<u32, Error> {
    let days = requested.unwrap_or(DEFAULT_REPLAY_DAYS);
    if (1..=MAX_REPLAY_DAYS).contains(&days) {
        Ok(days)
    } else {
        Err(Error::field("days", t!(policies.days_range, most = MAX_REPLAY_DAYS)))
    }
}

/// Returns the policy's bindings at `scope`. Fails if all its bindings have another scope, because there is no record
/// of where a version of this scope applied.
fn bindings_at_scope(policy: TemplateId, scope: Scope, facts: &Facts) -> Result<Vec<&Binding>, Error> {
    let (matching, other_scopes): (Vec<_>, Vec<_>) =
        facts.policies.bindings_of(policy).partition(|binding| binding.place.scope() == scope);
    match other_scopes.first() {
        Some(other) if matching.is_empty() => {
            let level = other.place.scope();
            let message = t!(policies.targets_required, scope, level);
            Err(Error::field("places", message))
        }
        _ => Ok(matching),
    }
}

/// Resolves the requested resources, which must all have the policy's scope.
fn resolve_places(requested: &[PlaceBody], template: &Template, facts: &Facts) -> Result<BTreeSet<Place>, Error> {
    if requested.len() > MAX_REPLAY_PLACES {
        return Err(Error::field("places", t!(errors.at_most, most = MAX_REPLAY_PLACES)));
    }
    let mut errors = FieldErrors::default();
    let mut found = BTreeSet::new();
    for (index, body) in requested.iter().enumerate() {
        match resolve_place(body, &facts.resources) {
            Ok(place) if place.scope() == template.scope => {
                found.insert(place);
            }
            Ok(_) => errors.add(format!("places[{index}]"), t!(policies.target_of_other_scope, scope = template.scope)),
            Err(Error::Invalid(field_errors)) => {
                for error in field_errors.0 {
                    let part = if error.field == "policy" { String::new() } else { format!(".{}", error.field) };
                    errors.add(format!("places[{index}]{part}"), error.message);
                }
            }
            Err(other) => return Err(other),
        }
    }
    Ok(errors.or(found)?)
}

/// The parameters of one replay.
struct ReplayJob {
    policy: Policy,
    /// The version number, or `None` for a draft.
    version: Option<u32>,
    /// The ID by which past requests refer to the policy, or `None` if it was never saved.
    stored_id: Option<TemplateId>,
    places: BTreeSet<Place>,
    /// The number of observe-mode bindings that are left out of the replay.
    observed: usize,
    days: u32,
}

impl ReplayJob {
    async fn execute(self, tx: &Tx, system: &System, caller: &Caller, facts: Facts) -> Result<ReplayView, Error> {
        let until = system.now();
        let since = until - TimeDelta::days(self.days.into());
        let period = replay::ReplayPeriod::find(tx, caller.organization, since).await?;
        let mut reader = replay::ReplayReader::new(period, self.stored_id);
        let (send, mut batches) = mpsc::channel::<Vec<replay::ReplayRow>>(1);
        // Evaluate one batch on a blocking thread while the next one is loaded.
        let evaluation = tokio::task::spawn_blocking(move || {
            let places: Vec<Place> = self.places.iter().copied().collect();
            let tally = {
                let mut replay = Replay::new(&self.policy, &places, &facts);
                while let Some(batch) = batches.blocking_recv() {
                    for row in &batch {
                        if row.is_bypassed {
                            replay.add_bypassed(&row.request, row.assessment);
                        } else {
                            replay.add_request(&row.request, row.assessment);
                        }
                    }
                }
                replay.tally
            };
            (self, facts, tally)
        });
        loop {
            let batch = reader.next_batch(tx).await?;
            if batch.is_empty() || send.send(batch).await.is_err() {
                break;
            }
        }
        drop(send);
        let (run, facts, tally) = evaluation.await.or_internal()?;
        let pace = replay::decision_pace(tx, period).await?;
        Ok(ReplayView {
            days: run.days,
            since,
            until,
            name: run.policy.template.name.clone(),
            version: run.version,
            places: run.places.iter().map(|place| place.name(&facts.resources)).collect(),
            observed: run.observed,
            requests: tally.seen,
            gone: tally.gone,
            gated_then: tally.gated_then,
            gated_now: tally.gated_now,
            in_doubt: tally.in_doubt,
            bypassed: tally.bypassed,
            waiting: pace.map(|pace| WaitingView::estimate(&pace, &tally)),
            differences: build_difference_groups(tx, &tally, &facts).await?,
        })
    }
}

async fn build_difference_groups(tx: &Tx, tally: &ReplayTally, facts: &Facts) -> Result<Vec<ReplayGroup>, Error> {
    let ids = tally.groups.values().flat_map(|group| &group.listed).map(|listed| listed.id);
    let details = replay::load_summaries(tx, ids).await?;
    let member_ref = |id: &MemberId| Ref::new(id.0, facts.roster.member_name(*id));
    let group = |(difference, group): (
        &governance::authoring::replay::Difference,
        &governance::authoring::replay::DifferenceGroup,
    )| ReplayGroup {
        difference: *difference,
        description: group.describe(*difference),
        extra_approvals: group.extra_approvals,
        count: group.count,
        requests: (group.listed.iter())
            .filter_map(|listed| {
                let details = details.get(&listed.id)?;
                Some(ReplayedRequest {
                    id: listed.id,
                    number: details.number,
                    action: details.action,
                    verb: details.verb.clone(),
                    target: details.target_name.clone(),
                    requester: member_ref(&details.requester),
                    created_at: details.opened_at,
                    gained: listed.gained.iter().map(member_ref).collect(),
                    lost: listed.lost.iter().map(member_ref).collect(),
                    quorum: listed.quorum,
                })
            })
            .collect(),
    };
    Ok(tally.groups.iter().map(group).collect())
}
