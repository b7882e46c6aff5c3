//! Reads the audit log.

mod cursor;
mod further;
mod place;
mod policy;
mod rows;
pub mod search;
mod shorten;
mod targets;
mod text;
mod trigrams;

pub use cursor::Cursor;
pub use further::FurtherEvents;
pub use place::for_place;
pub use policy::for_policy;
pub use search::EventCriteria;
pub(crate) use targets::{CachedTargets, target_history};
pub(crate) use trigrams::TrigramCache;

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{break_glass_sessions, events, requests, tokens};
use crate::store::organization::facts;
use crate::store::requests::search::likely;
use governance::event::{EventDetail, EventKind};
use governance::ids::{
    BreakGlassSessionId, ClusterId, EnvironmentId, EventId, MemberId, OrganizationId, ProjectId, RequestId,
};
use governance::organization::action::Actions;
use governance::organization::people::Roster;
use governance::organization::resources::Target;
use governance::wire::Ref;
use governance::wire::events::{EventView, SessionRef};
use governance::wire::live::LiveEvent;
use governance::wire::requests::{RequestRef, ResourceRef};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, TryGetable};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// One page of a timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct EventViewPage {
    pub events: Vec<EventView>,
    /// The cursor of the next page, or `None` on the last page.
    pub next: Option<Cursor>,
}

/// How much of each event a page has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Details {
    Whole,
    /// Without the longest lists of changes. A search for text needs those, so it keeps them.
    Shortened,
}

/// Returns a page of matching events, the newest first. The cursor `after` must match the sort order of the criteria.
pub(crate) async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    after: Option<Cursor>,
    limit: u64,
    roster: &Roster,
    details: Details,
) -> Result<EventViewPage, Error> {
    if criteria.text.is_some() {
        return text::find(tx, organization, criteria, after, limit, roster).await;
    }
    let search::EventRowPage { mut rows, next } =
        search::find::<events::Model>(tx, organization, criteria, after, limit).await?;
    if details == Details::Shortened {
        for row in &mut rows {
            if let Some(shorter) = shorten::without_changes(&row.happening) {
                row.happening = shorter;
            }
        }
    }
    Ok(EventViewPage { events: build_views(tx, rows, roster).await?, next })
}

/// Returns the matching events with a sequence number above `after`, up to and including `through`, the oldest first.
pub async fn find_in_range(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    after: i64,
    through: i64,
    roster: &Roster,
) -> Result<Vec<EventView>, Error> {
    let query = search::select_within(organization, criteria, after, through);
    text::filter(tx, organization, criteria, build_views(tx, rows::read(tx, &query).await?, roster).await?).await
}

/// Returns a request's whole timeline, the oldest event first.
pub async fn for_request(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
    roster: &Roster,
) -> Result<Vec<EventView>, Error> {
    let rows = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::RequestId.eq(request.0))
        .order_by_asc(events::Column::Sequence);
    build_views(tx, rows::read(tx, rows.as_query()).await?, roster).await
}

/// Returns these requests' events of the given kinds, the newest first.
pub(crate) async fn for_requests(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[RequestId],
    kinds: &[EventKind],
    roster: &Roster,
) -> Result<Vec<EventView>, Error> {
    if requests.is_empty() {
        return Ok(Vec::new());
    }
    let rows = events::Entity::find()
        .filter(likely(events::Column::OrganizationId.eq(organization.0)))
        .filter(events::Column::RequestId.is_in(requests.iter().map(|id| id.0)))
        // Scan the requests' events instead of all events of these kinds.
        .filter(likely(events::Column::Kind.is_in(kinds.iter().map(|kind| kind.key()))));
    let mut rows = rows::read(tx, rows.as_query()).await?;
    rows.sort_by_key(|row| std::cmp::Reverse(row.sequence));
    build_views(tx, rows, roster).await
}

/// The event that cancelled a request.
#[derive(Debug, Default)]
pub(crate) struct Cancellation {
    /// Empty if it's missing or unreadable.
    pub reason: String,
    /// Whether no member caused it.
    pub is_automatic: bool,
}

pub(crate) async fn find_cancellation(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
) -> Result<Cancellation, Error> {
    let rows = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::RequestId.eq(request.0))
        // Scan the request's events instead of all cancellations.
        .filter(crate::store::requests::search::likely(events::Column::Kind.eq(EventKind::RequestCancelled.key())))
        .order_by_desc(events::Column::Sequence)
        .limit(1);
    let found = rows::read(tx, rows.as_query()).await?;
    let Some(row) = found.first() else { return Ok(Cancellation::default()) };
    let detail = json::deserialize::<EventDetail>(&row.happening).ok();
    let reason = detail.as_ref().and_then(EventDetail::text).unwrap_or_default().to_owned();
    Ok(Cancellation { reason, is_automatic: row.actor_id.is_none() })
}

