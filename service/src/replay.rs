//! Replays a policy against recent requests to show how it would have treated them. Writes nothing.
//!
//! The replay uses the current members and resources. See [`governance::replay`].

use crate::bindings::place;
use crate::store::{Tx, facts, policies, replay};
use crate::{Caller, Error, OrInternal, System};
use chrono::TimeDelta;
use governance::ids::{MemberId, TemplateId};
use governance::policy::{Binding, Mode, Policy, Template};
use governance::replay::{Past, Replay, Tally};
use governance::wire::Ref;
use governance::wire::policies::PlaceBody;
use governance::wire::replays::{
    DAYS, DAYS_MOST, DraftReplayBody, PLACES_MOST, ReplayBody, ReplayGroup, ReplayView, ReplayedRequest, WaitingView,
};
use governance::{Facts, FieldErrors, Permission, Place, Scope};
use std::collections::BTreeSet;
use tokio::sync::mpsc;
use uuid::Uuid;

/// Replays a policy's current version, an earlier version or a draft, at the policy's bindings or at the resources in
/// the body. Needs `policies.manage`.
#[tracing::instrument(skip_all)]
pub async fn of_policy(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    body: &ReplayBody,
) -> Result<ReplayView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let stored = policies::find(&tx, caller.organization, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let days = days(body.days)?;
    let (version, template) = match (&body.policy, body.version) {
        (Some(_), Some(_)) => return Err(Error::field("version", t!(policies.version_or_draft))),
        (Some(draft), None) => (None, draft.check_for_save(&facts.roster, facts.directory.actions())?),
        (None, wanted) => {
            let wanted = wanted.unwrap_or(stored.current.version);
            let saved = policies::version(&tx, id, wanted).await.map_err(|error| match error {
                Error::NotFound(_) => Error::field("version", t!(policies.version_not_found, version = wanted)),
                other => other,
            })?;
            (Some(saved.version), saved.template)
        }
    };
    let mut observed = 0;
    let places = match &body.places {
        Some(given) => places(given, &template, &facts)?,
        None => {
            let (enforced, left): (Vec<_>, Vec<_>) = bound(id, template.scope, &facts)?
                .into_iter()
                .partition(|binding| body.observed || binding.mode == Mode::Enforce);
            observed = left.len();
            enforced.into_iter().map(|binding| binding.place).collect()
        }
    };
    let policy = Policy { id, version: version.unwrap_or_default(), template };
    let run = Run { policy, version, known_as: Some(id), places, observed, days };
    run.over(&tx, system, caller, facts).await
}

/// Replays an unsaved policy at the resources in the body, or at every resource of its scope. Needs `policies.manage`.
#[tracing::instrument(skip_all)]
pub async fn of_draft(system: &System, caller: &Caller, body: &DraftReplayBody) -> Result<ReplayView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let days = days(body.days)?;
    let template = body.policy.check_for_save(&facts.roster, facts.directory.actions())?;
    let places = match &body.places {
        Some(given) => places(given, &template, &facts)?,
        None => Place::all(template.scope, &facts.directory),
    };
    let policy = Policy { id: TemplateId(Uuid::nil()), version: 0, template };
    let run = Run { policy, version: None, known_as: None, places, observed: 0, days };
    run.over(&tx, system, caller, facts).await
}

fn days(wanted: Option<u32>) -> Result<u32, Error> {
    let days = wanted.unwrap_or(DAYS);
    if (1..=DAYS_MOST).contains(&days) {
        Ok(days)
    } else {
        Err(Error::field("days", t!(policies.days_range, most = DAYS_MOST)))
    }
}

/// Returns the policy's bindings at `scope`. Fails if all its bindings have another scope, because there is no record
/// of where a version of this scope applied.
fn bound(policy: TemplateId, scope: Scope, facts: &Facts) -> Result<Vec<&Binding>, Error> {
    let (here, elsewhere): (Vec<_>, Vec<_>) =
        facts.policies.bindings_of(policy).partition(|binding| binding.place.scope() == scope);
    match elsewhere.first() {
        Some(other) if here.is_empty() => {
            let level = other.place.scope();
            let says = t!(policies.targets_required, scope, level);
            Err(Error::field("places", says))
        }
        _ => Ok(here),
    }
}

