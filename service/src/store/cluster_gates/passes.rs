//! Notes where a gate has passed a change that is no pipeline's release, such as a hotfix or a rollback by hand. The
//! next release there can undo it, although its comparison doesn't show that.

use crate::Error;
use crate::store::entities::events;
use crate::store::entities::gate_passes::{Column as C, Entity};
use crate::store::outgoing::slack;
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::ids::{EnvironmentId, OrganizationId, RequestId};
use governance::{Target, Timestamp};
use sea_orm::sea_query::{Expr, OnConflict, Query, SubQueryStatement};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Select,
};
use std::collections::BTreeSet;

/// Limits the requests that a release's page names.
const MAX_LISTED: u64 = 5;

/// Whether a change has passed since the base of a release, for its rows of `requests` and `change_summaries`.
pub(in crate::store) const HAS_PASSED_SINCE_BASE: &str = "COALESCE(\
    (SELECT MAX(passed.sequence) FROM gate_passes AS passed WHERE passed.environment_id = requests.environment_id) \
    >= (SELECT base.sequence FROM events AS base \
        WHERE base.request_id = change_summaries.base_id AND base.kind || '' = 'request.succeeded'), FALSE)";

/// The organization must be locked.
pub(crate) async fn record(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
    targets: &BTreeSet<Target>,
    now: Timestamp,
) -> Result<(), Error> {
    let environments = BTreeSet::from_iter(targets.iter().filter_map(|target| target.environment));
    let log = events::Entity::find().select_only().filter(events::Column::OrganizationId.eq(organization.0));
    let newest_event =
        Expr::from(SubQueryStatement::from(log.expr(events::Column::Sequence.into_expr().max()).into_query()));
    for environments in Vec::from_iter(environments).chunks(MAX_ROWS_PER_STATEMENT) {
        let mut insert = Query::insert();
        insert.into_table(Entity).columns([C::RequestId, C::EnvironmentId, C::Sequence]);
        for environment in environments {
            insert.values_panic([Expr::value(request.0), Expr::value(environment.0), newest_event.clone()]);
        }
        insert.on_conflict(OnConflict::columns([C::RequestId, C::EnvironmentId]).update_column(C::Sequence).to_owned());
        tx.execute(&insert).await?;
        slack::queue::updates_in_environments(tx, organization, environments, now).await?;
    }
    Ok(())
}

/// Selects the IDs of the last requests that have passed in the environment after the event with this sequence.
pub(in crate::store) fn select_since(environment: EnvironmentId, sequence: Expr) -> Select<Entity> {
    Entity::find()
        .select_only()
        .column(C::RequestId)
        .filter(C::EnvironmentId.eq(environment.0))
        .filter(C::Sequence.into_expr().gte(sequence))
        .order_by_desc(C::Sequence)
        .limit(MAX_LISTED)
}
