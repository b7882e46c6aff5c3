//! Stores requests. Only [`insert`] and [`record`] write a request. Both also notify members and update the request's
//! execution.
//!
//! The modules hold what else belongs to requests: their payloads and comparisons, their waits and order, their search,
//! and statistics about them.

pub(crate) mod artifacts;
pub mod bound_inputs;
pub(crate) mod co_requesters;
pub(crate) mod commits;
pub(crate) mod comparisons;
pub mod contenders;
pub(crate) mod deployments;
pub(super) mod executor_turn;
pub mod insights;
pub(crate) mod issued_credentials;
pub(crate) mod later_runs;
mod neighbours;
pub(crate) mod nudges;
pub(crate) mod other_requests;
pub(crate) mod outages;
pub(crate) mod overtaking;
pub mod payloads;
pub(crate) mod plans;
pub(crate) mod queue;
pub(super) mod reader;
pub(crate) mod recent_events;
pub(crate) mod refused_attempts;
pub(crate) mod rejections;
pub(super) mod related;
pub(crate) mod releases;
pub mod reminders;
pub(crate) mod request_history;
pub(crate) mod request_with_facts;
pub mod retention;
pub(crate) mod same_run;
pub mod search;
pub mod superseding;
pub mod waits;
pub(crate) mod watch;

use super::audit::events;
use super::cluster_gates::passes;
use super::database::json;
use super::database::prepared::PreparedQuery;
use super::entities::{
    change_summaries, claims, events as log, payloads as payload_rows, request_origins, requests, reviews,
};
use super::organization::actions;
use super::outgoing::notifications::OutcomeActors;
use super::outgoing::reactions;
use super::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::event::{EventDetail, EventKind};
use governance::ids::{
    BreakGlassSessionId, ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId, RequestId, TokenId,
};
use governance::organization::action::Definition;
use governance::organization::resources::Target;
use governance::payloads::change_summary::{ChangeSummary, ReleaseImages};
use governance::payloads::danger::Assessment;
use governance::payloads::payload::{Digest, Payload};
use governance::reporting::evidence::Evidence;
use governance::request::{BypassRecord, Outcome, ReadLimit, Request, Review, State, StateName};
use governance::timing::queue::QueuePosition;
use governance::{Action, Facts, Place, Timestamp};
pub use neighbours::select_with_probes;
use related::{RelatedRowHints, RequestRelations};
pub(crate) use request_with_facts::load_for_gate;
use request_with_facts::with_newer_run;
use sea_orm::sea_query::{Expr, ExprTrait, LockType};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QueryResult, QuerySelect, QueryTrait, Select, Set};
use search::{correlated_exists, lookup_tables, risk_rank, select_reviews};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// A request with the version at which it was loaded. Recording an outcome checks that no one else has changed it
/// since.
#[derive(Clone, Debug)]
pub struct LoadedRequest {
    pub request: Request,
    pub organization: OrganizationId,
    pub hints: RelatedRowHints,
    version: i32,
    /// The members whose actions were recorded since loading. They aren't notified of later outcomes.
    actors: OutcomeActors,
}

impl LoadedRequest {
    /// Returns `rollback.execute` for a rollback by a re-run, and otherwise the request's action.
    pub(crate) const fn counts_as(&self) -> Action {
        self.request.verified_run.counts_as(self.request.action)
    }
}

/// Loads and locks a request for an update. The organization must be locked. Unlike `RequestWithFacts`, doesn't check
/// whether a newer request with the same action and target has run.
///
/// Fails with [`governance::Refusal::RequestNotFound`] if the reader can't see such a request.
pub async fn load_for_update(tx: &Tx, reader: Reader, id: RequestId, now: Timestamp) -> Result<LoadedRequest, Error> {
    static QUERY: PreparedQuery =
        PreparedQuery::new(|| related::select_one().lock_with_tables(LockType::Update, [requests::Entity]).take());
    load(tx, &QUERY, reader, id, now).await
}

