//! Reads past requests for a policy replay, which shows how a policy would have affected them. Reads in batches, and
//! only the columns that the replay needs.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{events, request_policies, requests};
use crate::store::organization::actions;
use crate::{Error, OrInternal};
use governance::authoring::replay::{DecisionTimes, PastEnforcement, PastRequest};
use governance::event::EventKind;
use governance::gate::Gate;
use governance::ids::{ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId, RequestId, TemplateId};
use governance::organization::resources::Target;
use governance::payloads::danger::Assessment;
use governance::policy::PolicyMatch;
use governance::{Action, Timestamp};
use sea_orm::sea_query::{Expr, Func, Query, SelectStatement, SimpleExpr};
use sea_orm::{
    ColumnTrait, Condition, EntityTrait, ExprTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
    Select,
};
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use uuid::Uuid;

/// The number of requests that are in memory at a time.
const BATCH_SIZE: u64 = 5_000;

/// The capacity of the cache of parsed `matched` columns. Requests that matched the same policies have the same JSON,
/// so few entries are needed.
const MAX_CACHED_POLICY_SETS: usize = 1_000;

/// The maximum number of decisions that are sampled to measure decision times.
const MAX_SAMPLED_DECISIONS: usize = 1_000;

/// An organization's history from `since` until now.
#[derive(Clone, Copy, Debug)]
pub struct ReplayPeriod {
    organization: OrganizationId,
    since: Timestamp,
    /// The lowest sequence number of any event in the period.
    first_sequence: i64,
}

impl ReplayPeriod {
    /// Finds where the period starts in the audit log.
    pub async fn find(tx: &Tx, organization: OrganizationId, since: Timestamp) -> Result<Self, Error> {
        // Clocks can jump back, so the earliest event isn't always the first. Adding zero stops PostgreSQL from
        // searching for the minimum from the start of the log.
        let lowest: Option<Option<i64>> = events::Entity::find()
            .select_only()
            .expr(Func::min(Expr::col(events::Column::Sequence).add(0_i64)))
            .filter(events::Column::OrganizationId.eq(organization.0))
            .filter(events::Column::At.gte(since))
            .into_tuple()
            .one(&**tx)
            .await?;
        Ok(Self { organization, since, first_sequence: lowest.flatten().unwrap_or(i64::MAX) })
    }

    /// Builds a query for the period's events of one kind, using the index on kinds. The query selects no columns yet.
    fn select_events(self, kind: EventKind) -> Select<events::Entity> {
        // With a plain comparison, SQLite uses the index on times and reads the events of all kinds.
        let in_period = events::Column::At.gte(self.since).eq(true);
        events::Entity::find()
            .select_only()
            .filter(events::Column::OrganizationId.eq(self.organization.0))
            .filter(events::Column::Kind.eq(kind.key()))
            .filter(events::Column::Sequence.gte(self.first_sequence))
            .filter(in_period)
    }

    /// Builds a query for the latest decisions of one kind on the period's requests that required approval. It selects
    /// the sequence number, request and time.
    pub fn select_decisions(self, kind: EventKind) -> Select<events::Entity> {
        let gated = Query::select()
            .expr(Expr::value(1))
            .from(requests::Entity)
            .and_where(
                Expr::col((requests::Entity, requests::Column::Id)).equals((events::Entity, events::Column::RequestId)),
            )
            .and_where(Expr::col((requests::Entity, requests::Column::Gate)).eq(Gate::Pending.into_str()))
            .and_where(Expr::col((requests::Entity, requests::Column::OpenedAt)).gte(self.since))
            .to_owned();
        self.select_events(kind)
            .columns([events::Column::Sequence, events::Column::RequestId, events::Column::At])
            .filter(Expr::exists(gated))
            .order_by_desc(events::Column::Sequence)
            .limit(MAX_SAMPLED_DECISIONS as u64)
    }
}

/// Reads the requests that were opened in a period, in batches, the newest first.
#[derive(Debug)]
pub struct ReplayReader {
    period: ReplayPeriod,
    /// The policy whose past effect on each request is reported.
    policy: Option<TemplateId>,
    /// The opening time and number of the last request in the previous batch.
    cursor: Option<(Timestamp, i64)>,
    summaries_by_json: HashMap<String, MatchedPolicySummary>,
}

#[derive(Debug)]
pub struct ReplayRow {
    pub request: PastRequest,
    pub assessment: Assessment,
    /// Whether a break-glass session skipped the request's policies.
    pub is_bypassed: bool,
}

