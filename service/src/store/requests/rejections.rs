//! Remembers a rejected release until its branch has deployed its commit. The rules are in [`ReleaseSource`].

use super::search::likely;
use super::{LoadedRequest, contenders, from_joined_rows, related};
use crate::Error;
use crate::store::database::json;
use crate::store::entities::request_origins;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{MAX_ROWS_PER_STATEMENT, Reader, Tx};
use governance::delivery::pipelines::ReleaseSource;
use governance::{Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, QueryFilter, QueryResult};
use uuid::Uuid;

/// Remembers a release that was just rejected, and forgets those that a success has included.
pub(super) async fn record(tx: &Tx, before: &LoadedRequest, after: &Request, now: Timestamp) -> Result<(), Error> {
    match (before.request.state.name(), after.state.name()) {
        (StateName::Pending, StateName::Rejected) if source(before)?.is_some() => {
            mark(tx, &[after.id.0], C::IsRememberedRejection, true).await
        }
        (StateName::Executing, StateName::Succeeded) => after_deployment(tx, before, now).await,
        _ => Ok(()),
    }
}

async fn after_deployment(tx: &Tx, release: &LoadedRequest, now: Timestamp) -> Result<(), Error> {
    let Some(deployed) = source(release)? else { return Ok(()) };
    let mut forgotten = Vec::new();
    let mut left_to_branch = Vec::new();
    for (row, rejected) in included_in(tx, release, now).await? {
        match rejected.after_deployment(&deployed) {
            Some(_) => left_to_branch.push(row.try_get_by("id")?),
            None => forgotten.push(row.try_get_by("id")?),
        }
    }

    mark(tx, &forgotten, C::IsRememberedRejection, false).await?;
    mark(tx, &left_to_branch, C::IsRejectionOfBranch, true).await
}

/// Returns the rejected releases that this one can include and that the reader can read, the newest first.
pub(crate) async fn read_included(
    tx: &Tx,
    reader: Reader,
    release: &LoadedRequest,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let rows = Vec::from_iter(included_in(tx, release, now).await?.into_iter().map(|(row, _)| row));
    from_joined_rows(tx, reader, &rows, now).await
}

/// Returns rows of [`related::select_whole`], so that one statement both finds and reads the rejections.
async fn included_in(
    tx: &Tx,
    release: &LoadedRequest,
    now: Timestamp,
) -> Result<Vec<(QueryResult, ReleaseSource)>, Error> {
    let Some((own, environment)) = source(release)?.zip(release.request.target.environment) else {
        return Ok(Vec::new());
    };
    // SQLite uses a partial index only if the query repeats its condition without parameters.
    let is_remembered = Expr::cust("requests.is_remembered_rejection")
        .and(C::EnvironmentId.eq(environment.0))
        .and(C::OrganizationId.eq(release.organization.0));
    // The rejections of deleted branches stay for good, so this skips them.
    let branch = release.hints.origin()?.and_then(|origin| origin.rank()).map(|rank| rank.branch);
    let is_in_reach = C::IsRejectionOfBranch.eq(false).or(C::Branch.is_null()).or(C::Branch.is_in(branch));
    let mut query = related::select_whole(is_remembered.and(likely(is_in_reach)), Expr::value(now));
    query
        .column((request_origins::Entity, request_origins::Column::Origin))
        .inner_join(request_origins::Entity, related::joins_request(request_origins::Column::RequestId));
    let key = release.request.supersede_key();
    let mut included = Vec::new();
    for row in tx.query_all(&query).await? {
        let rejected = contenders::from_row(&row, now)?;
        let origin = json::deserialize(&row.try_get_by::<String, _>("origin")?)?;
        let Some(mut source) = ReleaseSource::new(rejected.number, rejected.action, &origin) else { continue };
        if row.try_get_by("is_rejection_of_branch")? {
            source = source.limited_to_branch();
        }
        let is_same_part = rejected.key == key && !rejected.verified_run.is_other_leg(&release.request.verified_run);
        if is_same_part && own.can_include(&source) {
            included.push((row, source));
        }
    }
    Ok(included)
}

fn source(loaded: &LoadedRequest) -> Result<Option<ReleaseSource>, Error> {
    Ok(loaded.hints.origin()?.and_then(|origin| ReleaseSource::new(loaded.request.number, loaded.counts_as(), &origin)))
}

async fn mark(tx: &Tx, ids: &[Uuid], column: C, value: bool) -> Result<(), Error> {
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let update = Entity::update_many().col_expr(column, Expr::value(value));
        tx.write_later(update.filter(C::Id.is_in(ids.iter().copied()))).await?;
    }
    Ok(())
}
