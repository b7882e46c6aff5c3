//! Finds the events that changed the protection of one resource.

use super::{build_views, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{Column as C, Entity};
use crate::store::entities::schedule_versions;
use crate::store::requests::search::{containing, likely};
use governance::event::EventKind as K;
use governance::ids::OrganizationId;
use governance::organization::resources::{Environment, Target};
use governance::wire::events::EventView;
use governance::{Facts, Place};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, Condition, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Select,
};
use std::collections::BTreeSet;

/// Each of them is a parameter of the search, and databases limit those.
const MAX_PROTECTION_CHANGES: u64 = 20_000;

/// Each of them adds a condition to the query, and SQLite limits those.
const MAX_UNBOUND_POLICIES: u64 = 100;

const BINDINGS: &[K] = &[K::BindingCreated, K::BindingChanged, K::BindingRemoved];
const SCHEDULES: &[K] = &[K::ScheduleCreated, K::ScheduleChanged, K::ScheduleArchived];
/// Names and labels decide which policies match.
const RESOURCES: &[K] = &[
    K::EnvironmentCreated,
    K::EnvironmentChanged,
    K::EnvironmentLabelled,
    K::EnvironmentFrozen,
    K::EnvironmentUnfrozen,
    K::ClusterChanged,
    K::ClusterLabelled,
    K::ClusterGateChanged,
];
const POLICIES: &[K] = &[K::PolicyChanged, K::PolicyArchived];

/// Returns the events before the sequence number `before`, the newest first.
pub async fn for_place(
    tx: &Tx,
    organization: OrganizationId,
    place: Place,
    facts: &Facts,
    before: Option<i64>,
    limit: u64,
) -> Result<Vec<EventView>, Error> {
    let query = select(tx, organization, &[place.target(&facts.resources)], facts)
        .await?
        .apply_if(before, |query, before| query.filter(likely(C::Sequence.lt(before))))
        .limit(limit);
    build_views(tx, rows::read(tx, query.as_query()).await?, &facts.roster).await
}

/// Returns the sequence numbers of the events that changed the protection of a target, or of an environment within it.
pub(crate) async fn protection_changes(
    tx: &Tx,
    organization: OrganizationId,
    target: Target,
    facts: &Facts,
) -> Result<Vec<i64>, Error> {
    let is_within = |one: &&Environment| {
        target.environment.is_none_or(|id| id == one.id)
            && target.project.is_none_or(|id| id == one.project)
            && target.cluster.is_none_or(|id| Some(id) == one.cluster)
    };
    let mut targets = Vec::from_iter(facts.resources.environments().filter(is_within).map(Target::for_environment));
    if target.environment.is_none() || targets.is_empty() {
        targets.push(target);
    }
    let query = select(tx, organization, &targets, facts).await?.select_only().column(C::Sequence);
    // An environment can have been created on another cluster.
    let query = query.filter(likely(C::Kind.ne(K::EnvironmentCreated.key())));
    Ok(query.limit(MAX_PROTECTION_CHANGES).into_tuple().all(&**tx).await?)
}

