//! Finds the releases of environments: those that have ended, and those that wait or run.

use super::comparisons::{parse_outline, summary_of_request};
use super::contenders::COUNTS_AS;
use super::deployments::MAX_IDS_PER_QUERY;
use crate::Error;
use crate::store::database::cache::open_requests::{CachedRequest, with_open_requests};
use crate::store::database::json;
use crate::store::entities::{change_summaries, environments, events, payloads, requests};
use crate::store::{Reader, Tx};
use governance::event::EventKind;
use governance::ids::{EnvironmentId, ProjectId, RequestId};
use governance::payloads::change_summary::ReleaseImages;
use governance::{Action, StateName, Timestamp};
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{
    ColumnTrait, Condition, EntityTrait, FromQueryResult, JoinType, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
    Select,
};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Selects the ID of an environment's last success. See `deployments::LATEST_EVENT_SQL`.
fn last_success_sql() -> String {
    format!(
        "(SELECT latest.id FROM events AS latest JOIN requests AS run ON run.id = latest.request_id \
         WHERE latest.environment_id = environments.id AND latest.kind = 'request.succeeded' AND {} \
         ORDER BY latest.sequence DESC LIMIT 1)",
        changes_version("run")
    )
}

/// Like [`last_success_sql`], for the last failure that no success in its leg has followed. It looks among the
/// environment's last 20 failures, with the partial index `events_failed`.
fn last_failure_sql() -> String {
    format!(
        "(SELECT latest.id FROM events AS latest JOIN requests AS run ON run.id = latest.request_id \
         WHERE latest.environment_id = environments.id AND latest.kind = 'request.failed' \
         AND latest.sequence > COALESCE((SELECT old.sequence FROM events AS old WHERE old.environment_id = environments.id \
           AND old.kind = 'request.failed' ORDER BY old.sequence DESC LIMIT 1 OFFSET 20), 0) \
         AND {} \
         AND (SELECT 1 FROM events AS later JOIN requests AS mend ON mend.id = later.request_id \
           WHERE later.environment_id = environments.id AND later.kind = 'request.succeeded' AND later.sequence > latest.sequence \
           AND {} \
           AND (mend.leg IS NULL OR run.leg IS NULL OR mend.leg = run.leg) ORDER BY later.sequence LIMIT 1) IS NULL \
         ORDER BY latest.sequence DESC LIMIT 1)",
        changes_version("run"),
        changes_version("mend")
    )
}

/// Matches releases and Cluster Rollbacks in this table of requests. Timed access has a definition of its own.
fn changes_version(table: &str) -> String {
    format!(
        "({table}.action IN ('release.deploy', 'promotion.execute', 'rollback.execute') \
         OR ({table}.action = 'cluster.rollback' AND {table}.action_definition IS NULL))"
    )
}

/// The end of a release's run.
pub(crate) struct Ending {
    pub request: RequestId,
    pub environment: EnvironmentId,
    pub state: StateName,
    pub at: Timestamp,
    sequence: i64,
}

/// The parts of a release that say what it deploys.
pub(crate) struct Label {
    pub number: u64,
    pub is_rollback: bool,
    pub reason: String,
    pub project: Option<ProjectId>,
    /// `None` if the request has a payload whose images aren't stored yet.
    pub images: Option<ReleaseImages>,
    pub artifact: Option<String>,
    pub leg: Option<String>,
}

#[derive(FromQueryResult)]
struct LabelRow {
    id: Uuid,
    number: i64,
    action: String,
    reason: String,
    artifact: Option<String>,
    leg: Option<String>,
    project_id: Option<Uuid>,
    has_payload: bool,
    images: Option<String>,
    outline: Option<String>,
}

/// Returns the last success of each environment, and its last failure if that still holds.
pub(crate) async fn last_endings(
    tx: &Tx,
    reader: Reader,
    ids: &[EnvironmentId],
    now: Timestamp,
) -> Result<Vec<Ending>, Error> {
    let mut found = Vec::new();
    for ids in ids.chunks(MAX_IDS_PER_QUERY) {
        let is_latest = |sql: String| {
            let latest = environments::Entity::find().select_only().expr(Expr::cust(sql));
            let latest = latest.filter(environments::Column::Id.is_in(ids.iter().map(|id| id.0)));
            events::Column::Id.in_subquery(latest.into_query())
        };
        let latest = Condition::any().add(is_latest(last_success_sql())).add(is_latest(last_failure_sql()));
        found.extend(fetch(tx, select_endings().filter(latest)).await?);
    }
    reader.retain(tx, &mut found, |ending| Some(ending.request), now).await?;
    Ok(found)
}

/// Returns up to `limit` successes and as many failures of an environment, the newest first.
pub(crate) async fn recent_endings(
    tx: &Tx,
    reader: Reader,
    id: EnvironmentId,
    limit: u64,
    now: Timestamp,
) -> Result<Vec<Ending>, Error> {
    let mut found = Vec::new();
    // SQLite uses a partial index only if the query repeats its condition without parameters.
    for kind in ["events.kind = 'request.succeeded'", "events.kind = 'request.failed'"] {
        let is_release = Expr::cust(changes_version("requests"));
        let query = select_endings()
            .filter(events::Column::EnvironmentId.eq(id.0))
            .filter(Expr::cust(kind))
            .filter(super::search::likely(is_release));
        found.extend(fetch(tx, query.order_by_desc(events::Column::Sequence).limit(limit)).await?);
    }
    found.sort_by_key(|ending| -ending.sequence);
    reader.retain(tx, &mut found, |ending| Some(ending.request), now).await?;
    Ok(found)
}