/// Reads a request without locking it.
pub async fn read(tx: &Tx, reader: Reader, id: RequestId, now: Timestamp) -> Result<Request, Error> {
    Ok(read_loaded(tx, reader, id, now).await?.request)
}

/// Like [`read`], with hints about its other rows.
#[boxed]
pub(crate) async fn read_loaded(
    tx: &Tx,
    reader: Reader,
    id: RequestId,
    now: Timestamp,
) -> Result<LoadedRequest, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(related::select_one);
    with_newer_run(tx, load(tx, &QUERY, reader, id, now).await?, now).await
}

/// Reads the requests with these IDs that the reader can read, the newest first.
pub(crate) async fn read_many(tx: &Tx, reader: Reader, ids: Vec<Uuid>, now: Timestamp) -> Result<Vec<Request>, Error> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let mut rows = requests::Entity::find().filter(requests::Column::Id.is_in(ids)).all(&**tx).await?;
    rows.retain(|row| row.organization_id == reader.organization.0);
    rows.sort_by_key(|row| std::cmp::Reverse(row.number));
    from_rows(tx, reader, rows, now).await
}

/// Builds the requests of a query from [`related::select_whole`] that the reader can read, the newest first.
async fn from_joined_rows(
    tx: &Tx,
    reader: Reader,
    found: &[QueryResult],
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let (rows, related) = related::parse_whole(found)?;
    build_requests(tx, reader.limit_at(tx, now).await?.as_ref(), rows, related).await
}

/// Loads a request with a query from [`related::select_one`].
#[boxed]
async fn load(
    tx: &Tx,
    query: &PreparedQuery,
    reader: Reader,
    id: RequestId,
    now: Timestamp,
) -> Result<LoadedRequest, Error> {
    let found = query.rows(tx, [id.0.into(), reader.organization.0.into(), now.into()]).await?;
    build_loaded(tx, reader, &found, now).await
}

#[boxed]
async fn build_loaded(tx: &Tx, reader: Reader, found: &[QueryResult], now: Timestamp) -> Result<LoadedRequest, Error> {
    let (row, related, hints) = related::parse_one(found)?;
    let (organization, version) = (reader.organization, row.version);
    let related = BTreeMap::from([(row.id, related)]);
    let limit = reader.limit_at(tx, now).await?;
    let mut request = build_requests(tx, limit.as_ref(), vec![row], related)
        .await?
        .pop()
        .ok_or(governance::Refusal::RequestNotFound)?;
    request.history = artifacts::load_history(tx, organization, &request).await?;
    Ok(LoadedRequest { request, organization, hints, version, actors: OutcomeActors::default() })
}

/// The JSON key that marks a stored policy with reminders. Most policies have none, so loading their requests skips the
/// query for sent reminders. User text can't match the key, because its quotation marks are escaped.
const REMINDERS_JSON_KEY: &str = "\"reminders\":";

/// Builds the requests that the reader can read, in the order of their rows.
#[boxed]
pub(super) async fn from_rows(
    tx: &Tx,
    reader: Reader,
    rows: Vec<requests::Model>,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let related = related::load_many(tx, &rows, now).await?;
    build_requests(tx, reader.limit_at(tx, now).await?.as_ref(), rows, related).await
}

