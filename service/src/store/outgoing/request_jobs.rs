//! Stores the job that last opened or continued a request. The row is also the outbox of its re-runs, and is due while
//! the request can run. Before that, it's due for one check of its run. Lock the organization before you change a row.

use super::lease;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::code_host_tokens::Column as TokenColumn;
use crate::store::entities::request_jobs::{ActiveModel, Column as C, Entity, Model};
use crate::store::entities::requests;
use crate::store::identity::code_host_tokens::{self, CodeHostToken};
use crate::store::requests::LoadedRequest;
use crate::{Error, OrInternal};
use governance::delivery::pipelines::{JobLink, MAX_CLAIM_DELAY, Origin, Rerun, RerunFailure, VerifiedJob};
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::request::{Outcome, Request};
use governance::{StateName, Timestamp};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect,
    QueryTrait, Select, Set, UpdateMany,
};
use std::collections::BTreeMap;
use uuid::Uuid;

#[derive(Clone, Debug)]
pub(crate) struct RequestJob {
    pub request: RequestId,
    pub organization: OrganizationId,
    pub issuer: String,
    pub origin: Origin,
    /// The job's ID, as its ID token has it.
    pub id: u64,
    /// The member whom the ID token of the request's first job named.
    pub starter: Option<MemberId>,
    pub is_from_listed_bot: bool,
    /// Identifies a lease. A change of the request counts, too, so that it ends the lease.
    pub attempts: i32,
    pub rerun: Rerun,
}

impl RequestJob {
    pub fn link(&self) -> JobLink {
        JobLink { host: self.origin.host, url: self.origin.job_url(self.id) }
    }
}

fn from_row(row: Model) -> Result<RequestJob, Error> {
    let rerun = Rerun {
        next_at: row.next_at,
        ready_at: row.ready_at,
        started_at: row.started_at,
        failure: row.failure,
        delay: row.delay,
        is_readable: row.is_readable,
        posts: json::deserialize(&row.posts)?,
    };
    Ok(RequestJob {
        request: RequestId(row.id),
        organization: OrganizationId(row.organization_id),
        issuer: row.issuer,
        origin: json::deserialize(&row.origin)?,
        id: row.job_id.unsigned_abs(),
        starter: row.starter_id.map(MemberId),
        is_from_listed_bot: row.is_from_listed_bot,
        attempts: row.attempts,
        rerun,
    })
}

/// Whether a job could claim the request, as far as its row tells.
pub(crate) fn is_ready(request: &Request) -> bool {
    request.state.name() == StateName::Approved && request.wait.is_none() && request.takes_turns()
}

/// Stores the job of a request, unless its ID token lacks the job or the run. A later job keeps the first one's starter.
///
/// A job is stored only for its first request. If it has deployed to staging and then waits for production, a re-run
/// would deploy to staging again.
pub(crate) async fn remember(
    tx: &Tx,
    loaded: &LoadedRequest,
    job: &VerifiedJob,
    starter: Option<MemberId>,
) -> Result<(), Error> {
    let Some(job_id) = job.id.and_then(|id| i64::try_from(id).ok()) else { return Ok(()) };
    let Some(origin @ Origin { run_url: Some(run), .. }) = &job.origin else { return Ok(()) };
    let of_run = Entity::find().filter(C::OrganizationId.eq(loaded.organization.0)).filter(C::Run.eq(run));
    if of_run.filter(C::JobId.eq(job_id)).one(&**tx).await?.is_some() {
        return Ok(());
    }
    let row = ActiveModel {
        id: Set(loaded.request.id.0),
        organization_id: Set(loaded.organization.0),
        issuer: Set(job.issuer.clone()),
        run: Set(run.clone()),
        origin: Set(json::serialize(origin)?),
        job_id: Set(job_id),
        starter_id: Set(starter.map(|id| id.0)),
        is_from_listed_bot: Set(job.is_from_listed_bot),
        attempts: Set(0),
        next_at: Set(None),
        ready_at: Set(None),
        started_at: Set(None),
        failure: Set(None),
        posts: Set("[]".to_owned()),
        commit_link: Set(origin.commit_url.clone()),
        is_readable: Set(false),
        delay: Set(None),
    };
    let replace_job =
        OnConflict::column(C::Id).update_columns([C::Issuer, C::Run, C::Origin, C::CommitLink, C::JobId]).to_owned();
    Ok(tx.write_later(Entity::insert(row).on_conflict(replace_job)).await?)
}