/// Selects the events, the newest first. They include the versions of policies and schedules that reached a target only
/// earlier, because one of those can have removed its protection.
async fn select(
    tx: &Tx,
    organization: OrganizationId,
    targets: &[Target],
    facts: &Facts,
) -> Result<Select<Entity>, Error> {
    let resources = &facts.resources;
    let is_kind = |kinds: &[K]| C::Kind.is_in(kinds.iter().map(|kind| kind.key()));
    let has = |text: String| containing(C::Happening.into_expr(), &text);
    let places = BTreeSet::from_iter(targets.iter().flat_map(|target| Place::for_target(target, resources)));
    let is_there = is_at_one_of(&places);
    let marks = Vec::from_iter(places.iter().map(|place| mark(*place)));
    // The evidence of an archived policy lists the bindings that ended with it.
    let archives = Entity::find()
        .select_only()
        .columns([C::Sequence, C::Happening])
        .filter(C::OrganizationId.eq(organization.0))
        .filter(is_kind(&[K::PolicyArchived]));
    let mut archives = archives.into_tuple::<(i64, String)>().all(&**tx).await?;
    archives.retain(|(_, happening)| marks.iter().any(|mark| happening.contains(mark)));
    let archived = C::Sequence.is_in(archives.iter().map(|(sequence, _)| *sequence));
    let ended = Condition::any().add(is_there.clone().and(is_kind(&[K::BindingRemoved]))).add(archived.clone());
    let mut wanted = Condition::any().add(is_there.and(is_kind(&[BINDINGS, RESOURCES].concat()))).add(archived);
    for policy in &facts.policies.policies {
        if facts.policies.bindings_of(policy.id).any(|own| places.contains(&own.place)) {
            let is_named =
                has(format!("\"id\":\"{}\"", policy.id)).or(C::Subject.eq(format!("policy {}", policy.template.name)));
            wanted = wanted.add(is_kind(&[K::PolicyChanged]).and(is_named));
        }
    }
    let unbound = Entity::find()
        .select_only()
        .column(C::Subject)
        .column_as(C::Sequence.max(), "sequence")
        .filter(C::OrganizationId.eq(organization.0))
        .filter(is_kind(&[K::BindingRemoved, K::PolicyArchived]))
        .filter(likely(ended))
        .group_by(C::Subject)
        .order_by_desc(C::Sequence.max())
        .limit(MAX_UNBOUND_POLICIES);
    for (subject, until) in unbound.into_tuple::<(String, i64)>().all(&**tx).await? {
        wanted = wanted.add(is_kind(&[K::PolicyChanged]).and(C::Subject.eq(subject)).and(C::Sequence.lt(until)));
    }
    let versions =
        schedule_versions::Entity::find().filter(schedule_versions::Column::OrganizationId.eq(organization.0));
    let mut subjects = BTreeSet::new();
    for row in versions.all(&**tx).await? {
        let mut then = crate::store::policies::schedules::parse_content(&row)?;
        // A wider target can get environments of any name, so a limit doesn't rule it out.
        if targets.iter().any(|target| target.environment.is_none()) {
            then.environments.clear();
        }
        if then.mode_at(targets, resources).is_none() {
            continue;
        }
        let now = resources.schedules().iter().find(|bound| bound.id == then.id);
        subjects.extend(now.into_iter().chain([&then]).map(|bound| format!("schedule {}", bound.schedule.name)));
    }
    Ok(Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .filter(is_kind(&[BINDINGS, SCHEDULES, RESOURCES, POLICIES].concat()))
        .filter(likely(wanted.add(is_kind(SCHEDULES).and(C::Subject.is_in(subjects)))))
        // Without the addition, the database would scan the whole log in its order, instead of these rare kinds.
        .order_by_desc(C::Sequence.into_expr().add(0)))
}

/// Matches the events whose narrowest resource is one of these. The organization is always among them.
fn is_at_one_of(places: &BTreeSet<Place>) -> Expr {
    let (mut projects, mut clusters, mut environments) = (Vec::new(), Vec::new(), Vec::new());
    for place in places {
        match place {
            Place::Organization => {}
            Place::Project(id) => projects.push(id.0),
            Place::Cluster(id) => clusters.push(id.0),
            Place::Environment(id) => environments.push(id.0),
        }
    }
    let at_organization = C::ProjectId.is_null().and(C::ClusterId.is_null());
    let is_wider = at_organization.or(C::ProjectId.is_in(projects)).or(C::ClusterId.is_in(clusters));
    C::EnvironmentId.is_in(environments).or(C::EnvironmentId.is_null().and(is_wider))
}

/// Returns the text of a binding to this place, as an event stores it.
fn mark(place: Place) -> String {
    format!(r#""place":{},"policy":"#, serde_json::json!(place))
}