/// Builds requests from rows and their relations, and drops those that the limit hides. Loads bypasses and
/// reminders for the few requests that have them.
async fn build_requests(
    tx: &Tx,
    limit: Option<&ReadLimit>,
    rows: Vec<requests::Model>,
    mut related: BTreeMap<Uuid, RequestRelations>,
) -> Result<Vec<Request>, Error> {
    let mut bypassed = load_bypasses(tx, rows.iter().filter(|row| row.session_id.is_some()).map(|row| row.id)).await?;
    let with_reminders: Vec<Uuid> =
        rows.iter().filter(|row| row.matched.contains(REMINDERS_JSON_KEY)).map(|row| row.id).collect();
    let mut reminded = reminders::load_sent(tx, with_reminders).await?;
    let request = |row: requests::Model| {
        let reminded = reminded.remove(&row.id).unwrap_or_default();
        let related = related.remove(&row.id).unwrap_or_default();
        let bypassed = bypassed.remove(&row.id).unwrap_or_default();
        Ok(Request { bypassed, reminded, ..parse_row(row, related)? })
    };
    let mut requests = rows.into_iter().map(request).collect::<Result<Vec<_>, Error>>()?;
    if let Some(limit) = limit {
        requests.retain(|request| limit.allows(request));
    }
    Ok(requests)
}

/// Reads from the audit log what break-glass bypassed for each request.
async fn load_bypasses(
    tx: &Tx,
    ids: impl IntoIterator<Item = Uuid>,
) -> Result<BTreeMap<Uuid, Vec<BypassRecord>>, Error> {
    let ids: Vec<Uuid> = ids.into_iter().collect();
    let mut bypassed: BTreeMap<Uuid, Vec<BypassRecord>> = BTreeMap::new();
    if ids.is_empty() {
        return Ok(bypassed);
    }
    let rows: Vec<(Option<Uuid>, Timestamp, String)> = log::Entity::find()
        .select_only()
        .columns([log::Column::RequestId, log::Column::At, log::Column::Happening])
        .filter(log::Column::RequestId.is_in(ids))
        .filter(log::Column::Kind.eq(EventKind::BreakGlassBypassed.key()))
        .order_by_asc(log::Column::Sequence)
        .into_tuple()
        .all(&**tx)
        .await?;
    for (request, at, detail) in rows {
        let detail: EventDetail = json::deserialize(&detail)?;
        if let Some((request, found)) = request.zip(BypassRecord::from_event(&detail, at)) {
            bypassed.entry(request).or_default().push(found);
        }
    }
    Ok(bypassed)
}

/// Returns the requests that a break-glass session bypassed, the oldest first.
pub async fn for_session(
    tx: &Tx,
    reader: Reader,
    session: BreakGlassSessionId,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let rows = select_referring_to(reader.organization, requests::Column::SessionId, session.0).all(&**tx).await?;
    from_rows(tx, reader, rows, now).await
}

/// Builds a query for the requests whose `column` refers to a break-glass session or an earlier request, the oldest
/// first.
pub fn select_referring_to(
    organization: OrganizationId,
    column: requests::Column,
    referenced_id: Uuid,
) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(column.eq(referenced_id))
        .order_by_asc(requests::Column::Number)
}