/// Begins a round when an outcome makes the request ready, and ends it when the request no longer is.
pub(in crate::store) async fn sync_with_request(
    tx: &Tx,
    before: &LoadedRequest,
    outcome: &Outcome,
) -> Result<(), Error> {
    let is_now_ready = is_ready(&outcome.request);
    if before.hints.origin.is_none() || is_now_ready == is_ready(&before.request) {
        return Ok(());
    }
    match outcome.events().last() {
        Some(event) if is_now_ready => {
            begin_round(tx, before, event.at).await?;
            let end_of_wait = before.request.wait.and_then(|wait| wait.until);
            keep_overdue(tx, before.request.id, end_of_wait.unwrap_or(event.at), event.at).await
        }
        Some(event) if outcome.request.wait.is_some() => {
            end_round(tx, before.request.id).await?;
            plan_check(tx, before, event.at).await
        }
        _ => end_round(tx, before.request.id).await,
    }
}

/// Gives a waiting job the time to claim first. Does nothing without a usable token.
pub(crate) async fn begin_round(tx: &Tx, loaded: &LoadedRequest, now: Timestamp) -> Result<(), Error> {
    Ok(tx.write_later(plan_look(loaded, now + MAX_CLAIM_DELAY)).await?)
}

/// Lets the worker check that the token can read the run of a request that can't run yet.
pub(crate) async fn plan_check(tx: &Tx, loaded: &LoadedRequest, now: Timestamp) -> Result<(), Error> {
    Ok(tx.write_later(plan_look(loaded, now).filter(C::IsReadable.eq(false))).await?)
}

fn plan_look(loaded: &LoadedRequest, at: Timestamp) -> UpdateMany<Entity> {
    let issuers = code_host_tokens::select_usable(loaded.organization).select_only().column(TokenColumn::Issuer);
    reset_round(Some(at)).filter(C::Id.eq(loaded.request.id.0)).filter(C::Issuer.in_subquery(issuers.into_query()))
}

/// Dates a new round back if its wait should have been looked at during an outage, so that the round is overdue, too.
pub(crate) async fn keep_overdue(tx: &Tx, request: RequestId, due_at: Timestamp, now: Timestamp) -> Result<(), Error> {
    if !Rerun::is_overdue(due_at, now) {
        return Ok(());
    }
    let update = Entity::update_many().col_expr(C::NextAt, Expr::value(due_at));
    Ok(tx.write_later(update.filter(C::Id.eq(request.0)).filter(C::NextAt.is_not_null())).await?)
}

async fn end_round(tx: &Tx, request: RequestId) -> Result<(), Error> {
    Ok(tx.write_later(reset_round(None).filter(C::Id.eq(request.0))).await?)
}

/// Tries a new token: begins another round where one has failed, and checks the runs of requests that can't run yet.
/// After an outage or a job that has started, people decide.
pub(crate) async fn try_new_token(tx: &Tx, token: &CodeHostToken) -> Result<(), Error> {
    let CodeHostToken { organization, issuer, .. } = token;
    let due =
        reset_round(Some(token.saved_at)).filter(C::OrganizationId.eq(organization.0)).filter(C::Issuer.eq(issuer));
    let has_other_failure = C::Failure.ne(RerunFailure::Outage.describe(token.host));
    due.clone().filter(has_other_failure).filter(C::StartedAt.is_null()).exec(&**tx).await?;
    let waiting = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(Expr::cust("(state = 'pending' OR (state = 'approved' AND wait_state IS NOT NULL))"));
    let unchecked = due.col_expr(C::IsReadable, Expr::value(false));
    unchecked.filter(C::Id.in_subquery(waiting.into_query())).exec(&**tx).await?;
    Ok(())
}

fn reset_round(next_at: Option<Timestamp>) -> UpdateMany<Entity> {
    Entity::update_many()
        .col_expr(C::NextAt, Expr::value(next_at))
        .col_expr(C::ReadyAt, Expr::value(None::<Timestamp>))
        .col_expr(C::StartedAt, Expr::value(None::<Timestamp>))
        .col_expr(C::Failure, Expr::value(None::<String>))
        .col_expr(C::Delay, Expr::value(None::<String>))
        .col_expr(C::Attempts, sea_orm::ExprTrait::add(Expr::col(C::Attempts), 1))
}