fn select_endings() -> Select<events::Entity> {
    use events::Column as E;
    let request = events::Entity::belongs_to(requests::Entity).from(E::RequestId).to(requests::Column::Id);
    let columns = [E::RequestId, E::EnvironmentId, E::Kind, E::At, E::Sequence];
    events::Entity::find().select_only().columns(columns).join(JoinType::InnerJoin, request.into())
}

async fn fetch(tx: &Tx, query: Select<events::Entity>) -> Result<Vec<Ending>, Error> {
    let rows: Vec<(Uuid, Uuid, String, Timestamp, i64)> = query.into_tuple().all(&**tx).await?;
    let ending = |(request, environment, kind, at, sequence): (Uuid, Uuid, String, Timestamp, i64)| Ending {
        request: RequestId(request),
        environment: EnvironmentId(environment),
        state: if kind == EventKind::RequestFailed.key() { StateName::Failed } else { StateName::Succeeded },
        at,
        sequence,
    };
    Ok(rows.into_iter().map(ending).collect())
}

/// Returns the releases and rollbacks that wait or run in each environment, except superseded ones. Those that run
/// come first, and then the newest.
pub(crate) async fn unfinished(
    tx: &Tx,
    reader: Reader,
    ids: &[EnvironmentId],
    now: Timestamp,
) -> Result<BTreeMap<EnvironmentId, Vec<RequestId>>, Error> {
    let ids = BTreeSet::from_iter(ids.iter().map(|id| id.0));
    let rank = |open: &CachedRequest| {
        let environment = open.environment.filter(|id| ids.contains(id))?;
        let is_current = open.is_in_state(open.state, now) && !open.is_overtaken && open.replaced_by.is_none();
        let is_shown = is_current && (open.is_release || open.is_cluster_rollback);
        is_shown.then_some((open.state != StateName::Executing, -open.number, environment, open.id))
    };
    let mut ranked =
        with_open_requests(tx, reader.organization, |all| Vec::from_iter(all.iter().filter_map(rank))).await?;
    ranked.sort_unstable();
    reader.retain(tx, &mut ranked, |(.., id)| Some(RequestId(*id)), now).await?;
    let mut found = BTreeMap::<_, Vec<_>>::new();
    for (.., environment, id) in ranked {
        found.entry(EnvironmentId(environment)).or_default().push(RequestId(id));
    }
    Ok(found)
}

/// Loads the labels of requests that the caller can read.
pub(crate) async fn labels(tx: &Tx, ids: &[RequestId]) -> Result<BTreeMap<RequestId, Label>, Error> {
    use change_summaries::Column as S;
    use requests::Column as R;
    let is_own = payloads::Column::RequestId.into_expr().equals((requests::Entity, R::Id));
    let payload =
        payloads::Entity::find().select_only().column(payloads::Column::RequestId).filter(is_own).into_query();
    let mut found = BTreeMap::new();
    for ids in ids.chunks(MAX_IDS_PER_QUERY) {
        let query = requests::Entity::find()
            .select_only()
            .columns([R::Id, R::Number, R::Reason, R::Leg, R::ProjectId])
            .expr_as(super::artifacts::named_artifact(), "artifact")
            .expr_as(Expr::cust(COUNTS_AS), "action")
            .expr_as(Expr::exists(payload.clone()), "has_payload")
            .columns([S::Images, S::Outline])
            .join(JoinType::LeftJoin, summary_of_request())
            .filter(R::Id.is_in(ids.iter().map(|id| id.0)));
        for row in query.into_model::<LabelRow>().all(&**tx).await? {
            found.insert(RequestId(row.id), parse_label(row)?);
        }
    }
    Ok(found)
}

fn parse_label(row: LabelRow) -> Result<Label, Error> {
    let stored: Option<ReleaseImages> = row.images.as_deref().map(json::deserialize).transpose()?;
    let images = if row.has_payload {
        stored.filter(ReleaseImages::has_places)
    } else {
        stored.or_else(|| Some(ReleaseImages::default()))
    };
    let named_leg = parse_outline(row.outline)?.and_then(|outline| outline.leg);
    Ok(Label {
        number: row.number.unsigned_abs(),
        is_rollback: [Action::RollbackExecute, Action::ClusterRollback].iter().any(|action| action.key() == row.action),
        reason: row.reason,
        project: row.project_id.map(ProjectId),
        images,
        artifact: row.artifact,
        leg: row.leg.or(named_leg),
    })
}

/// Does nothing for a request without a stored summary.
pub(crate) async fn save_images(tx: &Tx, id: RequestId, images: &ReleaseImages) -> Result<(), Error> {
    use change_summaries::Column as S;
    let update = change_summaries::Entity::update_many().col_expr(S::Images, Expr::value(json::serialize(images)?));
    let has_summary = update.filter(S::RequestId.eq(id.0)).exec(&**tx).await?.rows_affected > 0;
    if has_summary && let Some(versions) = super::search::versions(None, images) {
        let update = requests::Entity::update_many().col_expr(requests::Column::Versions, Expr::value(versions));
        update.filter(requests::Column::Id.eq(id.0)).exec(&**tx).await?;
    }
    Ok(())
}