fn parse_row(row: requests::Model, related: RequestRelations) -> Result<Request, Error> {
    let (action, definition) = actions::parse_with_definition(&row.action, row.action_definition.as_deref())?;
    let state: State = json::deserialize(&row.state_detail)?;
    let overtaken_by = reference(row.overtaken_by_id, row.overtaken_by_number);
    let verified_run = contenders::parse_verified_run(&row)?;
    Ok(Request {
        id: RequestId(row.id),
        number: u64::try_from(row.number).or_internal()?,
        action,
        // `names_host` has no column: it only affects superseding, so the supersede key is enough to derive it.
        // The key ends with a dash in place of the cluster if that cluster merely hosts the target's environment.
        names_host: row.cluster_id.is_some()
            && row.supersede_key.is_some_and(|supersede_key| supersede_key.ends_with('-')),
        definition: definition.into(),
        target: Target {
            project: row.project_id.map(ProjectId),
            environment: row.environment_id.map(EnvironmentId),
            cluster: row.cluster_id.map(ClusterId),
        },
        cluster: row.place_cluster_id.map(ClusterId),
        touches: json::deserialize(&row.touches)?,
        target_name: row.target_name,
        requester: MemberId(row.requester_id),
        token: row.token_id.map(TokenId),
        opened_by: row.opened_by_id.map(MemberId),
        reason: row.reason,
        digest: row.digest.parse().or_internal()?,
        assessment: parse_assessment(row.assessment.as_deref())?,
        gate: json::parse_variant(&row.gate)?,
        session: row.session_id.map(BreakGlassSessionId),
        bypassed: Vec::new(),
        matched: json::deserialize(&row.matched)?,
        reviews: related.reviews,
        ran_since: if state.name() == StateName::Pending { overtaken_by } else { None },
        state,
        opened_at: row.opened_at,
        resubmission_of: reference(row.resubmission_of, row.resubmission_number),
        superseded_by: related.superseded_by,
        nudged_at: row.nudged_at,
        reopened_at: row.reopened_at,
        reminded: BTreeMap::new(),
        admission: row.admission.as_deref().map(json::deserialize).transpose()?,
        options: row.options.as_deref().map(json::deserialize).transpose()?.unwrap_or_default(),
        wait: row.wait_state.as_deref().map(json::deserialize).transpose()?,
        history: None,
        verified_run,
        queue_position: QueuePosition::default(),
        secret: row.secret_id.map(Into::into),
        content_digest: row.content_digest.map(|digest| digest.parse()).transpose().or_internal()?,
        awaited_session: row.awaited_session_id.map(BreakGlassSessionId),
        outage_record: row.outage_record_id.map(RequestId),
    })
}

fn reference(id: Option<Uuid>, number: Option<i64>) -> Option<(RequestId, u64)> {
    Some((RequestId(id?), u64::try_from(number?).ok()?))
}

pub(super) fn parse_assessment(stored: Option<&str>) -> Result<Assessment, Error> {
    stored.map_or(Ok(Assessment::NOT_READ), json::deserialize)
}

