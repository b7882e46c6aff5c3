//! Triggers the side effects of events. They are written in the event's transaction, so nothing is lost, and nothing is
//! sent for a change that is rolled back.
//!
//! | cause | reaction | sent by |
//! |---|---|---|
//! | any event | security alerts, with their mails | [`outbox::Mails`](crate::outbox::Mails) |
//! | any event | deliveries to webhooks | [`outbox::Webhooks`](crate::outbox::Webhooks) |
//! | any event | updates of open pages and waiting pipelines | the commit |
//! | a change of people, resources or policies | policies become guards, and impossible changes are cancelled | the commit |
//! | a freeze, a schedule or a run | approved requests check whether they wait | [`upkeep`](crate::requests::upkeep) |
//! | an event of a request | notifications, with their mails | [`outbox::Mails`](crate::outbox::Mails) |
//! | an alert, a notification, an event of a request | direct messages in Slack, and their updates | [`outbox::SlackMessages`](crate::outbox::SlackMessages) |
//! | a release succeeds | the target's open releases get a new base, and older ones are overtaken | [`upkeep`](crate::requests::upkeep) |
//! | an event of a request | its execution starts, ends or is withdrawn | [`outbox::Executions`](crate::outbox::Executions) |
//! | a job's request becomes ready | the job is re-run if it has ended | [`outbox::Reruns`](crate::outbox::Reruns) |

use super::alerts::AppendedEvent;
use super::notifications::{self, OutcomeActors};
use super::{alerts, deliveries, executions, request_jobs, slack};
use crate::Error;
use crate::store::Tx;
use crate::store::requests::{LoadedRequest, overtaking, waits};
use governance::Facts;
use governance::event::Event;
use governance::ids::{EventId, OrganizationId};
use governance::reporting::evidence::Evidence;
use governance::request::{Outcome, State, StateName};

/// Reacts to events that were just appended to the audit log, from `first_sequence` on.
pub(in crate::store) async fn on_events(
    tx: &Tx,
    organization: OrganizationId,
    events: &[Event],
    evidence: &[Evidence],
    ids: &[EventId],
    first_sequence: i64,
) -> Result<(), Error> {
    let appended = events.iter().zip(evidence).zip(ids.iter().copied()).zip(first_sequence..);
    let numbered = appended.map(|(((event, evidence), id), sequence)| AppendedEvent { event, evidence, id, sequence });
    alerts::raise(tx, organization, numbered).await?;
    let newest = events.iter().map(|event| event.at).max().unwrap_or_default();
    deliveries::enqueue(tx, organization, events, ids, newest).await?;
    waits::wake_affected(tx, organization, events, newest).await?;
    tx.mark_changed(organization);

    let mut both = events.iter().zip(evidence);
    if let Some((event, _)) = both.rfind(|(event, evidence)| evidence.reconfigures(event.detail.kind())) {
        tx.mark_reconfigured(organization, event.actor, event.at);
    }
    Ok(())
}

/// Notifies members of a request's outcome and updates its execution, after [`on_events`]. `before` is `None` for a new
/// request. Returns `true` if the request has an execution, or had one that was withdrawn.
pub(in crate::store) async fn on_request_outcome(
    tx: &Tx,
    organization: OrganizationId,
    before: Option<&LoadedRequest>,
    outcome: &Outcome,
    event_ids: &[EventId],
    acting: &OutcomeActors,
    facts: &Facts,
) -> Result<bool, Error> {
    if outcome.request.verified_run.is_record() {
        return Ok(false);
    }
    let previous = before.map(|loaded| &loaded.request);
    if let (Some(_), Some(event)) = (previous, outcome.events().last()) {
        slack::queue::updates_after_change(tx, organization, &outcome.request, event.at).await?;
    }
    if let (Some(before), State::Succeeded { at, .. }) = (before, &outcome.request.state)
        && before.request.state.name() == StateName::Executing
        && (outcome.request.is_release() || outcome.request.overtaken_key().is_some())
    {
        overtaking::after_success(tx, before, &outcome.request, *at).await?;
    }
    if let Some(before) = before {
        request_jobs::sync_with_request(tx, before, outcome).await?;
    }
    notifications::notify(tx, organization, previous, outcome, event_ids, acting, facts).await?;
    executions::sync_with_request(tx, organization, before, outcome, facts).await
}
