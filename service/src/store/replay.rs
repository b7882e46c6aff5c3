//! Reads past requests for a policy replay, in batches and with only the columns that the replay needs.

use super::entities::{events, request_policies, requests};
use super::{Tx, actions, json};
use crate::{Error, OrInternal};
use governance::event::EventKind;
use governance::gate::Gate;
use governance::ids::{ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId, RequestId, TemplateId};
use governance::policy::Matched;
use governance::replay::{Pace, Past, Then};
use governance::resources::Target;
use governance::{Action, Timestamp};
use sea_orm::sea_query::{Expr, Func, Query, SelectStatement, SimpleExpr};
use sea_orm::{
    ColumnTrait, Condition, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Select,
};
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use uuid::Uuid;

/// The number of requests that are in memory at a time.
const BATCH: u64 = 5_000;

/// The capacity of the cache of parsed frozen policies. Requests that matched the same policies have the same JSON, so
/// few entries are needed.
const REMEMBERED: usize = 1_000;

/// The maximum number of decisions that are sampled to measure decision times.
const DECISIONS: usize = 1_000;

/// An organization's history from `since` until now.
#[derive(Clone, Copy, Debug)]
pub struct Period {
    organization: OrganizationId,
    since: Timestamp,
    /// The lowest sequence number of any event in the period.
    first_sequence: i64,
}

impl Period {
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
    fn events(self, kind: EventKind) -> Select<events::Entity> {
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
    pub fn decisions(self, kind: EventKind) -> Select<events::Entity> {
        let gated = Query::select()
            .expr(Expr::value(1))
            .from(requests::Entity)
            .and_where(
                Expr::col((requests::Entity, requests::Column::Id)).equals((events::Entity, events::Column::RequestId)),
            )
            .and_where(Expr::col((requests::Entity, requests::Column::Gate)).eq(Gate::Pending.word()))
            .and_where(Expr::col((requests::Entity, requests::Column::OpenedAt)).gte(self.since))
            .to_owned();
        self.events(kind)
            .columns([events::Column::Sequence, events::Column::RequestId, events::Column::At])
            .filter(Expr::exists(gated))
            .order_by_desc(events::Column::Sequence)
            .limit(DECISIONS as u64)
    }
}

/// Reads the requests that were opened in a period, in batches, the newest first.
#[derive(Debug)]
pub struct Reader {
    period: Period,
    /// The policy whose past effect on each request is reported.
    policy: Option<TemplateId>,
    /// The opening time and number of the last request in the previous batch.
    before: Option<(Timestamp, i64)>,
    known: HashMap<String, Frozen>,
}

/// A summary of the policies that were frozen into a request.
#[derive(Clone, Debug)]
struct Frozen {
    /// Whether any of the policies is enforced. `false` if a re-evaluation dropped them all.
    gated: bool,
    /// The effect that the reader's policy had on the request.
    then: Option<Arc<Then>>,
}

/// The id, number, action, project, environment, cluster, affected environments, requester, opening time, gate and
/// frozen policies of a request.
type Row = (
    Uuid,
    i64,
    String,
    Option<Uuid>,
    Option<Uuid>,
    Option<Uuid>,
    Option<String>,
    Uuid,
    Timestamp,
    String,
    Option<String>,
);

impl Reader {
    /// Creates a reader that also reports how `policy` applied to each request.
    pub fn new(period: Period, policy: Option<TemplateId>) -> Self {
        Self { period, policy, before: None, known: HashMap::new() }
    }

    /// Returns the next batch, which is empty at the end.
    pub async fn next(&mut self, tx: &Tx) -> Result<Vec<Past>, Error> {
        let rows: Vec<Row> = self.batch().into_tuple().all(&**tx).await?;
        if let Some((_, number, .., at, _, _)) = rows.last() {
            self.before = Some((*at, *number));
        }
        rows.into_iter().map(|row| self.past(row)).collect()
    }

    pub fn batch(&self) -> Select<requests::Entity> {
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
            .expr(touches())
            .columns([requests::Column::RequesterId, requests::Column::OpenedAt, requests::Column::Gate])
            .expr(self.frozen())
            .filter(requests::Column::OrganizationId.eq(self.period.organization.0))
            .filter(requests::Column::OpenedAt.gte(self.period.since));
        if let Some((at, number)) = self.before {
            let earlier =
                Condition::any().add(requests::Column::OpenedAt.lt(at)).add(requests::Column::Number.lt(number));
            query = query.filter(requests::Column::OpenedAt.lte(at)).filter(earlier);
        }
        query.order_by_desc(requests::Column::OpenedAt).order_by_desc(requests::Column::Number).limit(BATCH)
    }