/// Inserts a request with its payload, summary and origin, appends its events, and notifies members.
pub async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    outcome: &Outcome,
    payload: Option<&Payload>,
    summary: Option<&ChangeSummary>,
    images: &ReleaseImages,
    facts: &Facts,
) -> Result<LoadedRequest, Error> {
    let request = &outcome.request;
    let has_own_definition = Definition::for_built_in(request.action).is_none() || request.is_access();
    let verified_run = &request.verified_run;
    let content_digest = request.content_digest.map(|digest| digest.to_string());
    let basis = if verified_run.is_record() { None } else { request_history::basis(request, facts) };
    let overtaken_by = request.overtaken_by();
    let row = requests::ActiveModel {
        id: Set(request.id.0),
        organization_id: Set(organization.0),
        number: Set(i64::try_from(request.number).or_internal()?),
        action: Set(request.action.key().to_owned()),
        action_definition: Set(has_own_definition.then(|| json::serialize(&*request.definition)).transpose()?),
        kind: Set(request.definition.kind.into_str().to_owned()),
        risk_rank: Set(risk_rank(request.definition.risk)),
        project_id: Set(request.target.project.map(|id| id.0)),
        environment_id: Set(request.target.environment.map(|id| id.0)),
        cluster_id: Set(request.target.cluster.map(|id| id.0)),
        place_cluster_id: Set(request.cluster.map(|id| id.0)),
        touches: Set(json::serialize(&request.touches)?),
        target_name: Set(request.target_name.clone()),
        requester_id: Set(request.requester.0),
        token_id: Set(request.token.map(|id| id.0)),
        reason: Set(request.reason.clone()),
        digest: Set(request.digest.to_string()),
        gate: Set(request.gate.into_str().to_owned()),
        session_id: Set(request.session.map(|id| id.0)),
        matched: Set(json::serialize(&request.matched)?),
        state: Set(request.state.name().into_str().to_owned()),
        state_detail: Set(json::serialize(&request.state)?),
        deadline: Set(request.state.deadline()),
        opened_at: Set(request.opened_at),
        resubmission_of: Set(request.resubmission_of.map(|(id, _)| id.0)),
        resubmission_number: Set(request.resubmission_of.and_then(|(_, number)| i64::try_from(number).ok())),
        supersede_key: Set(request.supersede_key()),
        nudged_at: Set(request.nudged_at),
        reopened_at: Set(request.reopened_at),
        next_reminder_at: Set(request.next_reminder_check()),
        version: Set(1),
        opened_by_id: Set(request.opened_by.map(|id| id.0)),
        assessment: Set(Some(json::serialize(&request.assessment)?)),
        admission: Set(request.admission.as_ref().map(json::serialize).transpose()?),
        options: Set((!request.options.is_empty()).then(|| json::serialize(&request.options)).transpose()?),
        artifact: Set(request.options.artifact.clone().or(content_digest.clone())),
        content_digest: Set(content_digest),
        keywords: Set(search::keywords(outcome)),
        versions: Set(search::versions(summary, images)),
        wait_state: Set(None),
        wake_at: Set(request.next_wait_check(facts, request.opened_at)),
        basis: Set(basis.map(str::to_owned)),
        quorum_snapshot: Set(None),
        waited_until: Set(None),
        skipped_turn_at: Set(None),
        overtaken_by_id: Set(overtaken_by.map(|(id, _)| id.0)),
        overtaken_by_number: Set(overtaken_by.map(|(_, number)| number.cast_signed())),
        secret_id: Set(request.secret.map(|id| id.0)),
        awaited_session_id: Set(request.awaited_session.map(|id| id.0)),
        outage_record_id: Set(None),
        leg: Set(verified_run.leg.clone()),
        polled_at: Set(None),
        run: Set(verified_run.run.clone()),
        branch: Set(verified_run.rank.as_ref().map(|rank| rank.branch.clone())),
        run_id: Set(verified_run.rank.as_ref().map(|rank| rank.run_id)),
        late_behind: Set(verified_run.late_behind.map(u64::cast_signed)),
        rolls_back_to: Set(verified_run.rolls_back_to.map(u64::cast_signed)),
        is_empty_plan: Set(verified_run.is_empty_plan),
        plan_digest: Set(verified_run.plan.map(|digest| digest.to_string())),
        is_refused_plan: Set(verified_run.is_refused_plan),
        confirmed_newer: Set(None),
        is_remembered_rejection: Set(false),
        is_rejection_of_branch: Set(false),
    };
    tx.write_later(requests::Entity::insert(row)).await?;
    if let Some(payload) = payload {
        let row = payload_rows::ActiveModel {
            request_id: Set(request.id.0),
            media_type: Set(payload.media_type().to_owned()),
            payload: Set(json::serialize(payload)?),
        };
        tx.write_later(payload_rows::Entity::insert(row)).await?;
    }
    let is_release = request.is_release() && summary.is_some_and(|summary| summary.format.describes_state());
    let summary = summary.map(json::serialize).transpose()?;
    if let Some(summary) = summary.clone() {
        let row = change_summaries::ActiveModel {
            request_id: Set(request.id.0),
            summary: Set(summary),
            is_release: Set(is_release),
            ..Default::default()
        };
        tx.write_later(change_summaries::Entity::insert(row)).await?;
    }
    let origin = outcome.origin().map(json::serialize).transpose()?;
    if let Some(origin) = origin.clone() {
        let row = request_origins::ActiveModel { request_id: Set(request.id.0), origin: Set(origin) };
        tx.write_later(request_origins::Entity::insert(row)).await?;
    }
    lookup_tables::insert(tx, organization, request, &facts.resources).await?;
    let events =
        events::append_with_evidence(tx, organization, outcome.events(), Evidence::for_outcome(outcome, facts)).await?;
    let actors = OutcomeActors::default().with_outcome(outcome);
    let execution = reactions::on_request_outcome(tx, organization, None, outcome, &events, &actors, facts).await?;
    let hints = RelatedRowHints {
        media_type: payload.map(|payload| payload.media_type().to_owned()),
        summary,
        is_release,
        origin,
        has_execution: execution,
        has_later_run: verified_run.is_late(),
        ..RelatedRowHints::default()
    };
    let history = artifacts::load_history(tx, organization, request).await?;
    Ok(LoadedRequest { request: Request { history, ..request.clone() }, organization, hints, version: 1, actors })
}

