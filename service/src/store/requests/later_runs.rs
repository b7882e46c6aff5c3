//! Finds what has run in a release's environment since the base of its comparison. The comparison shows none of that.

use super::comparisons::{self, ComparisonState, parse_outline, summary_of_request};
use super::{LoadedRequest, read_many};
use crate::Error;
use crate::store::cluster_gates::passes::{self, HAS_PASSED_SINCE_BASE};
use crate::store::entities::change_summaries;
use crate::store::entities::events::{self, Column as E};
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{Reader, Tx};
use governance::event::EventKind;
use governance::ids::{EnvironmentId, OrganizationId, RequestId};
use governance::payloads::change_summary::ReleaseOutline;
use governance::payloads::comparison::Comparison;
use governance::{Request, StateName, Timestamp};
use sea_orm::sea_query::{Expr, SubQueryStatement, UnionType};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, JoinType, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
};
use uuid::Uuid;

/// Limits the results since the base that are looked at.
const MAX_LATER_RESULTS: u64 = 20;

/// Whether a Cluster Rollback or a change at a gate has followed the base of a release, for its rows of `requests` and
/// `change_summaries`. `neighbours` explains the form of such probes.
pub(super) fn has_changed_since_base() -> String {
    let base = "SELECT base.sequence FROM events AS base \
        WHERE base.request_id = change_summaries.base_id AND base.kind || '' = 'request.succeeded'";
    format!("({HAS_PASSED_SINCE_BASE} OR {})", has_rollback_since(base))
}

/// The probe for [`rollbacks_since_last_release`].
pub(super) fn has_rollback_since_last_release() -> String {
    has_rollback_since(
        "SELECT newest.deployed_sequence FROM change_summaries AS newest \
         WHERE newest.deployed_to = requests.environment_id ORDER BY newest.deployed_sequence DESC LIMIT 1",
    )
}

/// `sequence` selects that of an event.
fn has_rollback_since(sequence: &str) -> String {
    format!(
        "(SELECT 1 FROM events AS ended WHERE ended.organization_id = requests.organization_id \
         AND ended.environment_id = requests.environment_id AND ended.kind || '' IN ('request.succeeded', 'request.failed') \
         AND ended.sequence > ({sequence}) AND {} ORDER BY ended.sequence LIMIT 1) IS NOT NULL",
        is_cluster_rollback("ended")
    )
}

/// Whether a row in this table of events belongs to a Cluster Rollback. Timed access has a definition of its own.
fn is_cluster_rollback(events: &str) -> String {
    format!(
        "(SELECT other.action = 'cluster.rollback' AND other.action_definition IS NULL \
         FROM requests AS other WHERE other.id = {events}.request_id)"
    )
}

/// Returns the releases on the request's target that are running, or have ended since the comparison's base succeeded.
/// Leaves out those of other legs and parts, and successes with the same payload.
///
/// Also returns Cluster Rollbacks, and the other requests that a gate has passed there. The comparison then loses its
/// promise that no other setting changes, even if the reader can't read them.
pub(crate) async fn runs_since(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    outline: Option<&ReleaseOutline>,
    comparison: &mut Comparison,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let Some(environment) = request.target.environment else { return Ok(Vec::new()) };
    let Candidates { runs, passed } = find_candidates(tx, reader.organization, environment, comparison).await?;
    if !passed.is_empty() {
        comparison.drop_promise();
    }
    let mut ids = passed.clone();
    let mut with_same_payload = Vec::new();
    for (id, other) in runs {
        match outline.zip(parse_outline(other)?) {
            Some((outline, other)) if !outline.is_affected_by(&other) => continue,
            Some((outline, other)) if outline.has_same_content(&other) => with_same_payload.push(id),
            _ => {}
        }
        ids.push(id);
    }
    let is_same = |run: &Request| with_same_payload.contains(&run.id.0) || comparison.same_as == Some(run.number);
    let is_other_release =
        |run: &Request| run.is_release() && !(run.state.name() == StateName::Succeeded && is_same(run));
    let mut found = read_many(tx, reader, ids, now).await?;
    found.retain(|run| is_other_release(run) || passed.contains(&run.id.0));
    Ok(found)
}

