//! Loads the changes to open requests and applies them to the cache.

use super::{AnswerCache, CachedRequest, NewestEvent, OpenRequests, PoliciesByVersion, PolicyVersionKey};
use crate::store::database::json;
use crate::store::entities::{
    co_requesters, events, organizations, pending_policies, policy_versions, request_reminders, requests, reviews,
};
use crate::store::organization::{actions, facts};
use crate::store::requests::search::likely;
use crate::store::requests::{overtaking, superseding};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Error, OrInternal};
use governance::event::EventKind;
use governance::gate::access_scope;
use governance::ids::{ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId, RequestId, TemplateId};
use governance::organization::grants::AccessScope;
use governance::policy::reminders::Stage;
use governance::policy::{Approval, Policy};
use governance::request::RELEASE_ACTIONS;
use governance::{Action, Executor, StateName, Target, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, FromQueryResult, JoinType, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;
use uuid::Uuid;

/// The states that aren't final.
const OPEN_STATES: [StateName; 3] = [StateName::Pending, StateName::Approved, StateName::Executing];

/// If the cache is more events behind than this, all requests are reloaded.
const MAX_EVENTS_BEHIND: i64 = 1_000;

/// The number of requests per query. With many more, PostgreSQL scans all reviews instead of using the index.
const LOAD_BATCH_SIZE: usize = 128;

/// The changes to open requests since the cache's newest event.
pub(super) struct OpenRequestsDelta {
    newest_event: NewestEvent,
    /// The ids of the changed requests. `None` means a full reload.
    changed: Option<BTreeSet<RequestId>>,
    /// The changed requests that are still open.
    requests: Vec<CachedRequest>,
    /// The pending policies of `requests`.
    policies: PoliciesByVersion,
}

impl OpenRequestsDelta {
    /// Loads the changes that the transaction sees and `current_cache` lacks.
    pub(super) async fn load(tx: &Tx, row: &organizations::Model, current_cache: &OpenRequests) -> Result<Self, Error> {
        let (organization, latest_sequence) = (OrganizationId(row.id), row.event_sequence);
        let since = current_cache.newest_event;
        let from = since
            .map_or(latest_sequence, |since| since.sequence)
            .clamp(latest_sequence - MAX_EVENTS_BEHIND, latest_sequence);
        let events = events_between(tx, organization, from, latest_sequence).await?;
        let is_contiguous = since.is_some_and(|since| events.first().is_some_and(|event| event.id == since.id));
        let id = events.last().map(|event| event.id).unwrap_or_default();
        let mut changed = None;
        if is_contiguous {
            let new_events = &events[1..];
            let with_kinds = new_events.iter().map(|event| (event.request_id, event.kind.clone())).collect();
            let mut ids = BTreeSet::from_iter(overtaking::changed_by(tx, with_kinds).await?);
            ids.extend(replacements_affected_by(new_events, current_cache));
            changed = Some(ids);
        }
        let newest =
            NewestEvent { sequence: latest_sequence, id, latest_event_at: row.event_at, read_at: Instant::now() };
        let mut delta =
            Self { newest_event: newest, changed, requests: Vec::new(), policies: PoliciesByVersion::new() };
        if delta.changed.as_ref().is_some_and(BTreeSet::is_empty) {
            return Ok(delta);
        }
        let ids: Vec<Uuid> = match &delta.changed {
            Some(changed) => changed.iter().map(|id| id.0).collect(),
            None => open_request_ids(tx, organization).await?,
        };
        for ids in ids.chunks(LOAD_BATCH_SIZE) {
            delta.requests.extend(load_open_requests(tx, organization, ids, row.event_at.unwrap_or_default()).await?);
        }
        let awaited: BTreeSet<PolicyVersionKey> =
            delta.requests.iter().flat_map(|request| &request.pending_policies).copied().collect();
        let current = facts::policy_set(tx, organization).await?;
        let mut missing = Vec::new();
        for key in awaited {
            let has_same_version = |policy: &&Policy| i64::from(policy.version) == i64::from(key.1);
            let from_facts = || current.policy(key.0).filter(has_same_version).cloned().map(Arc::new);
            // If a failover lost events, ignore cached policies: an id and version might now mean another policy.
            let cached = current_cache.policies.get(&key).filter(|_| is_contiguous).cloned();
            if let Some(policy) = cached.or_else(from_facts) {
                delta.policies.insert(key, policy);
            } else {
                missing.push(key);
            }
        }
        delta.policies.extend(load_policy_versions(tx, missing).await?);
        Ok(delta)
    }

    pub(super) fn apply_to(mut self, cache: &mut OpenRequests) {
        match self.changed {
            Some(changed) => {
                cache.requests.retain(|request| !changed.contains(&RequestId(request.id)));
                changed.iter().for_each(|id| _ = cache.numbers.remove(&id.0));
            }
            None => {
                cache.requests.clear();
                cache.numbers.clear();
                cache.policies.clear();
            }
        }
        self.requests.sort_unstable_by_key(|request| request.number);
        for request in self.requests {
            cache.numbers.insert(request.id, request.number);
            let index = cache.requests.partition_point(|other| other.number < request.number);
            cache.requests.insert(index, CachedRequest { slot: cache.slot_count, ..request });
            cache.slot_count += 1;
        }
        // Renumber the slots once more than half are unused.
        if cache.slot_count > 2 * cache.requests.len() {
            cache.requests.iter_mut().enumerate().for_each(|(slot, request)| request.slot = slot);
            cache.slot_count = cache.requests.len();
            (cache.needs_approval, cache.readable) = (AnswerCache::default(), AnswerCache::default());
        }
        cache.policies.extend(self.policies);
        if cache.policies.len() > cache.requests.len() {
            let awaited: BTreeSet<PolicyVersionKey> =
                cache.iter().flat_map(|one| &one.pending_policies).copied().collect();
            cache.policies.retain(|key, _| awaited.contains(key));
        }
        cache.newest_event = Some(self.newest_event);
    }
}

#[derive(FromQueryResult)]
struct EventRow {
    id: Uuid,
    request_id: Option<Uuid>,
    environment_id: Option<Uuid>,
    kind: String,
}

/// Returns the events with a sequence in `from..=to`, in order.
async fn events_between(tx: &Tx, organization: OrganizationId, from: i64, to: i64) -> Result<Vec<EventRow>, Error> {
    let events = events::Entity::find()
        .select_only()
        .columns([events::Column::Id, events::Column::RequestId, events::Column::EnvironmentId, events::Column::Kind])
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::Sequence.between(from, to))
        .order_by_asc(events::Column::Sequence);
    Ok(events.into_model().all(&**tx).await?)
}