/// Returns the comments and reviews of these requests, the oldest first, each with its request and author.
pub async fn comments(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[RequestId],
) -> Result<Vec<(RequestId, MemberId, EventDetail)>, Error> {
    if requests.is_empty() {
        return Ok(Vec::new());
    }
    let rows = events::Entity::find()
        .filter(crate::store::requests::search::likely(events::Column::OrganizationId.eq(organization.0)))
        .filter(events::Column::RequestId.is_in(requests.iter().map(|id| id.0)))
        // Scan the requests' events instead of all comments.
        .filter(crate::store::requests::search::likely(
            events::Column::Kind.is_in([EventKind::RequestCommented, EventKind::RequestReviewed].map(EventKind::key)),
        ));
    let comment = |row: events::Model| {
        Some((RequestId(row.request_id?), MemberId(row.actor_id?), json::deserialize(&row.happening).ok()?))
    };
    let mut rows = rows::read(tx, rows.as_query()).await?;
    rows.sort_by_key(|row| row.sequence);
    Ok(rows.into_iter().filter_map(comment).collect())
}

/// Returns all events of a break-glass session, the oldest first.
pub async fn for_session(
    tx: &Tx,
    organization: OrganizationId,
    session: BreakGlassSessionId,
    roster: &Roster,
) -> Result<Vec<EventView>, Error> {
    let rows = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::SessionId.eq(session.0))
        .order_by_asc(events::Column::Sequence);
    build_views(tx, rows::read(tx, rows.as_query()).await?, roster).await
}

pub async fn by_ids(
    tx: &Tx,
    organization: OrganizationId,
    ids: impl IntoIterator<Item = EventId>,
    roster: &Roster,
) -> Result<BTreeMap<EventId, EventView>, Error> {
    // Otherwise SQLite can prefer an index of the organization, and scan its whole log.
    let rows = events::Entity::find()
        .filter(likely(events::Column::OrganizationId.eq(organization.0)))
        .filter(events::Column::Id.is_in(ids.into_iter().map(|id| id.0)));
    let views = build_views(tx, rows::read(tx, rows.as_query()).await?, roster).await?;
    Ok(views.into_iter().map(|view| (EventId(view.id), view)).collect())
}

/// Returns the newest `limit` request events after the sequence number `after`, the oldest first. Skips unreadable
/// events.
pub async fn request_events_after(
    tx: &Tx,
    organization: OrganizationId,
    after: i64,
    limit: u64,
    roster: &Roster,
) -> Result<Vec<LiveEvent>, Error> {
    let rows = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::Sequence.gt(after))
        .filter(events::Column::RequestId.is_not_null())
        .order_by_desc(events::Column::Sequence)
        .limit(limit);
    let views = build_views(tx, rows::read(tx, rows.as_query()).await?, roster).await?;
    let live_events = views.into_iter().rev().filter_map(|event| {
        let description = event.headline();
        let EventView { sequence, at, kind, actor, request, .. } = event;
        Some(LiveEvent { sequence, at, request: request?, kind: kind?, actor, description })
    });
    Ok(live_events.collect())
}

/// Returns the distinct kinds of break-glass session events after a sequence number. Skips kinds that this version
/// doesn't know.
pub async fn session_event_kinds_after(
    tx: &Tx,
    organization: OrganizationId,
    after: i64,
) -> Result<Vec<EventKind>, Error> {
    let rows = events::Entity::find()
        .select_only()
        .column(events::Column::Kind)
        .distinct()
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::Sequence.gt(after))
        .filter(events::Column::SessionId.is_not_null());
    let keys: Vec<String> = rows.into_tuple().all(&**tx).await?;
    Ok(EventKind::ALL.iter().copied().filter(|kind| keys.iter().any(|key| key == kind.key())).collect())
}

/// Returns the events with these ids, the newest first.
pub(in crate::store) async fn list_by_ids(
    tx: &Tx,
    ids: impl IntoIterator<Item = Uuid>,
    roster: &Roster,
) -> Result<Vec<EventView>, Error> {
    let query = events::Entity::find().filter(events::Column::Id.is_in(ids)).order_by_desc(events::Column::Sequence);
    build_views(tx, rows::read(tx, query.as_query()).await?, roster).await
}