/// A summary of the policy versions that are stored with a request.
#[derive(Clone, Debug)]
struct MatchedPolicySummary {
    /// Whether any of the policies is enforced. `false` if a re-evaluation dropped them all.
    has_enforced_policy: bool,
    /// The effect that [`ReplayReader::policy`] had on the request.
    past_effect: Option<Arc<PastEnforcement>>,
}

/// The columns of [`ReplayReader::select_batch`].
#[derive(FromQueryResult)]
struct PastRequestRow {
    id: Uuid,
    number: i64,
    action: String,
    project_id: Option<Uuid>,
    environment_id: Option<Uuid>,
    cluster_id: Option<Uuid>,
    touches: Option<String>,
    requester_id: Uuid,
    opened_at: Timestamp,
    gate: String,
    matched: Option<String>,
    assessment: Option<String>,
    is_at_gate: bool,
}

impl ReplayReader {
    /// Creates a reader that also reports how `policy` applied to each request.
    pub fn new(period: ReplayPeriod, policy: Option<TemplateId>) -> Self {
        Self { period, policy, cursor: None, summaries_by_json: HashMap::new() }
    }

    /// Returns the next batch, which is empty at the end.
    pub async fn next_batch(&mut self, tx: &Tx) -> Result<Vec<ReplayRow>, Error> {
        let rows: Vec<PastRequestRow> = self.select_batch().into_model().all(&**tx).await?;
        if let Some(last) = rows.last() {
            self.cursor = Some((last.opened_at, last.number));
        }
        rows.into_iter().map(|row| self.parse_row(row)).collect()
    }

    pub fn select_batch(&self) -> Select<requests::Entity> {
        let mut query = requests::Entity::find()
            .select_only()
            .columns([
                requests::Column::Id,
                requests::Column::Number,
                requests::Column::Action,
                requests::Column::ProjectId,
                requests::Column::EnvironmentId,
                requests::Column::ClusterId,
            ])
            .expr_as(affected_environments_column(), "touches")
            .columns([requests::Column::RequesterId, requests::Column::OpenedAt, requests::Column::Gate])
            .expr_as(self.matched_policies_column(), "matched")
            .column(requests::Column::Assessment)
            // Of a gate's requests, only those for timed access have a definition of their own.
            .expr_as(
                requests::Column::Admission.is_not_null().and(requests::Column::ActionDefinition.is_null()),
                "is_at_gate",
            )
            .filter(requests::Column::OrganizationId.eq(self.period.organization.0))
            .filter(requests::Column::IsEmptyPlan.eq(false))
            .filter(requests::Column::IsRefusedPlan.eq(false))
            .filter(requests::Column::OpenedAt.gte(self.period.since));
        if let Some((at, number)) = self.cursor {
            let earlier =
                Condition::any().add(requests::Column::OpenedAt.lt(at)).add(requests::Column::Number.lt(number));
            query = query.filter(requests::Column::OpenedAt.lte(at)).filter(earlier);
        }
        query.order_by_desc(requests::Column::OpenedAt).order_by_desc(requests::Column::Number).limit(BATCH_SIZE)
    }

    /// Selects a request's matched policies, but only if the replayed policy applied to it or it was re-evaluated.
    fn matched_policies_column(&self) -> SimpleExpr {
        let reevaluated =
            self.period.select_events(EventKind::RequestReevaluated).column(events::Column::RequestId).into_query();
        let mut relevant = Condition::any().add(requests::Column::Id.in_subquery(reevaluated));
        if let Some(policy) = self.policy {
            relevant = relevant.add(Expr::exists(select_policy_applied(policy)));
        }
        let condition = Condition::all().add(requests::Column::Gate.eq(Gate::Pending.into_str())).add(relevant);
        Expr::case(condition, Expr::col((requests::Entity, requests::Column::Matched))).into()
    }

    fn parse_row(&mut self, row: PastRequestRow) -> Result<ReplayRow, Error> {
        let PastRequestRow { id, action, touches, opened_at, gate, matched, assessment, is_at_gate, .. } = row;
        let stored = matched.map(|text| self.summarize_policies(text)).transpose()?;
        let request = PastRequest {
            id: RequestId(id),
            action: action.parse().or_internal()?,
            target: Target {
                project: row.project_id.map(ProjectId),
                environment: row.environment_id.map(EnvironmentId),
                cluster: row.cluster_id.map(ClusterId),
            },
            touches: touches.as_deref().map(json::deserialize).transpose()?.unwrap_or_default(),
            is_at_gate,
            requester: MemberId(row.requester_id),
            opened_at,
            gated: gate == Gate::Pending.into_str() && stored.as_ref().is_none_or(|stored| stored.has_enforced_policy),
            then: stored.and_then(|stored| stored.past_effect),
        };
        let assessment = crate::store::requests::parse_assessment(assessment.as_deref())?;
        Ok(ReplayRow { request, assessment, is_bypassed: gate == Gate::Bypassed.into_str() })
    }

