//! Appends events to the audit log. Events are never changed or deleted, except that [`erasures`](super::erasures) can
//! remove personal data from their text.

use super::{self as audit, given_rights};
use crate::store::database::json;
use crate::store::entities::{events, organizations};
use crate::store::organization::organizations::lock;
use crate::store::organization::teams;
use crate::store::outgoing::reactions;
use crate::store::{Tx, TxConnection, policies};
use crate::{Caller, Error, OrInternal, System};
use chrono::SubsecRound;
use governance::Timestamp;
use governance::audit::Hash;
use governance::event::{Actor, Event, EventDetail};
use governance::ids::{EventId, MemberId, OrganizationId};
use governance::organization::resources::{Cluster, Environment, Project, Resources, Target};
use governance::policy::Place;
use governance::reporting::evidence::{self, Evidence};
use sea_orm::sea_query::{Expr, Query, SubQueryStatement};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, IntoActiveModel, Order, QueryFilter,
    QueryOrder, QuerySelect, QueryTrait,
};
use uuid::Uuid;

/// Appends events in order, each with the organization's next sequence number and a chained hash. Returns their ids.
pub async fn append(tx: &Tx, organization: OrganizationId, new: &[Event]) -> Result<Vec<EventId>, Error> {
    append_with_evidence(tx, organization, new, Vec::new()).await
}

/// Like [`append`], with the evidence of each event. The first one also gets [`Tx::evidence`].
#[boxed]
pub async fn append_with_evidence(
    tx: &Tx,
    organization: OrganizationId,
    new: &[Event],
    mut evidence: Vec<Evidence>,
) -> Result<Vec<EventId>, Error> {
    if new.is_empty() {
        return Ok(Vec::new());
    }
    evidence.resize_with(new.len(), Evidence::default);
    evidence[0].prepend_changes(std::mem::take(&mut *tx.evidence()));
    let count = i64::try_from(new.len()).or_internal()?;
    let at = new.iter().map(|event| event.at).max();
    let (last, newest) = reserve_sequences(tx, organization, count, at).await?;
    let ids: Vec<EventId> = new.iter().map(|_| EventId(Uuid::now_v7())).collect();
    let (mut rows, mut rights) = (Vec::with_capacity(new.len()), Vec::new());
    for (((event, evidence), id), sequence) in new.iter().zip(&evidence).zip(&ids).zip(last - count + 1..) {
        // Databases store microseconds, and a hashed time must read back unchanged.
        let at = event.at.trunc_subsecs(6);
        rights.extend(evidence.given_rights(event.detail.kind(), event.actor.member_id(), sequence.unsigned_abs(), at));
        rows.push(events::Model {
            id: id.0,
            organization_id: organization.0,
            sequence,
            at,
            actor_id: event.actor.member_id().map(|id| id.0),
            token_id: event.actor.token_id().map(|id| id.0),
            kind: event.detail.kind().key().to_owned(),
            subject: event.subject.clone(),
            request_id: event.request.map(|id| id.0),
            session_id: event.session.map(|id| id.0),
            project_id: event.target.and_then(|target| target.project).map(|id| id.0),
            environment_id: event.target.and_then(|target| target.environment).map(|id| id.0),
            cluster_id: event.target.and_then(|target| target.cluster).map(|id| id.0),
            happening: serialize(&event.detail, evidence)?,
            prominent: is_important(tx, organization, event, evidence).await?,
            hash: String::new(),
            salt: None,
            erased: None,
        });
    }
    audit::hash_new_rows(tx, organization, newest, &mut rows).await?;
    let rows = rows.into_iter().map(|row| row.into_active_model().reset_all());
    tx.write_later(events::Entity::insert_many(rows)).await?;
    if let (TxConnection::Postgres(connection), Some(at)) = (&**tx, at) {
        connection.note_event((ids[0].0, at)).await;
    }
    given_rights::insert(tx, organization, &rights).await?;
    reactions::on_events(tx, organization, new, &evidence, &ids, last - count + 1).await?;
    Ok(ids)
}

