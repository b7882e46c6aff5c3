//! Finds the events of one policy and its bindings.

use super::{build_views, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::audit::baselines::lacks_evidence;
use crate::store::entities::events::{Column as C, Entity};
use crate::store::policies::{self, PolicyRecord};
use crate::store::requests::search::{containing, likely};
use governance::event::EventKind;
use governance::ids::OrganizationId;
use governance::organization::people::Roster;
use governance::wire::events::EventView;
use sea_orm::{ColumnTrait, Condition, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait};

const KINDS: [EventKind; 7] = [
    EventKind::PolicyCreated,
    EventKind::PolicyChanged,
    EventKind::PolicyArchived,
    EventKind::BindingCreated,
    EventKind::BindingChanged,
    EventKind::BindingRemoved,
    EventKind::ProjectDeleted,
];

/// The number of a policy's first versions whose names identify it in events without evidence.
const MAX_NAMED_VERSIONS: u32 = 200;

/// Returns the events before the sequence number `before`, the newest first.
pub async fn for_policy(
    tx: &Tx,
    organization: OrganizationId,
    policy: &PolicyRecord,
    before: Option<i64>,
    limit: u64,
    roster: &Roster,
) -> Result<Vec<EventView>, Error> {
    // Another policy can have had the same name at another time.
    let (mut by_name, mut until) = (Condition::any(), policy.archived_at);
    for version in policies::versions(tx, policy.id, Some(MAX_NAMED_VERSIONS + 1), MAX_NAMED_VERSIONS.into()).await? {
        let named = C::Subject.eq(format!("policy {}", version.template.name)).and(C::At.gte(version.saved_at));
        by_name = by_name
            .add(Condition::all().add(named).add_option(until.replace(version.saved_at).map(|until| C::At.lte(until))));
    }
    let has = |text: String| containing(C::Happening.into_expr(), &text);
    let older = Condition::all().add(by_name).add(lacks_evidence());
    let by_id = has(format!("\"id\":\"{}\"", policy.id)).or(has(format!("\"policy\":\"{}\"", policy.id)));
    let query = Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Kind.is_in(KINDS.map(EventKind::key)))
        .filter(likely(Condition::any().add(by_id).add(older)))
        .apply_if(before, |query, before| query.filter(likely(C::Sequence.lt(before))))
        // Without the addition, the database would scan the whole log in its order, instead of these rare kinds.
        .order_by_desc(C::Sequence.into_expr().add(0))
        .limit(limit);
    build_views(tx, rows::read(tx, query.as_query()).await?, roster).await
}
