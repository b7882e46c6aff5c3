//! Loads the changes to open requests and applies them to the cache.

use super::{All, Answers, Frozen, Newest, Policies, Unfinished};
use crate::store::entities::{events, organizations, pending_policies, policy_versions, requests, reviews};
use crate::store::search::common;
use crate::store::{CHUNK, Tx, facts, json};
use crate::{Error, OrInternal};
use governance::ids::{MemberId, OrganizationId, RequestId, TemplateId};
use governance::policy::{Approval, Policy};
use governance::{Action, StateName, Timestamp};
use sea_orm::{ColumnTrait, Condition, EntityTrait, FromQueryResult, JoinType, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;
use uuid::Uuid;

/// The states that aren't final.
const UNFINISHED: [StateName; 3] = [StateName::Pending, StateName::Approved, StateName::Executing];

/// If the cache is more events behind than this, all requests are reloaded.
const FAR: i64 = 1_000;

/// The number of requests per query. With many more, PostgreSQL scans all reviews instead of using the index.
const AT_ONCE: usize = 128;

/// The changes to open requests since the cache's newest event.
pub(super) struct News {
    newest: Newest,
    /// The ids of the changed requests. `None` means a full reload.
    changed: Option<BTreeSet<RequestId>>,
    /// The changed requests that are still open.
    requests: Vec<Unfinished>,
    /// The pending policies of `requests`.
    policies: Policies,
}

impl News {
    /// Loads the changes that the transaction sees and `current_cache` lacks.
    pub(super) async fn read(tx: &Tx, row: &organizations::Model, known: &All) -> Result<Self, Error> {
        let (organization, now) = (OrganizationId(row.id), row.event_sequence);
        let since = known.newest;
        let from = since.map_or(now, |since| since.sequence).clamp(now - FAR, now);
        let events = events_between(tx, organization, from, now).await?;
        let goes_on = since.is_some_and(|since| events.first().is_some_and(|(id, _)| *id == since.id));
        let changed =
            goes_on.then(|| events.iter().skip(1).filter_map(|(_, request)| request.map(RequestId)).collect());
        let id = events.last().map(|(id, _)| *id).unwrap_or_default();
        let newest = Newest { sequence: now, id, at: row.event_at, read: Instant::now() };
        let mut news = Self { newest, changed, requests: Vec::new(), policies: Policies::new() };
        if news.changed.as_ref().is_some_and(BTreeSet::is_empty) {
            return Ok(news);
        }
        let ids: Vec<Uuid> = match &news.changed {
            Some(changed) => changed.iter().map(|id| id.0).collect(),
            None => unfinished_ids(tx, organization).await?,
        };
        for ids in ids.chunks(AT_ONCE) {
            news.requests.extend(unfinished(tx, organization, ids).await?);
        }
        let awaited: BTreeSet<Frozen> = news.requests.iter().flat_map(|request| &request.awaits).copied().collect();
        let current = facts::policy_set(tx, organization).await?;
        let mut missing = Vec::new();
        for frozen in awaited {
            let is_frozen = |policy: &&Policy| i64::from(policy.version) == i64::from(frozen.1);
            let of_facts = || current.policy(frozen.0).filter(is_frozen).cloned().map(Arc::new);
            // After events were lost, the same id and version can refer to a different policy.
            let cached = known.policies.get(&frozen).filter(|_| goes_on).cloned();
            if let Some(policy) = cached.or_else(of_facts) {
                news.policies.insert(frozen, policy);
            } else {
                missing.push(frozen);
            }
        }
        news.policies.extend(policies(tx, missing).await?);
        Ok(news)
    }

    pub(super) fn add_to(mut self, all: &mut All) {
        match self.changed {
            Some(changed) => all.requests.retain(|request| !changed.contains(&RequestId(request.id))),
            None => {
                all.requests.clear();
                all.policies.clear();
            }
        }
        self.requests.sort_unstable_by_key(|request| request.number);
        for request in self.requests {
            let place = all.requests.partition_point(|other| other.number < request.number);
            all.requests.insert(place, Unfinished { slot: all.slots, ..request });
            all.slots += 1;
        }
        // Most slots are unused, so renumber them.
        if all.slots > 2 * all.requests.len() {
            all.requests.iter_mut().enumerate().for_each(|(slot, request)| request.slot = slot);
            (all.slots, all.answers) = (all.requests.len(), Answers::default());
        }
        all.policies.extend(self.policies);
        if all.policies.len() > all.requests.len() {
            let awaited: BTreeSet<Frozen> = all.iter().flat_map(|one| &one.awaits).copied().collect();
            all.policies.retain(|frozen, _| awaited.contains(frozen));
        }
        all.newest = Some(self.newest);
    }
}

/// Returns the id and request id of each event with a sequence in `from..=to`, in order.
async fn events_between(
    tx: &Tx,
    organization: OrganizationId,
    from: i64,
    to: i64,
) -> Result<Vec<(Uuid, Option<Uuid>)>, Error> {
    let events = events::Entity::find()
        .select_only()
        .columns([events::Column::Id, events::Column::RequestId])
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::Sequence.between(from, to))
        .order_by_asc(events::Column::Sequence);
    Ok(events.into_tuple().all(&**tx).await?)
}