    /// Selects the frozen policies, but only for requests that the policy applied to or that were re-evaluated.
    fn frozen(&self) -> SimpleExpr {
        let reevaluated =
            self.period.events(EventKind::RequestReevaluated).column(events::Column::RequestId).into_query();
        let mut wanted = Condition::any().add(requests::Column::Id.in_subquery(reevaluated));
        if let Some(policy) = self.policy {
            wanted = wanted.add(Expr::exists(part(policy)));
        }
        let had = Condition::all().add(requests::Column::Gate.eq(Gate::Pending.word())).add(wanted);
        Expr::case(had, Expr::col((requests::Entity, requests::Column::Matched))).into()
    }

    fn past(&mut self, row: Row) -> Result<Past, Error> {
        let (id, _, action, project, environment, cluster, touches, requester, opened_at, gate, frozen) = row;
        let frozen = frozen.map(|text| self.read(text)).transpose()?;
        Ok(Past {
            id: RequestId(id),
            action: action.parse().or_internal()?,
            target: Target {
                project: project.map(ProjectId),
                environment: environment.map(EnvironmentId),
                cluster: cluster.map(ClusterId),
            },
            touches: touches.as_deref().map(json::read).transpose()?.unwrap_or_default(),
            requester: MemberId(requester),
            opened_at,
            gated: gate == Gate::Pending.word() && frozen.as_ref().is_none_or(|frozen| frozen.gated),
            then: frozen.and_then(|frozen| frozen.then),
        })
    }

    fn read(&mut self, text: String) -> Result<Frozen, Error> {
        if let Some(known) = self.known.get(&text) {
            return Ok(known.clone());
        }
        let matched: Vec<Matched> = json::read(&text)?;
        let frozen = Frozen {
            gated: matched.iter().any(Matched::enforced),
            then: self.policy.and_then(|policy| Then::of(policy, &matched)).map(Arc::new),
        };
        if self.known.len() >= REMEMBERED {
            self.known.clear();
        }
        self.known.insert(text, frozen.clone());
        Ok(frozen)
    }
}

/// Builds a subquery that finds a row if the policy applied to the outer query's request.
fn part(policy: TemplateId) -> SelectStatement {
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
fn touches() -> SimpleExpr {
    let several = requests::Column::Action.eq(Action::EnvironmentPolicyUpdate.key());
    Expr::case(several, Expr::col((requests::Entity, requests::Column::Touches))).into()
}

/// The fields of a request that a replay lists.
#[derive(Clone, Debug)]
pub struct Told {
    pub number: u64,
    pub action: Action,
    /// The action's phrase that precedes the target's name in a headline.
    pub verb: String,
    pub target_name: String,
    pub requester: MemberId,
    pub opened_at: Timestamp,
}

/// The id, number, action, action definition, target name, requester and opening time of a request.
type ToldRow = (Uuid, i64, String, Option<String>, String, Uuid, Timestamp);

pub async fn told(tx: &Tx, ids: impl IntoIterator<Item = RequestId>) -> Result<BTreeMap<RequestId, Told>, Error> {
    let rows: Vec<ToldRow> = requests::Entity::find()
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
    let told = |(id, number, action, definition, target_name, requester, opened_at): ToldRow| {
        let (action, definition) = actions::meant(&action, definition.as_deref())?;
        let told = Told {
            number: u64::try_from(number).or_internal()?,
            action,
            verb: definition.verb.into_owned(),
            target_name,
            requester: MemberId(requester),
            opened_at,
        };
        Ok((RequestId(id), told))
    };
    rows.into_iter().map(told).collect()
}

/// Measures how long the latest decisions took, for the period's requests that required approval.
pub async fn pace(tx: &Tx, period: Period) -> Result<Option<Pace>, Error> {
    let mut rows = Vec::new();
    // Query each kind separately, because the index is ordered only within a kind.
    for kind in [EventKind::RequestApproved, EventKind::RequestRejected] {
        let latest: Vec<(i64, Uuid, Timestamp)> = period.decisions(kind).into_tuple().all(&**tx).await?;
        rows.extend(latest);
    }
    rows.sort_unstable_by_key(|(sequence, ..)| Reverse(*sequence));
    rows.truncate(DECISIONS);
    // Rows are sorted newest first, so the map ends up with each request's earliest decision.
    let decided: BTreeMap<RequestId, Timestamp> = rows.into_iter().map(|(_, id, at)| (RequestId(id), at)).collect();
    let opened = told(tx, decided.keys().copied()).await?;
    let took = decided.iter().filter_map(|(id, at)| Some(*at - opened.get(id)?.opened_at));
    Ok(Pace::of(took.collect()))
}
