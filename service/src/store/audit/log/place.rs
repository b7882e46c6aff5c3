//! Finds the events that changed or skipped the protection of one resource.

use super::search::{belongs_to, has_sequence};
use super::{build_views, rows, target_history};
use crate::store::Tx;
use crate::store::entities::events::{Column as C, Entity};
use crate::store::entities::schedule_versions;
use crate::store::requests::search::likely;
use crate::{Error, OrInternal};
use governance::event::EventKind as K;
use governance::ids::OrganizationId;
use governance::organization::resources::{Resources, Target};
use governance::wire::events::EventView;
use governance::{Facts, Place};
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Returns the changes of protection, and the break-glass sessions with their uses, before the sequence number
/// `before`. The newest comes first.
pub async fn for_place(
    tx: &Tx,
    organization: OrganizationId,
    place: Place,
    facts: &Facts,
    before: Option<i64>,
    limit: u64,
) -> Result<Vec<EventView>, Error> {
    let before = before.unwrap_or(i64::MAX);
    let count = usize::try_from(limit).or_internal()?;
    let history = target_history(tx, organization).await?;
    let schedules = schedule_names(tx, organization, &[place.target(&facts.resources)], &facts.resources).await?;
    let known = history.of_resource(place, &facts.policies, &schedules);
    let newest = known.iter().rev().map(|event| event.cast_signed()).filter(|event| *event < before).take(count);

    let events = Entity::find().filter(C::OrganizationId.eq(organization.0));
    let uses = events
        .clone()
        .filter(C::Kind.eq(K::BreakGlassBypassed.key()))
        .filter(likely(C::Sequence.lt(before)))
        .apply_if(place.id(), |query, _| query.filter(belongs_to(&BTreeSet::from([place]))))
        // Without the addition, the database could scan the whole log in its order, instead of this rare kind.
        .order_by_desc(C::Sequence.into_expr().add(0))
        .limit(limit);

    let mut found = rows::read(tx, events.filter(has_sequence(newest)).as_query()).await?;
    found.extend(rows::read(tx, uses.as_query()).await?);
    found.sort_by_key(|row| Reverse(row.sequence));
    found.truncate(count);
    build_views(tx, found, &facts.roster).await
}

/// Returns every name of the schedules that reach one of the targets, or did in an earlier version.
pub(super) async fn schedule_names(
    tx: &Tx,
    organization: OrganizationId,
    targets: &[Target],
    resources: &Resources,
) -> Result<BTreeSet<String>, Error> {
    let versions =
        schedule_versions::Entity::find().filter(schedule_versions::Column::OrganizationId.eq(organization.0));
    let mut names = BTreeSet::new();
    for row in versions.all(&**tx).await? {
        let mut then = crate::store::policies::schedules::parse_content(&row)?;
        // A wider target can get environments of any name, so a limit doesn't rule it out.
        if targets.iter().any(|target| target.environment.is_none()) {
            then.environments.clear();
        }
        if then.mode_at(targets, resources).is_some() {
            let now = resources.schedules().iter().find(|bound| bound.id == then.id);
            names.extend(now.into_iter().chain([&then]).map(|bound| bound.schedule.name.clone()));
        }
    }
    Ok(names)
}