/// Returns the pending requests that these events can have replaced, or whose replacement they can have ended. Such a
/// request doesn't always get an event of its own.
fn replacements_affected_by(events: &[EventRow], cache: &OpenRequests) -> Vec<RequestId> {
    use EventKind as K;
    let mut environments = BTreeSet::new();
    let mut ended = BTreeSet::new();
    for event in events {
        match event.kind.parse() {
            // A release replaces a rollback only once it runs, and what opened in a freeze only once it's let through.
            Ok(K::RequestOpened | K::RequestClaimed | K::BreakGlassBypassed) => {
                _ = environments.insert(event.environment_id)
            }
            Ok(K::RequestCancelled | K::RequestRejected | K::RequestExpired | K::RequestFailed) => {
                ended.extend(event.request_id)
            }
            _ => {}
        }
    }
    let is_affected = |request: &&CachedRequest| match request.replaced_by {
        Some(newer) => ended.contains(&newer),
        None => request.is_replaceable && environments.contains(&request.target_environment),
    };
    cache.iter().filter(is_affected).map(|request| RequestId(request.id)).collect()
}

fn is_open_in(organization: OrganizationId) -> Condition {
    Condition::all()
        .add(requests::Column::OrganizationId.eq(organization.0))
        .add(requests::Column::State.is_in(OPEN_STATES.map(<&str>::from)))
}

