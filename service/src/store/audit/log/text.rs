//! Searches events for words. An event's sentence and its actor's name aren't stored, so SQL can't do that.

use super::rows::{self, EventStub};
use super::search::{self, MAX_SCANNED_EVENTS};
use super::trigrams::Trigrams;
use super::{Cursor, EventCriteria, EventViewPage, build_views, load_column_by_id};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::{events, requests, tokens};
use crate::store::organization::facts;
use governance::ids::OrganizationId;
use governance::organization::people::Roster;
use governance::reporting::evidence;
use governance::support::names;
use governance::support::search_terms::SearchTerms;
use governance::wire::events::EventView;
use governance::{Place, Resources};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect, QueryTrait};
use serde_json::Value;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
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
    // Trigrams know nothing of a detail's fields.
    let terms = criteria.text.as_deref().map(SearchTerms::parse).filter(|terms| !has_json(terms));
    let names = hash_of_names(roster);
    let (mut events, mut scanned) = (Vec::new(), 0);
    loop {
        // Batches start small, because a common text fills the page at once.
        let size = (scanned + limit + 1).min(MAX_BATCH_SIZE).min(MAX_SCANNED_EVENTS - scanned);
        after = match &terms {
            Some(terms) => {
                let batch = search::find(tx, organization, criteria, after, size).await?;
                events.extend(search_stubs(tx, organization, terms, &batch.rows, roster, names).await?);
                batch.next
            }
            None => {
                let batch = search::find(tx, organization, criteria, after, size).await?;
                events.extend(filter(tx, organization, criteria, build_views(tx, batch.rows, roster).await?).await?);
                batch.next
            }
        };
        scanned += size;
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

/// Like [`filter`], but loads only the events that earlier searches can't rule out. `names` is from [`hash_of_names`].
async fn search_stubs(
    tx: &Tx,
    organization: OrganizationId,
    terms: &SearchTerms,
    stubs: &[EventStub],
    roster: &Roster,
    names: u64,
) -> Result<Vec<EventView>, Error> {
    let resources = &facts::resources(tx, organization).await?;
    let trigrams = &tx.read_caches()?.trigrams;
    let requests = request_words(tx, stubs.iter().filter_map(|stub| stub.request_id).collect()).await?;
    let token_ids = stubs.iter().filter_map(|stub| stub.token_id).collect();
    let tokens: BTreeMap<Uuid, String> =
        load_column_by_id::<tokens::Entity, _>(tx, [tokens::Column::Id, tokens::Column::Name], token_ids).await?;

    let with_key = |stub: &EventStub| {
        let sources = (
            (&stub.erased, names),
            stub.places.map(|place| place.and_then(|place| current_name(place, resources))),
            (stub.request_id.and_then(|id| requests.get(&id)), stub.token_id.and_then(|id| tokens.get(&id))),
        );
        ((stub.id, hash(sources)), stub.sequence)
    };
    let mut candidates = Vec::from_iter(stubs.iter().map(with_key));
    let wanted = Trigrams::new(terms.words().iter().map(String::as_str));
    trigrams.retain_candidates(organization, resources.actions(), &wanted, &mut candidates);
    if candidates.is_empty() {
        return Ok(Vec::new());
    }

    let query = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::Sequence.is_in(candidates.iter().map(|(_, sequence)| *sequence)));
    let views = build_views(tx, rows::read(tx, query.as_query()).await?, roster).await?;
    let mut views = BTreeMap::from_iter(views.into_iter().map(|event| (event.sequence, event)));

    let (mut found, mut searched) = (Vec::new(), Vec::new());
    for (key, event) in candidates.into_iter().filter_map(|(key, sequence)| Some((key, views.remove(&sequence)?))) {
        let text = names::search_key(&searched_texts(&event, resources, &requests, false).join(" "));
        // These rare events name teams and roles, which aren't in the key.
        if event.arranged_approvals().is_empty() {
            searched.push((key, Trigrams::new([text.as_str()])));
        }
        found.extend(terms.matches_key(&text).then_some(event));
    }
    trigrams.insert(organization, resources.actions(), searched);
    Ok(found)
}

fn hash_of_names(roster: &Roster) -> u64 {
    let members = roster.members().map(|member| (member.id, &member.name));
    hash(Vec::from_iter(members.chain(roster.service_accounts().map(|account| (account.id, &account.name)))))
}

fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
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
    let requests =
        request_words(tx, events.iter().filter_map(|event| Some(event.request.as_ref()?.id.0)).collect()).await?;

    events.retain(|event| {
        let texts = searched_texts(event, &resources, &requests, has_json(&terms));
        terms.matches_across(&Vec::from_iter(texts.iter().map(AsRef::as_ref)))
    });
    Ok(events)
}

/// Whether the search is for a field. A word such as "reason" would otherwise find every event that has this field.
fn has_json(terms: &SearchTerms) -> bool {
    terms.words().iter().any(|word| word.contains("\":"))
}

/// Returns the artifacts, commits and versions of the events' requests, so that "4.17.2 approved" finds the approvals.
async fn request_words(tx: &Tx, ids: BTreeSet<Uuid>) -> Result<BTreeMap<Uuid, String>, Error> {
    let words = Expr::cust("COALESCE(tickets, '') || ' ' || COALESCE(versions, '')");
    let query = requests::Entity::find().select_only().column(requests::Column::Id).expr(words);
    let rows: Vec<(Uuid, String)> = query.filter(requests::Column::Id.is_in(ids)).into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().collect())
}

/// Whatever these texts depend on must be part of the key in [`search_stubs`].
fn searched_texts<'a>(
    event: &'a EventView,
    resources: &Resources,
    requests: &'a BTreeMap<Uuid, String>,
    has_json: bool,
) -> Vec<Cow<'a, str>> {
    let mut texts = shown_texts(event, resources);
    texts.extend(event.request.as_ref().and_then(|request| requests.get(&request.id.0)).map(Cow::from));
    add_detail(&event.detail, has_json, &mut texts);
    texts
}

fn current_name(place: Place, resources: &Resources) -> Option<String> {
    place.exists(resources).then(|| place.name(resources))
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
    texts.extend(place.and_then(|place| current_name(place, resources)).map(Cow::from));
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