async fn build_views(tx: &Tx, rows: Vec<events::Model>, roster: &Roster) -> Result<Vec<EventView>, Error> {
    let references = EventReferences::load(tx, &rows).await?;
    Ok(rows.into_iter().map(|row| build_view(row, &references, roster)).collect())
}

/// Details of the requests, tokens and sessions that events refer to, by id.
struct EventReferences {
    request_numbers: BTreeMap<Uuid, i64>,
    token_names: BTreeMap<Uuid, String>,
    session_holders: BTreeMap<Uuid, Uuid>,
    /// Has your own actions only if an event lists some.
    actions: Actions,
}

impl EventReferences {
    async fn load(tx: &Tx, rows: &[events::Model]) -> Result<Self, Error> {
        let distinct_ids = |id: fn(&events::Model) -> Option<Uuid>| rows.iter().filter_map(id).collect::<BTreeSet<_>>();
        use break_glass_sessions::{Column as S, Entity as Sessions};
        let number = [requests::Column::Id, requests::Column::Number];
        let name = [tokens::Column::Id, tokens::Column::Name];
        let lists_actions = |row: &&events::Model| {
            [EventKind::BreakGlassStarted.key(), EventKind::ExecutorCreated.key()].contains(&row.kind.as_str())
        };
        let actions = match rows.iter().find(lists_actions) {
            Some(row) => facts::resources(tx, OrganizationId(row.organization_id)).await?.actions().clone(),
            None => Actions::default(),
        };
        Ok(Self {
            actions,
            request_numbers: load_column_by_id::<requests::Entity, _>(tx, number, distinct_ids(|row| row.request_id))
                .await?,
            token_names: load_column_by_id::<tokens::Entity, _>(tx, name, distinct_ids(|row| row.token_id)).await?,
            session_holders: load_column_by_id::<Sessions, _>(
                tx,
                [S::Id, S::HolderId],
                distinct_ids(|row| row.session_id),
            )
            .await?,
        })
    }
}

/// Loads one column of the rows with these ids.
async fn load_column_by_id<E: EntityTrait, T: TryGetable>(
    tx: &Tx,
    [id, value]: [E::Column; 2],
    ids: BTreeSet<Uuid>,
) -> Result<BTreeMap<Uuid, T>, Error> {
    if ids.is_empty() {
        return Ok(BTreeMap::new());
    }
    let query = E::find().select_only().columns([id, value]).filter(id.is_in(ids));
    Ok(query.into_tuple::<(Uuid, T)>().all(&**tx).await?.into_iter().collect())
}

/// Builds the view of an event. An event that a later version wrote, or that someone tampered with, must stay visible,
/// so it's marked as unreadable and prominent.
fn build_view(row: events::Model, references: &EventReferences, roster: &Roster) -> EventView {
    let detail: Option<EventDetail> = json::deserialize(&row.happening).ok();
    let mut stored: serde_json::Value = json::deserialize(&row.happening).unwrap_or_default();
    let request = row.request_id.and_then(|id| {
        let number = references.request_numbers.get(&id).and_then(|number| u64::try_from(*number).ok())?;
        Some(RequestRef { id: RequestId(id), number })
    });
    let member = |id| Ref::new(id, roster.member_name(MemberId(id)));
    let session = row.session_id.and_then(|id| {
        let holder = references.session_holders.get(&id).copied()?;
        Some(SessionRef { id: BreakGlassSessionId(id), holder: member(holder) })
    });
    let target = Target {
        project: row.project_id.map(ProjectId),
        environment: row.environment_id.map(EnvironmentId),
        cluster: row.cluster_id.map(ClusterId),
    };
    EventView {
        id: row.id,
        sequence: row.sequence,
        at: row.at,
        actor: row.actor_id.map(member),
        token: row.token_id.and_then(|id| references.token_names.get(&id).cloned()),
        kind: detail.as_ref().map(EventDetail::kind),
        subject: row.subject,
        request,
        session,
        resource: ResourceRef::narrowest(&target),
        sentence: detail
            .as_ref()
            .map_or_else(|| EventView::UNREADABLE.to_owned(), |detail| detail.sentence_with(&references.actions)),
        text: detail.as_ref().and_then(EventDetail::text).map(str::to_owned),
        prominent: row.prominent || detail.is_none(),
        detail: stored.get_mut("detail").map(serde_json::Value::take).unwrap_or_default(),
        hash: row.hash,
    }
    .with_requester_name(roster, &references.actions)
}