async fn open_request_ids(tx: &Tx, organization: OrganizationId) -> Result<Vec<Uuid>, Error> {
    let ids = requests::Entity::find().select_only().column(requests::Column::Id).filter(is_open_in(organization));
    Ok(ids.into_tuple().all(&**tx).await?)
}

/// A request, left-joined with one of its pending policies, one of its reviews and one of its sent reminders.
#[derive(FromQueryResult)]
struct JoinedRow {
    id: Uuid,
    number: i64,
    state: String,
    requester_id: Uuid,
    opened_by_id: Option<Uuid>,
    opened_at: Timestamp,
    kind: String,
    risk_rank: i32,
    action: String,
    action_definition: Option<String>,
    project_id: Option<Uuid>,
    environment_id: Option<Uuid>,
    cluster_id: Option<Uuid>,
    place_cluster_id: Option<Uuid>,
    touches: String,
    deadline: Option<Timestamp>,
    overtaken_by_id: Option<Uuid>,
    rolls_back_to: Option<i64>,
    awaited_session_id: Option<Uuid>,
    supersede_key: Option<String>,
    newer_id: Option<Uuid>,
    co_requester: Option<Uuid>,
    policy_id: Option<Uuid>,
    version: Option<i32>,
    member_id: Option<Uuid>,
    on_behalf_of: Option<Uuid>,
    reminded_policy_id: Option<Uuid>,
    reminded_version: Option<i32>,
    stage: Option<String>,
}

/// Loads the open requests among `ids` with a single query.
async fn load_open_requests(
    tx: &Tx,
    organization: OrganizationId,
    ids: &[Uuid],
    now: Timestamp,
) -> Result<Vec<CachedRequest>, Error> {
    use pending_policies::Column as P;
    use request_reminders::Column as M;
    use requests::Column as C;
    use reviews::Column as R;
    let awaited = requests::Entity::belongs_to(pending_policies::Entity).from(C::Id).to(P::RequestId);
    let reviewed = requests::Entity::belongs_to(reviews::Entity).from(C::Id).to(R::RequestId);
    let reminded = requests::Entity::belongs_to(request_reminders::Entity).from(C::Id).to(M::RequestId);
    let rerun = requests::Entity::belongs_to(co_requesters::Entity).from(C::Id).to(co_requesters::Column::RequestId);
    let mut query = requests::Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::State, C::RequesterId, C::OpenedById])
        .columns([C::OpenedAt, C::Kind, C::RiskRank, C::Action, C::Deadline, C::OvertakenById, C::AwaitedSessionId])
        .column(C::RollsBackTo)
        .column_as(C::SupersedeKey, "supersede_key")
        .columns([C::ActionDefinition, C::ProjectId, C::EnvironmentId, C::ClusterId, C::PlaceClusterId, C::Touches])
        .columns([P::PolicyId, P::Version])
        .columns([R::MemberId, R::OnBehalfOf])
        .column_as(M::PolicyId, "reminded_policy_id")
        .column_as(M::Version, "reminded_version")
        .column(M::Stage)
        .column_as(co_requesters::Column::MemberId, "co_requester")
        .join(JoinType::LeftJoin, rerun.into())
        .join(JoinType::LeftJoin, awaited.into())
        .join(JoinType::LeftJoin, reviewed.into())
        .join(JoinType::LeftJoin, reminded.into())
        // Make the database look up the ids instead of scanning all open requests.
        .filter(C::Id.is_in(ids.iter().copied()))
        .filter(likely(is_open_in(organization)));
    superseding::join_superseding_request(QuerySelect::query(&mut query), Expr::value(now));
    let mut rows = query.into_model::<JoinedRow>().all(&**tx).await?;
    rows.sort_unstable_by_key(|row| row.number);
    rows.chunk_by(|one, next| one.id == next.id).map(from_rows).collect()
}

