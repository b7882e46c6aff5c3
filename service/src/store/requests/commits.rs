//! Stores the commits of deployments in the rows of their summaries, so that they're deleted with the payload.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::change_summaries::{Column as C, Entity};
use governance::delivery::pipelines::CommitRange;
use governance::ids::RequestId;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect, Select};

/// The organization must be locked.
pub(crate) async fn save(tx: &Tx, id: RequestId, range: Option<&CommitRange>) -> Result<(), Error> {
    let update = Entity::update_many().col_expr(C::Commits, Expr::value(range.map(json::serialize).transpose()?));
    Ok(tx.write_later(update.filter(C::RequestId.eq(id.0))).await?)
}

/// Returns the stored commits, even if their base is out of date.
pub(crate) async fn find(tx: &Tx, id: RequestId) -> Result<Option<CommitRange>, Error> {
    fetch(tx, Entity::find_by_id(id.0)).await
}

/// Returns `None` while the base is in doubt, or a new one is due. Check who can see the result.
pub(crate) async fn find_current(tx: &Tx, id: RequestId) -> Result<Option<CommitRange>, Error> {
    fetch(tx, Entity::find_by_id(id.0).filter(C::CompareAt.is_null()).filter(C::BaseDoubt.is_null())).await
}

async fn fetch(tx: &Tx, query: Select<Entity>) -> Result<Option<CommitRange>, Error> {
    let stored: Option<Option<String>> = query.select_only().column(C::Commits).into_tuple().one(&**tx).await?;
    stored.flatten().as_deref().map(json::deserialize).transpose()
}