async fn is_important(
    tx: &Tx,
    organization: OrganizationId,
    event: &Event,
    evidence: &Evidence,
) -> Result<bool, Error> {
    if event.prominent() || evidence.is_important() {
        return Ok(true);
    }
    let is_founding = matches!(event.detail, EventDetail::OrganizationCreated);
    if !is_founding && teams::has_powerful_role(tx, &evidence.given_roles()).await? {
        return Ok(true);
    }
    // An identity provider's first sync would otherwise bury every other important event.
    if event.actor == Actor::System || !evidence.gives_membership() {
        return Ok(false);
    }
    let policies = policies::list(tx, organization, false).await?;
    Ok(policies.iter().any(|policy| evidence.gives_membership_for(&policy.current.template)))
}

fn serialize(detail: &EventDetail, evidence: &Evidence) -> Result<String, Error> {
    if evidence.is_empty() && !evidence::CHANGE_KINDS.contains(&detail.kind()) {
        return json::serialize(detail);
    }
    let mut stored = serde_json::to_value(detail).or_internal()?;
    stored["detail"][evidence::FIELD] = serde_json::to_value(evidence).or_internal()?;
    json::serialize(&stored)
}

/// The subject of an event that belongs to no request. A plain string converts into a subject without a target, such as
/// a person, a token or the organization.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventSubject {
    /// The display text, which must stay valid over time: "project api", "member Ana".
    subject: String,
    /// The affected project, environment or cluster, if any.
    target: Option<Target>,
}

impl EventSubject {
    pub fn into_event(self, actor: Actor, detail: EventDetail, at: Timestamp) -> Event {
        let Self { subject, target } = self;
        Event { at, actor, request: None, session: None, target, subject, concerns: None, detail }
    }

    pub fn for_project(project: &Project) -> Self {
        let target = Target { project: Some(project.id), ..Target::ORGANIZATION };
        Self { subject: t!(subjects.project, name = project.slug), target: Some(target) }
    }

    /// The target includes the cluster that hosts the environment.
    pub fn for_environment(environment: &Environment, resources: &Resources) -> Self {
        let project = Place::Project(environment.project).name(resources);
        let target = Target { cluster: environment.cluster, ..Target::for_environment(environment) };
        Self {
            subject: t!(subjects.environment_of_project, project, environment = environment.name),
            target: Some(target),
        }
    }

    /// `place` is the executor's project or cluster.
    pub fn for_executor(place: Place, resources: &Resources) -> Self {
        Self {
            subject: t!(subjects.executor, target = place.describe(resources)),
            target: Some(place.target(resources)),
        }
    }

    pub fn for_cluster(cluster: &Cluster) -> Self {
        let target = Target { cluster: Some(cluster.id), ..Target::ORGANIZATION };
        Self { subject: t!(subjects.cluster, name = cluster.slug), target: Some(target) }
    }
}

impl From<String> for EventSubject {
    fn from(subject: String) -> Self {
        Self { subject, target: None }
    }
}

/// Records an event that belongs to no request, with the caller as its actor.
pub async fn record(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    about: impl Into<EventSubject>,
    detail: EventDetail,
) -> Result<(), Error> {
    record_as(tx, system, caller.organization, caller.actor(), about, detail).await
}

/// Like [`record`], for an actor without a [`Caller`], such as the system.
pub async fn record_as(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    about: impl Into<EventSubject>,
    detail: EventDetail,
) -> Result<(), Error> {
    append(tx, organization, &[about.into().into_event(actor, detail, system.now())]).await.map(drop)
}

/// Like [`record_as`], for an event about a member. Alerts that member unless they are the actor.
pub async fn record_about_member(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    (member, name): (MemberId, &str),
    detail: EventDetail,
) -> Result<(), Error> {
    let event = Event {
        at: system.now(),
        actor,
        request: None,
        session: None,
        target: None,
        subject: t!(subjects.member, name),
        concerns: Some(member),
        detail,
    };
    append(tx, organization, &[event]).await.map(drop)
}