    fn summarize_policies(&mut self, text: String) -> Result<MatchedPolicySummary, Error> {
        if let Some(cached) = self.summaries_by_json.get(&text) {
            return Ok(cached.clone());
        }
        let matched: Vec<PolicyMatch> = json::deserialize(&text)?;
        let summary = MatchedPolicySummary {
            has_enforced_policy: matched.iter().any(PolicyMatch::enforced),
            past_effect: self.policy.and_then(|policy| PastEnforcement::from_matched(policy, &matched)).map(Arc::new),
        };
        if self.summaries_by_json.len() >= MAX_CACHED_POLICY_SETS {
            self.summaries_by_json.clear();
        }
        self.summaries_by_json.insert(text, summary.clone());
        Ok(summary)
    }
}

/// Builds a subquery that finds a row if the policy applied to the outer query's request.
fn select_policy_applied(policy: TemplateId) -> SelectStatement {
    Query::select()
        .expr(Expr::value(1))
        .from(request_policies::Entity)
        .and_where(
            Expr::col((request_policies::Entity, request_policies::Column::RequestId))
                .equals((requests::Entity, requests::Column::Id)),
        )
        .and_where(Expr::col((request_policies::Entity, request_policies::Column::PolicyId)).eq(policy.0))
        .to_owned()
}

/// Selects the environments that a request affects, but only for policy changes. No other action affects several.
fn affected_environments_column() -> SimpleExpr {
    let is_policy_change = requests::Column::Action.eq(Action::EnvironmentPolicyUpdate.key());
    Expr::case(is_policy_change, Expr::col((requests::Entity, requests::Column::Touches))).into()
}

/// The fields of a request that a replay lists.
#[derive(Clone, Debug)]
pub struct ReplayedRequestSummary {
    pub number: u64,
    pub action: Action,
    /// The action's phrase that precedes the target's name in a headline.
    pub verb: String,
    pub target_name: String,
    pub requester: MemberId,
    pub opened_at: Timestamp,
}

/// The id, number, action, action definition, target name, requester and opening time of a request.
type SummaryRow = (Uuid, i64, String, Option<String>, String, Uuid, Timestamp);

pub async fn load_summaries(
    tx: &Tx,
    ids: impl IntoIterator<Item = RequestId>,
) -> Result<BTreeMap<RequestId, ReplayedRequestSummary>, Error> {
    let rows: Vec<SummaryRow> = requests::Entity::find()
        .select_only()
        .columns([
            requests::Column::Id,
            requests::Column::Number,
            requests::Column::Action,
            requests::Column::ActionDefinition,
            requests::Column::TargetName,
            requests::Column::RequesterId,
            requests::Column::OpenedAt,
        ])
        .filter(requests::Column::Id.is_in(ids.into_iter().map(|id| id.0)))
        .into_tuple()
        .all(&**tx)
        .await?;
    let summary = |(id, number, action, definition, target_name, requester, opened_at): SummaryRow| {
        let (action, definition) = actions::parse_with_definition(&action, definition.as_deref())?;
        let summary = ReplayedRequestSummary {
            number: u64::try_from(number).or_internal()?,
            action,
            verb: definition.verb.into_owned(),
            target_name,
            requester: MemberId(requester),
            opened_at,
        };
        Ok((RequestId(id), summary))
    };
    rows.into_iter().map(summary).collect()
}

/// Measures how long the latest decisions took, for the period's requests that required approval.
pub async fn decision_pace(tx: &Tx, period: ReplayPeriod) -> Result<Option<DecisionTimes>, Error> {
    let mut rows = Vec::new();
    // Query each kind separately, because the index is ordered only within a kind.
    for kind in [EventKind::RequestApproved, EventKind::RequestRejected] {
        let latest: Vec<(i64, Uuid, Timestamp)> = period.select_decisions(kind).into_tuple().all(&**tx).await?;
        rows.extend(latest);
    }
    rows.sort_unstable_by_key(|(sequence, ..)| Reverse(*sequence));
    rows.truncate(MAX_SAMPLED_DECISIONS);
    // Rows are sorted newest first, so the map ends up with each request's earliest decision.
    let decided: BTreeMap<RequestId, Timestamp> = rows.into_iter().map(|(_, id, at)| (RequestId(id), at)).collect();
    let opened = load_summaries(tx, decided.keys().copied()).await?;
    let durations = decided.iter().filter_map(|(id, at)| Some(*at - opened.get(id)?.opened_at));
    Ok(DecisionTimes::from_durations(durations.collect()))
}