/// Returns the Cluster Rollbacks since the last deployment, for a release that isn't compared with it.
pub(crate) async fn rollbacks_since_last_release(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let Some(environment) = request.target.environment else { return Ok(Vec::new()) };
    let Some(last) = comparisons::last_successes(tx, environment, 1).await?.pop() else { return Ok(Vec::new()) };
    let ended = find_ended(tx, reader.organization, environment, last.id).await?;
    let ids = Vec::from_iter(ended.into_iter().filter(|(.., is_rollback)| *is_rollback).map(|(id, ..)| id));
    if ids.is_empty() { Ok(Vec::new()) } else { read_many(tx, reader, ids, now).await }
}

/// Stores the headline that a release had when it stopped being open, because no later runs are read from then on.
pub(super) async fn keep_doubt(tx: &Tx, release: &LoadedRequest) -> Result<(), Error> {
    let Some(mut comparison) = release.hints.comparison()? else { return Ok(()) };
    let query = Entity::find_by_id(release.request.id.0).select_only().expr(Expr::cust(has_changed_since_base()));
    if query.join(JoinType::InnerJoin, summary_of_request()).into_tuple().one(&**tx).await? == Some(true) {
        comparison.drop_promise();
        comparisons::save(tx, release.request.id, ComparisonState::Done(&Ok(comparison))).await?;
    }
    Ok(())
}

struct Candidates {
    /// The requests that are running or have ended, each with its outline.
    runs: Vec<(Uuid, Option<String>)>,
    /// The Cluster Rollbacks that have ended, and the requests that a gate has passed.
    passed: Vec<Uuid>,
}

async fn find_candidates(
    tx: &Tx,
    organization: OrganizationId,
    environment: EnvironmentId,
    comparison: &Comparison,
) -> Result<Candidates, Error> {
    let base = comparison.base.id;
    let mut found = Candidates { runs: Vec::new(), passed: Vec::new() };
    for (id, outline, is_rollback) in find_ended(tx, organization, environment, base).await? {
        if is_rollback {
            found.passed.push(id);
        } else {
            found.runs.push((id, outline));
        }
    }

    let select = |has_passed: bool| {
        Entity::find()
            .select_only()
            .columns([C::Id, C::EnvironmentId])
            .column(change_summaries::Column::Outline)
            .expr(Expr::value(has_passed))
            .join(JoinType::LeftJoin, summary_of_request())
    };
    let running =
        select(false).filter(C::OrganizationId.eq(organization.0)).filter(C::State.eq(StateName::Executing.into_str()));
    let passed_ids = passes::select_since(environment, success_of_base(base));
    let passed = select(true).filter(C::Id.in_subquery(passed_ids.into_query()));
    let all = running.into_query().union(UnionType::All, passed.into_query()).take();
    for row in tx.query_all(&all).await? {
        let (id, place, outline, has_passed): (Uuid, Option<Uuid>, Option<String>, bool) =
            row.try_get_many_by_index()?;
        if has_passed {
            found.passed.push(id);
        } else if place == Some(environment.0) {
            found.runs.push((id, outline));
        }
    }
    Ok(found)
}

/// Returns the requests that have ended since the base, each with its outline and whether it's a Cluster Rollback.
async fn find_ended(
    tx: &Tx,
    organization: OrganizationId,
    environment: EnvironmentId,
    base: RequestId,
) -> Result<Vec<(Uuid, Option<String>, bool)>, Error> {
    let results = [EventKind::RequestSucceeded, EventKind::RequestFailed].map(EventKind::key);
    let summary = events::Entity::belongs_to(change_summaries::Entity);
    let summary = summary.from(E::RequestId).to(change_summaries::Column::RequestId);
    let ended = events::Entity::find()
        .select_only()
        .column(E::RequestId)
        .column(change_summaries::Column::Outline)
        .expr(Expr::cust(is_cluster_rollback("events")))
        .join(JoinType::LeftJoin, summary.into())
        .filter(E::OrganizationId.eq(organization.0))
        .filter(E::EnvironmentId.eq(environment.0))
        .filter(E::Sequence.into_expr().gt(success_of_base(base)))
        // `||` keeps the database from using the index of all results in the organization.
        .filter(Expr::cust("kind || ''").is_in(results))
        .order_by_desc(E::Sequence)
        .limit(MAX_LATER_RESULTS);
    Ok(ended.into_tuple().all(&**tx).await?)
}

/// Returns the sequence of the event with which the base succeeded.
fn success_of_base(base: RequestId) -> Expr {
    let of_base = events::Entity::find().select_only().column(E::Sequence).filter(E::RequestId.eq(base.0));
    let success = of_base.filter(Expr::cust("kind || ''").eq(EventKind::RequestSucceeded.key()));
    SubQueryStatement::from(success.into_query()).into()
}