fn is_unfinished(organization: OrganizationId) -> Condition {
    Condition::all()
        .add(requests::Column::OrganizationId.eq(organization.0))
        .add(requests::Column::State.is_in(UNFINISHED.map(StateName::word)))
}

async fn unfinished_ids(tx: &Tx, organization: OrganizationId) -> Result<Vec<Uuid>, Error> {
    let ids = requests::Entity::find().select_only().column(requests::Column::Id).filter(is_unfinished(organization));
    Ok(ids.into_tuple().all(&**tx).await?)
}

/// A request, left-joined with one of its pending policies and one of its reviews.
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
    deadline: Option<Timestamp>,
    policy_id: Option<Uuid>,
    version: Option<i32>,
    member_id: Option<Uuid>,
    on_behalf_of: Option<Uuid>,
}

/// Loads the open requests among `ids` with a single query.
async fn unfinished(tx: &Tx, organization: OrganizationId, ids: &[Uuid]) -> Result<Vec<Unfinished>, Error> {
    use pending_policies::Column as P;
    use requests::Column as C;
    use reviews::Column as R;
    let awaited = requests::Entity::belongs_to(pending_policies::Entity).from(C::Id).to(P::RequestId);
    let reviewed = requests::Entity::belongs_to(reviews::Entity).from(C::Id).to(R::RequestId);
    let mut rows = requests::Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::State, C::RequesterId, C::OpenedById])
        .columns([C::OpenedAt, C::Kind, C::RiskRank, C::Action, C::Deadline])
        .columns([P::PolicyId, P::Version])
        .columns([R::MemberId, R::OnBehalfOf])
        .join(JoinType::LeftJoin, awaited.into())
        .join(JoinType::LeftJoin, reviewed.into())
        // Make the database look up the ids instead of scanning all open requests.
        .filter(C::Id.is_in(ids.iter().copied()))
        .filter(common(is_unfinished(organization)))
        .into_model::<JoinedRow>()
        .all(&**tx)
        .await?;
    rows.sort_unstable_by_key(|row| row.number);
    rows.chunk_by(|one, next| one.id == next.id).map(of_rows).collect()
}

/// Builds a request from its joined rows. `rows` must not be empty.
fn of_rows(rows: &[JoinedRow]) -> Result<Unfinished, Error> {
    let frozen = |row: &JoinedRow| row.policy_id.map(TemplateId).zip(row.version);
    let review = |row: &JoinedRow| {
        row.member_id.map(|by| Approval { of: MemberId(row.on_behalf_of.unwrap_or(by)), by: MemberId(by) })
    };
    let awaits: BTreeSet<Frozen> = rows.iter().filter_map(frozen).collect();
    let reviews: BTreeSet<Approval> = rows.iter().filter_map(review).collect();
    let row = &rows[0];
    Ok(Unfinished {
        id: row.id,
        number: row.number,
        state: json::word(&row.state)?,
        requester: MemberId(row.requester_id),
        opened_by: row.opened_by_id.map(MemberId),
        opened_at: row.opened_at,
        kind: row.kind.clone(),
        risk_rank: row.risk_rank,
        is_emergency: row.action == Action::BreakGlassInitiate.key(),
        changes_policies: row.action == Action::EnvironmentPolicyUpdate.key(),
        deadline: row.deadline,
        awaits: awaits.into_iter().collect(),
        reviews: reviews.into_iter().collect(),
        slot: 0,
    })
}

/// Loads the given policy versions.
async fn policies(tx: &Tx, frozen: Vec<Frozen>) -> Result<Vec<(Frozen, Arc<Policy>)>, Error> {
    let mut found = Vec::with_capacity(frozen.len());
    for frozen in frozen.chunks(CHUNK / 4) {
        let any = frozen.iter().fold(Condition::any(), |any, (policy, version)| {
            let of_policy = Condition::all().add(policy_versions::Column::PolicyId.eq(policy.0));
            any.add(of_policy.add(policy_versions::Column::Version.eq(*version)))
        });
        for row in policy_versions::Entity::find().filter(any).all(&**tx).await? {
            let (id, version) = (TemplateId(row.policy_id), u32::try_from(row.version).or_internal()?);
            let policy = Policy { id, version, template: json::read(&row.template)? };
            found.push(((id, row.version), Arc::new(policy)));
        }
    }
    Ok(found)
}