/// Records an outcome: the request's new state, reviews, claim, events and notifications.
///
/// Fails with [`Error::Conflict`] if, since it was loaded, someone else changed the request, reviewed it for the same
/// member, or claimed it.
#[boxed]
pub async fn record(tx: &Tx, loaded: &LoadedRequest, outcome: &Outcome, facts: &Facts) -> Result<LoadedRequest, Error> {
    let request = &outcome.request;
    let wait = request.wait.filter(|_| request.state.name() == StateName::Approved);
    let now = outcome.events().last().map_or(request.opened_at, |event| event.at);
    // Other outcomes leave `wake_at` alone, because an event may have made the request due.
    let timing = (request.state != loaded.request.state || wait != loaded.request.wait).then(|| {
        Ok::<_, Error>((wait.as_ref().map(json::serialize).transpose()?, request.next_wait_check(facts, now)))
    });
    let new_session = request.session.filter(|_| loaded.request.session.is_none());
    // A failure also holds the requests that joined the queue during the run.
    let has_failed_in_queue =
        loaded.hints.has_waited && request.state != loaded.request.state && request.state.name() == StateName::Failed;
    let was_in_queue = loaded.request.wait.is_some() && loaded.hints.has_waited;
    let has_stopped_waiting = was_in_queue || new_session.is_some() || has_failed_in_queue;
    let is_in_queue = wait.is_some() && (loaded.hints.has_waited || !request.waits_only_for_executor());
    let waited_until = if is_in_queue { request.state.deadline() } else { has_stopped_waiting.then_some(now) };
    let changed = request_history::update(&loaded.request, request, facts)?
        .apply_if(waited_until, |update, at| update.col_expr(requests::Column::WaitedUntil, Expr::value(at)))
        .apply_if(new_session, |update, id| update.col_expr(requests::Column::SessionId, Expr::value(id.0)))
        .apply_if(timing.transpose()?, |update, (wait, wake_at)| {
            let update = update.col_expr(requests::Column::WaitState, Expr::value(wait));
            update.col_expr(requests::Column::WakeAt, Expr::value(wake_at))
        })
        // Setting a column rewrites its indexes, even if the value is the same.
        .apply_if((request.state != loaded.request.state).then_some(&request.state), |update, state| {
            let update = update.col_expr(requests::Column::State, Expr::value(state.name().into_str()));
            update.col_expr(requests::Column::Deadline, Expr::value(state.deadline()))
        })
        .col_expr(requests::Column::StateDetail, Expr::value(json::serialize(&request.state)?))
        .col_expr(requests::Column::Matched, Expr::value(json::serialize(&request.matched)?))
        .col_expr(requests::Column::NudgedAt, Expr::value(request.nudged_at))
        .col_expr(requests::Column::ReopenedAt, Expr::value(request.reopened_at))
        .col_expr(requests::Column::NextReminderAt, Expr::value(request.next_reminder_check()))
        .col_expr(requests::Column::Version, Expr::value(loaded.version + 1))
        .filter(requests::Column::Id.eq(request.id.0))
        .filter(requests::Column::Version.eq(loaded.version))
        .exec(&**tx)
        .await?;
    if changed.rows_affected != 1 {
        return Err(Error::Conflict(t!(requests.changed_at_same_time).to_owned()));
    }
    record_reviews(tx, &loaded.request, request).await?;
    reminders::record(tx, &loaded.request, request).await?;
    rejections::record(tx, loaded, request, now).await?;
    let verified_run = plans::record_confirmation(tx, loaded, request, now).await?;
    lookup_tables::update(tx, loaded.organization, &loaded.request, request).await?;
    if let State::Executing { at, by, claim } = &request.state
        && loaded.request.state.claim() != Some(*claim)
    {
        let row = claims::ActiveModel {
            id: Set(claim.0),
            request_id: Set(request.id.0),
            claimed_by: Set(by.member_id().map(|id| id.0)),
            token_id: Set(by.token_id().map(|id| id.0)),
            claimed_at: Set(*at),
        };
        tx.write_later(claims::Entity::insert(row)).await?;
        // The gate claims its own request as it passes the change. Access passes nothing yet.
        if request.admission.is_some() && !request.is_access() {
            let targets = request.touches.iter().copied().chain([request.target]).collect();
            passes::record(tx, loaded.organization, request.id, &targets, now).await?;
        }
    }
    if loaded.request.state.name().is_open() && !request.state.name().is_open() {
        later_runs::keep_doubt(tx, loaded).await?;
    }
    if request.state.name() == StateName::Approved {
        comparisons::catch_up(tx, loaded, now).await?;
    }
    let organization = loaded.organization;
    let mut evidence = super::audit::given_rights::evidence_for(tx, outcome, facts).await?;
    let ends_access = request.is_access() && matches!(request.state, State::Succeeded { .. } | State::Failed { .. });
    if let Some(end) = evidence.last_mut().filter(|_| ends_access && request.state != loaded.request.state) {
        end.count_passed(&super::cluster_gates::records::dangers(tx, request.id).await?);
    }
    let events = events::append_with_evidence(tx, organization, outcome.events(), evidence).await?;
    let actors = loaded.actors.clone().with_outcome(outcome);
    let execution =
        reactions::on_request_outcome(tx, organization, Some(loaded), outcome, &events, &actors, facts).await?;
    let has_waited = loaded.hints.has_waited || waited_until.is_some();
    let hints = RelatedRowHints { has_execution: execution, has_waited, basis: None, ..loaded.hints.clone() };
    Ok(LoadedRequest {
        request: Request { wait, verified_run, ..request.clone() },
        organization,
        hints,
        version: loaded.version + 1,
        actors,
    })
}