/// Locks the organization, and returns its next request number. The request's first event stores it.
pub async fn next_request_number(tx: &Tx, organization: OrganizationId) -> Result<i64, Error> {
    let stored = match tx.locked_snapshot(organization) {
        Some(snapshot) => snapshot.row.request_sequence,
        None => lock(tx, organization).await?.request_sequence,
    };
    Ok(*tx.request_numbers().entry(organization).and_modify(|newest| *newest += 1).or_insert(stored + 1))
}

/// Advances the event counter to the newest event if the next sequence number is already taken, which would block all
/// appends. Only a direct write to the database can cause that.
pub async fn repair_event_counter(tx: &Tx, organization: OrganizationId) -> Result<(), Error> {
    let count = organizations::Entity::find_by_id(organization.0).one(&**tx).await?;
    let count = count.ok_or(Error::NotFound(t!(errors.organization)))?.event_sequence;
    let ahead = |order: Order| {
        events::Entity::find()
            .select_only()
            .column(events::Column::Sequence)
            .filter(events::Column::OrganizationId.eq(organization.0))
            .filter(events::Column::Sequence.gt(count))
            .order_by(events::Column::Sequence, order)
            .into_tuple::<i64>()
            .one(&**tx)
    };
    if let (Some(first), Some(newest)) = (ahead(Order::Asc).await?, ahead(Order::Desc).await?)
        && first == count + 1
    {
        reserve_sequences(tx, organization, newest - count, None).await?;
    }
    Ok(())
}

/// Sets the latest event time, which break-glass expiry is checked against, even if that moves it back. The
/// organization must be locked, no session can be active, and the end of every session must be recorded.
pub(crate) async fn reset_event_time(tx: &Tx, organization: OrganizationId, at: Timestamp) -> Result<(), Error> {
    organizations::Entity::update_many()
        .col_expr(organizations::Column::EventAt, Expr::value(at))
        .filter(organizations::Column::Id.eq(organization.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Reserves the next `count` sequence numbers and advances the latest event time, which only [`reset_event_time`] can
/// move back. Returns the last reserved number, and the hash of the newest existing event. On PostgreSQL, the hash is
/// `None` if this statement had to wait for that event's commit.
async fn reserve_sequences(
    tx: &Tx,
    organization: OrganizationId,
    count: i64,
    at: Option<Timestamp>,
) -> Result<(i64, Option<Hash>), Error> {
    let counter = organizations::Column::EventSequence;
    let request_number = tx.request_numbers().get(&organization).copied();
    // The row stays locked until the transaction ends, so numbers have no gaps and follow commit order.
    let mut update = organizations::Entity::update_many()
        .col_expr(counter, Expr::col(counter).add(count))
        .apply_if(request_number, |update, number| {
            update.col_expr(organizations::Column::RequestSequence, number.into())
        })
        .filter(organizations::Column::Id.eq(organization.0));
    if let Some(at) = at {
        let newest = Expr::col(organizations::Column::EventAt);
        let later = Expr::case(newest.clone().gt(at), newest).finally(at);
        update = update.col_expr(organizations::Column::EventAt, later.into());
    }
    let hash = events::Entity::find()
        .select_only()
        .column(events::Column::Hash)
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(Expr::col(events::Column::Sequence).eq(Expr::col(counter).sub(count)))
        .into_query();
    let returned_columns = Query::returning().exprs([Expr::col(counter), SubQueryStatement::from(hash).into()]);
    let updated = tx.query_all(update.into_query().returning(returned_columns)).await?;
    let updated = updated.first().ok_or(Error::NotFound(t!(errors.organization)))?;
    let hash: Option<String> = updated.try_get_by_index(1)?;
    Ok((updated.try_get_by_index(0)?, hash.and_then(|hash| hash.parse().ok())))
}
