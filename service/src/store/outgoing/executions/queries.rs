//! Loads, locks and updates executions.

use super::{C, Execution, from_row, rows, to_row};
use crate::store::entities::requests;
use crate::store::organization::actions;
use crate::store::{RelatedRowHints, Tx};
use crate::{Error, OrInternal};
use governance::Action;
use governance::ids::{ExecutionId, ExecutorId, RequestId};
use governance::wire::requests::RequestRef;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeMap;

pub async fn find_by_request(tx: &Tx, request: RequestId) -> Result<Option<Execution>, Error> {
    rows::Entity::find().filter(C::RequestId.eq(request.0)).one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}

/// Like [`find_by_request`], but skips the query if `hints` shows that the request has no execution, as most don't.
pub async fn find_if_hinted(tx: &Tx, request: RequestId, hints: &RelatedRowHints) -> Result<Option<Execution>, Error> {
    if hints.has_execution { find_by_request(tx, request).await } else { Ok(None) }
}

pub async fn find_by_callback_hash(tx: &Tx, hash: &str) -> Result<Option<Execution>, Error> {
    rows::Entity::find().filter(C::CallbackHash.eq(hash)).one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}

/// Loads an execution and locks it for update. Returns `None` if it has been deleted.
pub async fn lock(tx: &Tx, id: ExecutionId) -> Result<Option<Execution>, Error> {
    rows::Entity::find_by_id(id.0).lock_exclusive().one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}

/// Saves an execution. Call [`lock`] first.
pub async fn update(tx: &Tx, execution: &Execution) -> Result<(), Error> {
    to_row(tx, execution)?.into_active_model().reset_all().update(&**tx).await?;
    Ok(())
}

/// The summary of a request in an executor's list of executions.
#[derive(Clone, Debug)]
pub struct ExecutionRequestSummary {
    pub request: RequestRef,
    pub action: Action,
    /// The action's phrase that precedes the target's name in a headline, such as "Deploy release to".
    pub verb: String,
    /// The target's display name.
    pub target: String,
}

/// Returns an executor's latest executions with their requests, newest first.
pub async fn list_for_executor(
    tx: &Tx,
    id: ExecutorId,
    limit: u64,
) -> Result<Vec<(ExecutionRequestSummary, Execution)>, Error> {
    let query = rows::Entity::find().filter(C::ExecutorId.eq(id.0)).order_by_desc(C::Id).limit(limit);
    let found = query.all(&**tx).await?;
    let summaries = requests::Entity::find().filter(requests::Column::Id.is_in(found.iter().map(|row| row.request_id)));
    let summaries = summaries.all(&**tx).await?.into_iter().map(|row| {
        let number = u64::try_from(row.number).or_internal()?;
        let request = RequestRef { id: RequestId(row.id), number };
        let (action, definition) = actions::parse_with_definition(&row.action, row.action_definition.as_deref())?;
        Ok((
            row.id,
            ExecutionRequestSummary { request, action, verb: definition.verb.into_owned(), target: row.target_name },
        ))
    });
    let mut summaries = summaries.collect::<Result<BTreeMap<_, _>, Error>>()?;
    let pairs = found.into_iter().filter_map(|row| Some((summaries.remove(&row.request_id)?, row)));
    pairs.map(|(summaries, row)| Ok((summaries, from_row(tx, row)?))).collect()
}
