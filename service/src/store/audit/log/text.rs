//! Searches events for words. An event's sentence and its actor's name aren't stored, so SQL can't do that.

use super::search::{self, MAX_SCANNED_EVENTS};
use super::{Cursor, EventCriteria, EventViewPage, build_views};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::requests;
use crate::store::organization::facts;
use governance::ids::OrganizationId;
use governance::organization::people::Roster;
use governance::reporting::evidence;
use governance::support::search_terms::SearchTerms;
use governance::wire::events::EventView;
use governance::{Place, Resources};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use serde_json::Value;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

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

/// Keeps the events that have every word of the search.
pub(super) async fn filter(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    mut events: Vec<EventView>,
) -> Result<Vec<EventView>, Error> {
    let Some(terms) = criteria.text.as_deref().map(SearchTerms::parse) else { return Ok(events) };
    let resources = facts::resources(tx, organization).await?;
    let requests = request_words(tx, &events).await?;
    // A word such as "reason" would otherwise find every event that has this field.
    let has_json = terms.words().iter().any(|word| word.contains("\":"));

    events.retain(|event| {
        let mut texts = shown_texts(event, &resources);
        texts.extend(event.request.as_ref().and_then(|request| requests.get(&request.id.0)).map(Cow::from));
        add_detail(&event.detail, has_json, &mut texts);
        terms.matches_across(&Vec::from_iter(texts.iter().map(AsRef::as_ref)))
    });
    Ok(events)
}

/// Returns the artifacts, commits and versions of the events' requests, so that "4.17.2 approved" finds the approvals.
async fn request_words(tx: &Tx, events: &[EventView]) -> Result<BTreeMap<Uuid, String>, Error> {
    let ids = BTreeSet::from_iter(events.iter().filter_map(|event| Some(event.request.as_ref()?.id.0)));
    let words = Expr::cust("COALESCE(tickets, '') || ' ' || COALESCE(versions, '')");
    let query = requests::Entity::find().select_only().column(requests::Column::Id).expr(words);
    let rows: Vec<(Uuid, String)> = query.filter(requests::Column::Id.is_in(ids)).into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().collect())
}

/// Returns what the audit page says about an event, and the current name of its target.
fn shown_texts<'a>(event: &'a EventView, resources: &Resources) -> Vec<Cow<'a, str>> {
    let mut texts =
        vec![Cow::from(&event.subject), event.headline().into(), event.readable_subject(resources.actions()).into()];
    texts.extend(event.token.as_ref().map(Cow::from));
    texts.extend(event.kind.map(|kind| kind.key().into()));
    texts.extend(event.policy_change().map(|change| change.line().into()));
    texts.extend(event.request.as_ref().map(|request| format!("#{}", request.number).into()));

    let place = event.resource.map(|resource| Place::new(resource.kind, resource.id));
    texts.extend(place.filter(|place| place.exists(resources)).map(|place| place.name(resources).into()));
    texts
}

/// Leaves out the settings that the evidence only repeats.
fn add_detail<'a>(detail: &'a Value, has_json: bool, texts: &mut Vec<Cow<'a, str>>) {
    for (name, value) in detail.as_object().into_iter().flatten() {
        if name == evidence::FIELD {
            let members = value.as_object().into_iter().flatten();
            for (_, value) in members.filter(|(name, _)| !evidence::SETTINGS_FIELDS.contains(&name.as_str())) {
                add_strings(value, texts);
            }
            continue;
        }
        if has_json {
            texts.push(format!("\"{name}\":{value}").into());
        }
        add_strings(value, texts);
    }
}

fn add_strings<'a>(value: &'a Value, texts: &mut Vec<Cow<'a, str>>) {
    match value {
        Value::String(text) => texts.push(text.into()),
        Value::Array(items) => items.iter().for_each(|item| add_strings(item, texts)),
        Value::Object(members) => members.values().for_each(|member| add_strings(member, texts)),
        _ => {}
    }
}