/// Resolves the requested resources, which must all have the policy's scope.
fn places(given: &[PlaceBody], template: &Template, facts: &Facts) -> Result<BTreeSet<Place>, Error> {
    if given.len() > PLACES_MOST {
        return Err(Error::field("places", t!(errors.at_most, most = PLACES_MOST)));
    }
    let mut errors = FieldErrors::default();
    let mut found = BTreeSet::new();
    for (at, body) in given.iter().enumerate() {
        match place(body, &facts.directory) {
            Ok(place) if place.scope() == template.scope => {
                found.insert(place);
            }
            Ok(_) => errors.add(format!("places[{at}]"), t!(policies.target_of_other_scope, scope = template.scope)),
            Err(Error::Invalid(wrong)) => {
                for error in wrong.0 {
                    let part = if error.field == "policy" { String::new() } else { format!(".{}", error.field) };
                    errors.add(format!("places[{at}]{part}"), error.message);
                }
            }
            Err(other) => return Err(other),
        }
    }
    Ok(errors.or(found)?)
}

/// The parameters of one replay.
struct Run {
    policy: Policy,
    /// The version number, or `None` for a draft.
    version: Option<u32>,
    /// The ID by which past requests refer to the policy, or `None` if it was never saved.
    known_as: Option<TemplateId>,
    places: BTreeSet<Place>,
    /// The number of observe-mode bindings that are left out of the replay.
    observed: usize,
    days: u32,
}

impl Run {
    async fn over(self, tx: &Tx, system: &System, caller: &Caller, facts: Facts) -> Result<ReplayView, Error> {
        let until = system.now();
        let since = until - TimeDelta::days(self.days.into());
        let period = replay::Period::find(tx, caller.organization, since).await?;
        let mut reader = replay::Reader::new(period, self.known_as);
        let (send, mut batches) = mpsc::channel::<Vec<Past>>(1);
        // Evaluate one batch on a blocking thread while the next one is loaded.
        let looking = tokio::task::spawn_blocking(move || {
            let places: Vec<Place> = self.places.iter().copied().collect();
            let tally = {
                let mut replay = Replay::new(&self.policy, &places, &facts);
                while let Some(batch) = batches.blocking_recv() {
                    for past in &batch {
                        replay.see(past);
                    }
                }
                replay.tally
            };
            (self, facts, tally)
        });
        loop {
            let batch = reader.next(tx).await?;
            if batch.is_empty() || send.send(batch).await.is_err() {
                break;
            }
        }
        drop(send);
        let (run, facts, tally) = looking.await.or_internal()?;
        let pace = replay::pace(tx, period).await?;
        Ok(ReplayView {
            days: run.days,
            since,
            until,
            name: run.policy.template.name.clone(),
            version: run.version,
            places: run.places.iter().map(|place| place.name(&facts.directory)).collect(),
            observed: run.observed,
            requests: tally.seen,
            gone: tally.gone,
            gated_then: tally.gated_then,
            gated_now: tally.gated_now,
            waiting: pace.map(|pace| WaitingView::of(&pace, &tally)),
            differences: groups(tx, &tally, &facts).await?,
        })
    }
}

async fn groups(tx: &Tx, tally: &Tally, facts: &Facts) -> Result<Vec<ReplayGroup>, Error> {
    let ids = tally.groups.values().flat_map(|group| &group.listed).map(|listed| listed.id);
    let told = replay::told(tx, ids).await?;
    let named = |id: &MemberId| Ref::new(id.0, facts.roster.member_name(*id));
    let group = |(difference, group): (&governance::replay::Difference, &governance::replay::Group)| ReplayGroup {
        difference: *difference,
        says: difference.says().to_owned(),
        count: group.count,
        requests: (group.listed.iter())
            .filter_map(|listed| {
                let told = told.get(&listed.id)?;
                Some(ReplayedRequest {
                    id: listed.id,
                    number: told.number,
                    action: told.action,
                    verb: told.verb.clone(),
                    target: told.target_name.clone(),
                    requester: named(&told.requester),
                    created_at: told.opened_at,
                    gained: listed.gained.iter().map(named).collect(),
                    lost: listed.lost.iter().map(named).collect(),
                    quorum: listed.quorum,
                })
            })
            .collect(),
    };
    Ok(tally.groups.iter().map(group).collect())
}
