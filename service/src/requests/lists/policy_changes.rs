//! Finds out what the requests for policy changes in a list change, and whether that weakens protection.

use crate::Error;
use crate::blocking::blocking;
use crate::store::audit::log;
use crate::store::{Tx, policies};
use governance::evaluation::SearchBudget;
use governance::event::EventKind;
use governance::ids::{OrganizationId, RequestId};
use governance::policy_file::Planned;
use governance::wire::requests::PolicyChangeSummary;
use governance::{Action, Facts, Request, StateName, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

/// Makes no query unless one of the requests changes policies.
pub(super) async fn summarize(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[Request],
    facts: &Facts,
    now: Timestamp,
) -> Result<BTreeMap<RequestId, PolicyChangeSummary>, Error> {
    let changing = requests.iter().filter(|request| request.action == Action::EnvironmentPolicyUpdate);
    let (applied, others): (Vec<_>, Vec<_>) =
        changing.partition(|request| request.state_at(now) == StateName::Succeeded);
    let applied = Vec::from_iter(applied.iter().map(|request| request.id));
    let mut found = summarize_applied(tx, organization, &applied, facts).await?;
    if others.is_empty() {
        return Ok(found);
    }
    let open = others.iter().filter(|request| request.state_at(now).is_open());
    let open = BTreeSet::from_iter(open.map(|request| request.id));
    let proposed = policies::proposed_changes(tx, others.iter().map(|request| request.id)).await?;
    let facts = facts.clone();
    let plan = move || {
        for (id, set, payload) in proposed {
            let facts = set.facts_for_payload(&payload, &facts);
            let summary = if open.contains(&id) {
                PolicyChangeSummary::new(&set.planned(&facts, now))
            } else {
                PolicyChangeSummary::names_only(&set.planned_within(&facts, now, SearchBudget::new(0)))
            };
            found.extend(summary.map(|summary| (id, summary)));
        }
        found
    };
    blocking(plan).await
}

/// Reads the effects that the audit log recorded when the changes were made.
async fn summarize_applied(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[RequestId],
    facts: &Facts,
) -> Result<BTreeMap<RequestId, PolicyChangeSummary>, Error> {
    let mut kinds = EventKind::ALL.to_vec();
    kinds.retain(|kind| !kind.key().starts_with("request."));
    let mut changes = BTreeMap::<RequestId, Vec<Planned>>::new();
    for event in log::for_requests(tx, organization, requests, &kinds, &facts.roster).await? {
        if let Some(request) = &event.request {
            changes.entry(request.id).or_default().extend(event.policy_change());
        }
    }
    Ok(changes.into_iter().filter_map(|(id, all)| Some((id, PolicyChangeSummary::new(&all)?))).collect())
}