/// Stores the lease and the progress of the re-run.
pub(crate) async fn update(tx: &Tx, job: &RequestJob) -> Result<(), Error> {
    let row = ActiveModel {
        job_id: Set(i64::try_from(job.id).or_internal()?),
        is_readable: Set(job.rerun.is_readable),
        delay: Set(job.rerun.delay.clone()),
        attempts: Set(job.attempts),
        next_at: Set(job.rerun.next_at),
        ready_at: Set(job.rerun.ready_at),
        started_at: Set(job.rerun.started_at),
        failure: Set(job.rerun.failure.clone()),
        posts: Set(json::serialize(&job.rerun.posts)?),
        ..Default::default()
    };
    Entity::update_many().set(row).filter(C::Id.eq(job.request.0)).exec(&**tx).await?;
    Ok(())
}

async fn load(tx: &Tx, query: Select<Entity>) -> Result<Vec<RequestJob>, Error> {
    query.all(&**tx).await?.into_iter().map(from_row).collect()
}

pub(crate) async fn find(tx: &Tx, request: RequestId) -> Result<Option<RequestJob>, Error> {
    Ok(load(tx, Entity::find_by_id(request.0)).await?.pop())
}

/// Also returns whether the job's issuer has a usable token.
pub(crate) async fn find_with_token(tx: &Tx, loaded: &LoadedRequest) -> Result<Option<(RequestJob, bool)>, Error> {
    let issuers = code_host_tokens::select_usable(loaded.organization).select_only().column(TokenColumn::Issuer);
    let query =
        Entity::find_by_id(loaded.request.id.0).expr_as(C::Issuer.in_subquery(issuers.into_query()), "has_token");
    let Some(row) = tx.query_all(&query.into_query()).await?.pop() else { return Ok(None) };
    Ok(Some((from_row(Model::from_query_result(&row, "")?)?, row.try_get_by("has_token").or_internal()?)))
}

pub(in crate::store) async fn find_many(tx: &Tx, requests: Vec<Uuid>) -> Result<BTreeMap<Uuid, RequestJob>, Error> {
    if requests.is_empty() {
        return Ok(BTreeMap::new());
    }
    let jobs = load(tx, Entity::find().filter(C::Id.is_in(requests))).await?;
    Ok(jobs.into_iter().map(|job| (job.request.0, job)).collect())
}

/// Returns the jobs that Countersign has re-run in a run, or for a repository's commit.
pub(crate) async fn rerun_in(
    tx: &Tx,
    organization: OrganizationId,
    issuer: &str,
    run: &str,
    commit_url: Option<&str>,
) -> Result<Vec<RequestJob>, Error> {
    // Each side names the organization, so that it can use its own index.
    let own = |condition: Expr| Condition::all().add(C::OrganizationId.eq(organization.0)).add(condition);
    let of_commit = commit_url.map(|url| own(C::CommitLink.eq(url)));
    let query = Entity::find().filter(Condition::any().add(own(C::Run.eq(run))).add_option(of_commit));
    load(tx, query.filter(C::Issuer.eq(issuer)).filter(C::Posts.ne("[]"))).await
}

/// Returns the run, the organization and the request of each due row outside the `busy` runs, the oldest first.
pub(crate) async fn due(
    tx: &Tx,
    now: Timestamp,
    busy: &[String],
    limit: u64,
) -> Result<Vec<(String, Uuid, Uuid)>, Error> {
    let rows = Entity::find().select_only().columns([C::Run, C::OrganizationId, C::Id]);
    let due = rows.filter(lease::is_due(now)).filter(C::Run.is_not_in(busy));
    Ok(due.order_by_asc(C::NextAt).limit(limit).into_tuple().all(&**tx).await?)
}

pub(crate) async fn postpone(tx: &Tx, request: RequestId, now: Timestamp, until: Timestamp) -> Result<(), Error> {
    // With a new time, an overdue look would start the job after all.
    let planned_at = find(tx, request).await?.and_then(|job| job.rerun.next_at);
    if planned_at.is_some_and(|at| Rerun::is_overdue(at, now)) {
        return Ok(());
    }
    lease::postpone::<Entity>(tx, C::Id.eq(request.0), now, until).await
}