/// Builds a request from its joined rows. `rows` must not be empty.
fn from_rows(rows: &[JoinedRow]) -> Result<CachedRequest, Error> {
    let policy_key = |row: &JoinedRow| row.policy_id.map(TemplateId).zip(row.version);
    let review = |row: &JoinedRow| {
        row.member_id.map(|by| Approval { of: MemberId(row.on_behalf_of.unwrap_or(by)), by: MemberId(by) })
    };
    let awaits: BTreeSet<PolicyVersionKey> = rows.iter().filter_map(policy_key).collect();
    let reviews: BTreeSet<Approval> = rows.iter().filter_map(review).collect();
    let escalations = rows.iter().filter(|row| row.stage.as_deref() == Some(Stage::Escalation.into_str()));
    let escalated: BTreeSet<PolicyVersionKey> =
        escalations.filter_map(|row| row.reminded_policy_id.map(TemplateId).zip(row.reminded_version)).collect();
    let row = &rows[0];
    let is_own_action = row.action.parse::<Action>().or_internal()?.executor() == Executor::Countersign;
    Ok(CachedRequest {
        id: row.id,
        number: row.number,
        state: json::parse_variant(&row.state)?,
        requester: MemberId(row.requester_id),
        opened_by: row.opened_by_id.map(MemberId),
        co_requester: row.co_requester.map(MemberId),
        opened_at: row.opened_at,
        kind: row.kind.clone(),
        risk_rank: row.risk_rank,
        is_emergency: row.action == Action::BreakGlassInitiate.key(),
        changes_policies: row.action == Action::EnvironmentPolicyUpdate.key(),
        environment: if is_own_action { None } else { row.environment_id },
        is_release: RELEASE_ACTIONS.iter().any(|action| row.action == action.key()),
        is_rollback: row.action == Action::RollbackExecute.key() || row.rolls_back_to.is_some(),
        is_cluster_rollback: row.action == Action::ClusterRollback.key(),
        is_overtaken: row.overtaken_by_id.is_some(),
        replaced_by: row.newer_id,
        is_replaceable: row.supersede_key.is_some() && row.state == StateName::Pending.into_str(),
        target_environment: row.environment_id,
        awaits_break_glass: row.awaited_session_id.is_some(),
        scope: access_scope_of(row)?,
        deadline: row.deadline,
        pending_policies: awaits.into_iter().collect(),
        escalated: escalated.into_iter().collect(),
        reviews: reviews.into_iter().collect(),
        slot: 0,
    })
}

fn access_scope_of(row: &JoinedRow) -> Result<AccessScope, Error> {
    let (_, definition) = actions::parse_with_definition(&row.action, row.action_definition.as_deref())?;
    let mut targets: Vec<Target> = json::deserialize(&row.touches)?;
    if targets.is_empty() {
        let (project, environment) = (row.project_id.map(ProjectId), row.environment_id.map(EnvironmentId));
        targets.push(Target { project, environment, cluster: row.cluster_id.map(ClusterId) });
    }
    Ok(access_scope(&definition, &targets, row.place_cluster_id.map(ClusterId)))
}

/// Loads the given policy versions.
async fn load_policy_versions(
    tx: &Tx,
    keys: Vec<PolicyVersionKey>,
) -> Result<Vec<(PolicyVersionKey, Arc<Policy>)>, Error> {
    let mut found = Vec::with_capacity(keys.len());
    for keys in keys.chunks(MAX_ROWS_PER_STATEMENT / 4) {
        let any = keys.iter().fold(Condition::any(), |any, (policy, version)| {
            let of_policy = Condition::all().add(policy_versions::Column::PolicyId.eq(policy.0));
            any.add(of_policy.add(policy_versions::Column::Version.eq(*version)))
        });
        for row in policy_versions::Entity::find().filter(any).all(&**tx).await? {
            let (id, version) = (TemplateId(row.policy_id), u32::try_from(row.version).or_internal()?);
            let policy = Policy { id, version, template: json::deserialize(&row.template)? };
            found.push(((id, row.version), Arc::new(policy)));
        }
    }
    Ok(found)
}