async fn record_reviews(tx: &Tx, before: &Request, after: &Request) -> Result<(), Error> {
    let reviewers = |request: &Request| request.reviews.iter().map(|review| review.by).collect::<BTreeSet<_>>();
    let (old_reviewers, new_reviewers) = (reviewers(before), reviewers(after));
    for review in after.reviews.iter().filter(|review| !old_reviewers.contains(&review.by)) {
        let row = reviews::ActiveModel {
            request_id: Set(after.id.0),
            member_id: Set(review.by.0),
            verdict: Set(verdict_key(review).to_owned()),
            comment: Set(review.comment.clone()),
            at: Set(review.at),
            confirmed: Set(review.confirmed.map(|factor| factor.into_str().to_owned())),
            on_behalf_of: Set(review.on_behalf_of.map(|id| id.0)),
            via: Set(review.via.map(|channel| channel.into_str().to_owned())),
        };
        tx.write_later(reviews::Entity::insert(row)).await?;
    }
    for removed in old_reviewers.difference(&new_reviewers) {
        reviews::Entity::delete_by_id((after.id.0, removed.0)).exec(&**tx).await?;
    }
    Ok(())
}

fn verdict_key(review: &Review) -> &'static str {
    match review.verdict {
        governance::request::Verdict::Approve => "approve",
        governance::request::Verdict::Reject => "reject",
    }
}

pub async fn find_by_number(tx: &Tx, organization: OrganizationId, number: i64) -> Result<Option<RequestId>, Error> {
    let id: Option<Uuid> = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::Number.eq(number))
        .into_tuple()
        .one(&**tx)
        .await?;
    Ok(id.map(RequestId))
}

