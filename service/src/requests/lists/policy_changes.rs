//! Finds out what the requests for policy changes in a list change, and whether that weakens protection.

use crate::Error;
use crate::blocking::blocking;
use crate::store::audit::log;
use crate::store::{Tx, policies};
use governance::authoring::policy_file::Planned;
use governance::event::EventKind;
use governance::ids::{OrganizationId, RequestId};
use governance::wire::events::EventView;
use governance::wire::requests::PolicyChangeSummary;
use governance::{Action, Facts, Request, StateName, Timestamp};
use std::collections::BTreeMap;

/// Makes no query unless one of the requests changes policies.
pub(super) async fn summarize(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[Request],
    facts: &Facts,
    now: Timestamp,
) -> Result<BTreeMap<RequestId, PolicyChangeSummary>, Error> {
    let changing = requests.iter().filter(|request| request.action == Action::EnvironmentPolicyUpdate);
    let states = BTreeMap::from_iter(changing.map(|request| (request.id, request.state_at(now))));

    let ended = Vec::from_iter(states.keys().copied().filter(|id| !states[id].is_open()));
    let mut found = summarize_recorded(tx, organization, &ended, facts).await?;
    // A change that never ran has weakened nothing.
    for (_, summary) in found.iter_mut().filter(|(id, _)| states[*id] != StateName::Succeeded) {
        summary.effect = None;
    }

    let others = Vec::from_iter(states.keys().copied().filter(|id| !found.contains_key(id)));
    if others.is_empty() {
        return Ok(found);
    }
    let proposed = policies::proposed_changes(tx, others).await?;
    let facts = facts.clone();
    let plan = move || {
        for (id, set) in proposed {
            let changes =
                if states[&id].is_open() { set.planned(&facts, now) } else { set.headlines_only(&facts, now) };
            found.extend(PolicyChangeSummary::new(&changes).map(|summary| (id, summary)));
        }
        found
    };
    blocking(plan).await
}

async fn summarize_recorded(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[RequestId],
    facts: &Facts,
) -> Result<BTreeMap<RequestId, PolicyChangeSummary>, Error> {
    let mut kinds = EventKind::ALL.to_vec();
    kinds.retain(|kind| *kind == EventKind::RequestOpened || !kind.key().starts_with("request."));
    let mut by_request = BTreeMap::<RequestId, Vec<EventView>>::new();
    for event in log::for_requests(tx, organization, requests, &kinds, &facts.roster).await? {
        if let Some(request) = &event.request {
            by_request.entry(request.id).or_default().push(event);
        }
    }
    let summarize = |(id, events): (_, Vec<_>)| Some((id, PolicyChangeSummary::new(&recorded_changes(&events))?));
    Ok(by_request.into_iter().filter_map(summarize).collect())
}

/// Returns the policy changes that a request has made, or else those that it asked for.
pub(in crate::requests) fn recorded_changes(events: &[EventView]) -> Vec<Planned> {
    let made = Vec::from_iter(events.iter().filter_map(EventView::policy_change));
    if made.is_empty() { events.iter().flat_map(EventView::proposed_changes).collect() } else { made }
}
