//! Remembers a rejected release until a deployment has included its commit. The rule is [`ReleaseSource::can_include`].

use super::{LoadedRequest, contenders, from_joined_rows, related};
use crate::Error;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{MAX_ROWS_PER_STATEMENT, Reader, Tx};
use governance::pipelines::ReleaseSource;
use governance::{Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use uuid::Uuid;

/// Limits the rejections that are read. The reader may not be able to read the newest.
const MAX_READ: usize = 5;

/// Remembers a release that was just rejected, and forgets those that a success has included.
pub(super) async fn record(tx: &Tx, before: &LoadedRequest, after: &Request, now: Timestamp) -> Result<(), Error> {
    match (before.request.state.name(), after.state.name()) {
        (StateName::Pending, StateName::Rejected) if source(before)?.is_some() => mark(tx, &[after.id.0], true).await,
        (StateName::Executing, StateName::Succeeded) => mark(tx, &included_in(tx, before, now).await?, false).await,
        _ => Ok(()),
    }
}

/// Returns the rejected releases that this one can include and that the reader can read, the newest first.
pub(crate) async fn read_included(
    tx: &Tx,
    reader: Reader,
    release: &LoadedRequest,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let mut ids = included_in(tx, release, now).await?;
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    ids.truncate(MAX_READ);
    let found = tx.query_all(&related::select_whole(C::Id.is_in(ids), Expr::value(now))).await?;
    from_joined_rows(tx, reader, &found, now).await
}

/// The newest comes first.
async fn included_in(tx: &Tx, release: &LoadedRequest, now: Timestamp) -> Result<Vec<Uuid>, Error> {
    let Some((own, environment)) = source(release)?.zip(release.request.target.environment) else {
        return Ok(Vec::new());
    };
    // SQLite uses a partial index only if the query repeats its condition without parameters.
    let remembered = contenders::select(release.organization).filter(Expr::cust("is_remembered_rejection"));
    let mut found =
        contenders::fetch_with_origins(tx, remembered.filter(C::EnvironmentId.eq(environment.0)), now).await?;
    let key = release.request.supersede_key();
    found.retain(|(rejected, origin)| {
        let is_same_part = rejected.key == key && !rejected.lineage.is_other_leg(&release.hints.lineage);
        let source = ReleaseSource::new(rejected.number, rejected.action, origin);
        is_same_part && source.is_some_and(|source| own.can_include(&source))
    });
    found.sort_by_key(|(rejected, _)| std::cmp::Reverse(rejected.number));
    Ok(found.into_iter().map(|(rejected, _)| rejected.id.0).collect())
}

fn source(loaded: &LoadedRequest) -> Result<Option<ReleaseSource>, Error> {
    let Request { number, action, .. } = loaded.request;
    Ok(loaded.hints.origin()?.and_then(|origin| ReleaseSource::new(number, action, &origin)))
}

async fn mark(tx: &Tx, ids: &[Uuid], is_remembered: bool) -> Result<(), Error> {
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let update = Entity::update_many().col_expr(C::IsRememberedRejection, Expr::value(is_remembered));
        tx.write_later(update.filter(C::Id.is_in(ids.iter().copied()))).await?;
    }
    Ok(())
}