/// Returns the digest of a request's payload, or `None` if the request doesn't exist.
pub async fn digest(tx: &Tx, organization: OrganizationId, id: RequestId) -> Result<Option<Digest>, Error> {
    let digest: Option<String> = requests::Entity::find_by_id(id.0)
        .select_only()
        .column(requests::Column::Digest)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .into_tuple()
        .one(&**tx)
        .await?;
    digest.map(|digest| digest.parse().or_internal()).transpose()
}

pub async fn payload(tx: &Tx, id: RequestId) -> Result<Option<Payload>, Error> {
    let row = payload_rows::Entity::find_by_id(id.0).one(&**tx).await?;
    row.map(|row| json::deserialize(&row.payload)).transpose()
}

/// Returns the ids and numbers of the requests that resubmit this one, the oldest first.
pub async fn resubmissions(
    tx: &Tx,
    organization: OrganizationId,
    id: RequestId,
) -> Result<Vec<(RequestId, u64)>, Error> {
    let rows: Vec<(Uuid, i64)> = select_referring_to(organization, requests::Column::ResubmissionOf, id.0)
        .select_only()
        .column(requests::Column::Id)
        .column(requests::Column::Number)
        .into_tuple()
        .all(&**tx)
        .await?;
    rows.into_iter().map(|(id, number)| Ok((RequestId(id), u64::try_from(number).or_internal()?))).collect()
}

/// Returns the media type of each request's payload.
pub async fn media_types(
    tx: &Tx,
    ids: impl IntoIterator<Item = RequestId>,
) -> Result<BTreeMap<RequestId, String>, Error> {
    let rows: Vec<(Uuid, String)> = payload_rows::Entity::find()
        .select_only()
        .column(payload_rows::Column::RequestId)
        .column(payload_rows::Column::MediaType)
        .filter(payload_rows::Column::RequestId.is_in(ids.into_iter().map(|id| id.0)))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, kind)| (RequestId(id), kind)).collect())
}

/// Returns the requests whose deadline has passed, in all organizations, the earliest deadline first.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    fetch_ids(tx, select_due(now, limit)).await
}

/// Returns the pending and approved requests that name a resource in their target, or that change policies. The oldest
/// comes first.
pub(crate) async fn open_for_resource(
    tx: &Tx,
    organization: OrganizationId,
    resource: Place,
) -> Result<Vec<RequestId>, Error> {
    let changes_policies = requests::Column::Action.eq(Action::EnvironmentPolicyUpdate.key());
    let names_it = match resource {
        Place::Organization => changes_policies.clone(),
        Place::Project(id) => requests::Column::ProjectId.eq(id.0),
        Place::Environment(id) => requests::Column::EnvironmentId.eq(id.0),
        Place::Cluster(id) => requests::Column::ClusterId.eq(id.0),
    };
    let query = requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .filter(names_it.or(changes_policies));
    let mut ids = Vec::from_iter(fetch_ids(tx, query).await?.into_iter().map(|(_, id)| id));
    ids.sort();
    Ok(ids)
}

/// Runs a query, and returns the organization and id of each request that it finds.
pub(super) async fn fetch_ids(
    tx: &Tx,
    query: Select<requests::Entity>,
) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    let rows: Vec<(Uuid, Uuid)> = query
        .select_only()
        .columns([requests::Column::OrganizationId, requests::Column::Id])
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(organization, id)| (OrganizationId(organization), RequestId(id))).collect())
}

/// Builds the query for [`due`].
pub fn select_due(now: Timestamp, limit: u64) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .filter(requests::Column::Deadline.lte(now))
        .order_by_asc(requests::Column::Deadline)
        .limit(limit)
}

/// Builds a query for the requests in `state` that have at least one review.
pub fn select_with_reviews(state: StateName) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::State.eq(state.into_str()))
        .filter(correlated_exists(select_reviews()))
}
