//! Searches events for a text. An event's sentence and its actor's name aren't stored, so SQL can't do that.

use super::search::{self, MAX_SCANNED_EVENTS};
use super::{Cursor, EventCriteria, EventViewPage, build_views};
use crate::Error;
use crate::store::Tx;
use crate::store::organization::facts;
use governance::ids::OrganizationId;
use governance::organization::people::Roster;
use governance::reporting::evidence;
use governance::support::names::search_key;
use governance::wire::events::EventView;
use serde_json::Value;

const MAX_BATCH_SIZE: u64 = 1_000;

/// Scans up to [`MAX_SCANNED_EVENTS`] events that match the other criteria, and then ends the page even if it isn't full.
pub(super) async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    mut after: Option<Cursor>,
    limit: u64,
    roster: &Roster,
) -> Result<EventViewPage, Error> {
    let (mut events, mut scanned) = (Vec::new(), 0);
    loop {
        // Batches start small, because a common text fills the page at once.
        let size = (scanned + limit + 1).min(MAX_BATCH_SIZE).min(MAX_SCANNED_EVENTS - scanned);
        let batch = search::find(tx, organization, criteria, after, size).await?;
        events.extend(filter(tx, organization, criteria, build_views(tx, batch.rows, roster).await?).await?);
        (after, scanned) = (batch.next, scanned + size);
        if events.len() as u64 > limit {
            events.truncate(limit as usize);
            let next = events.last().map(|last| Cursor::for_event(criteria, last.at, last.sequence));
            return Ok(EventViewPage { events, next });
        }
        if after.is_none() || scanned == MAX_SCANNED_EVENTS {
            return Ok(EventViewPage { events, next: after });
        }
    }
}

/// Keeps the events that contain the criteria's text, as the audit page shows them or as they're stored.
pub(super) async fn filter(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    mut events: Vec<EventView>,
) -> Result<Vec<EventView>, Error> {
    let Some(text) = criteria.text.as_deref().map(search_key) else { return Ok(events) };
    let resources = facts::resources(tx, organization).await?;
    let contains = |words: &str| search_key(words).contains(&text);
    events.retain(|event| {
        let parts = [Some(event.subject.as_str()), event.token.as_deref(), event.kind.map(|kind| kind.key())];
        parts.into_iter().flatten().any(contains)
            || event.kind.is_some_and(|kind| contains(&kind.key().replace('_', " ")))
            || contains(&format!("{} {}", event.headline(), event.readable_subject(resources.actions())))
            || event.policy_change().is_some_and(|change| contains(&change.line()))
            || detail_contains(&event.detail, &contains)
    });
    Ok(events)
}

/// Of the evidence, searches only the values, because words such as "team" and "cluster" are keys in most events.
fn detail_contains(detail: &Value, contains: &impl Fn(&str) -> bool) -> bool {
    let mut fields = detail.as_object().into_iter().flatten();
    fields.any(|(name, value)| {
        if name == evidence::FIELD {
            let mut members = value.as_object().into_iter().flatten();
            members.any(|(name, value)| !evidence::SETTINGS_FIELDS.contains(&&**name) && has_text(value, contains))
        } else {
            contains(&format!("\"{name}\":{value}")) || has_text(value, contains)
        }
    })
}

fn has_text(value: &Value, contains: &impl Fn(&str) -> bool) -> bool {
    match value {
        Value::String(text) => contains(text),
        Value::Array(items) => items.iter().any(|item| has_text(item, contains)),
        Value::Object(members) => members.values().any(|member| has_text(member, contains)),
        _ => false,
    }
}
