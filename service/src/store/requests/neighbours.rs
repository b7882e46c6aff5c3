//! Rules out the other requests that a request's context could name, in the statement that reads the request. Most have
//! none, and each search for them would cost a round trip.
//!
//! A probe is a looser form of its search: it must match whenever that finds something. `||` keeps the database from
//! using a column's index, and states are literals so that SQLite uses the partial indexes. In a wide range, PostgreSQL
//! expects an early match and would scan the table for `EXISTS`, so those probes ask for the first row in index order.

use crate::Error;
use crate::store::cluster_gates::passes::HAS_PASSED_SINCE_BASE;
use sea_orm::QueryResult;
use sea_orm::sea_query::{Expr, SelectStatement};

/// For `superseding::find_newer_run` and `find_newer_pending`.
const NEWER_RUN: &str = "(requests.late_behind IS NOT NULL \
        AND (requests.state = 'approved' OR requests.plan_digest IS NOT NULL)) \
    OR (SELECT 1 FROM requests AS other WHERE other.organization_id = requests.organization_id \
        AND other.aim = requests.aim AND other.number > requests.number ORDER BY other.number LIMIT 1) IS NOT NULL \
    OR (SELECT 1 FROM requests AS other WHERE other.organization_id = requests.organization_id \
        AND other.waited_until >= requests.opened_at AND other.aim || '' = requests.aim \
        ORDER BY other.waited_until LIMIT 1) IS NOT NULL";

/// For `later_runs::runs_since`.
const RUNS_SINCE_BASE: &str = "EXISTS (SELECT 1 FROM requests AS other WHERE other.organization_id = requests.organization_id \
        AND other.state = 'executing' AND other.environment_id = requests.environment_id) \
    OR (SELECT 1 FROM events AS ended WHERE ended.organization_id = requests.organization_id \
        AND ended.environment_id = requests.environment_id AND ended.kind || '' IN ('request.succeeded', 'request.failed') \
        AND ended.sequence > (SELECT base.sequence FROM events AS base \
            WHERE base.request_id = change_summaries.base_id AND base.kind || '' = 'request.succeeded') \
        AND (SELECT other.action FROM requests AS other WHERE other.id = ended.request_id) \
            IN ('release.deploy', 'promotion.execute', 'rollback.execute', 'cluster.rollback') \
        ORDER BY ended.sequence LIMIT 1) IS NOT NULL";

/// For `other_requests::find_rejected`.
const REJECTION: &str =
    "EXISTS (SELECT 1 FROM requests AS other WHERE other.digest = requests.digest AND other.state = 'rejected')";

/// For `other_requests::rejections_of_artifact`.
const ARTIFACT_REJECTION: &str = "EXISTS (SELECT 1 FROM requests AS other WHERE other.project_id = requests.project_id \
    AND COALESCE(other.artifact, other.digest) = COALESCE(requests.artifact, requests.digest) AND other.state = 'rejected')";

/// For `change_requests::load`.
const COMMENTS: &str = "EXISTS (SELECT 1 FROM events AS said WHERE said.request_id = requests.id AND said.kind || '' = 'request.commented')";

/// For `rejections::read_included`. Without its number, a run's URL names the repository.
const INCLUDED_REJECTION: &str = "EXISTS (SELECT 1 FROM requests AS other WHERE other.is_remembered_rejection \
    AND other.environment_id = requests.environment_id AND COALESCE(other.leg = requests.leg, TRUE) \
    AND (NOT other.is_rejection_of_branch OR COALESCE(other.branch = requests.branch, TRUE)) \
    AND COALESCE(RTRIM(other.run, '0123456789') = RTRIM(requests.run, '0123456789'), TRUE))";

/// For `other_requests::runs_elsewhere`. With two ranges, the index skips the runs in the request's own environment.
fn runs_elsewhere() -> String {
    let exists = |side: char| {
        format!(
            "EXISTS (SELECT 1 FROM requests AS other WHERE other.project_id = requests.project_id \
             AND COALESCE(other.artifact, other.digest) = COALESCE(requests.artifact, requests.digest) \
             AND other.environment_id {side} requests.environment_id AND other.state IN ('succeeded', 'failed'))"
        )
    };
    ['<', '>'].map(exists).join(" OR ")
}

/// For `same_run::other_parts`.
const OTHER_PARTS: &str = "EXISTS (SELECT 1 FROM requests AS other WHERE other.run = requests.run AND other.id <> requests.id \
    AND COALESCE(other.environment_id = requests.environment_id, TRUE))";

/// The searches that would find nothing. The default rules out none.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AbsentNeighbours {
    pub newer_run: bool,
    pub runs_since_base: bool,
    pub rollbacks: bool,
    pub rejection: bool,
    pub artifact_rejection: bool,
    pub comments: bool,
    pub included_rejection: bool,
    pub runs_elsewhere: bool,
    pub other_parts: bool,
}

/// Extends `related::select_one`. A probe runs only for the requests that need its search.
pub fn select_with_probes() -> SelectStatement {
    let mut query = super::related::select_one();
    let is_open = "requests.state IN ('pending', 'approved')";
    let only_runs_outdate = format!("{is_open} AND requests.outage_record_id IS NULL");
    let is_compared =
        format!("{is_open} AND change_summaries.base_id IS NOT NULL AND change_summaries.compare_at IS NULL");
    let is_not_compared = format!("{is_open} AND change_summaries.is_release AND change_summaries.base_id IS NULL");
    let has_artifact =
        format!("COALESCE(requests.artifact, requests.digest) <> '{}'", governance::payloads::payload::digest(None));
    for (name, applies, probe) in [
        ("no_newer_run", only_runs_outdate.as_str(), NEWER_RUN),
        ("no_runs_since_base", is_compared.as_str(), format!("{RUNS_SINCE_BASE} OR {HAS_PASSED_SINCE_BASE}").as_str()),
        ("no_rollbacks", is_not_compared.as_str(), super::later_runs::has_rollback_since_last_release().as_str()),
        ("no_rejection", is_open, REJECTION),
        ("no_artifact_rejection", is_open, ARTIFACT_REJECTION),
        ("no_comments", is_open, COMMENTS),
        ("no_included_rejection", is_open, INCLUDED_REJECTION),
        ("no_runs_elsewhere", has_artifact.as_str(), runs_elsewhere().as_str()),
        ("no_other_parts", "requests.run IS NOT NULL", OTHER_PARTS),
    ] {
        query.expr_as(Expr::cust(format!("CASE WHEN {applies} THEN NOT ({probe}) ELSE FALSE END")), name);
    }
    query
}

impl AbsentNeighbours {
    pub(super) fn from_row(row: &QueryResult) -> Result<Self, Error> {
        Ok(Self {
            newer_run: row.try_get_by("no_newer_run")?,
            runs_since_base: row.try_get_by("no_runs_since_base")?,
            rollbacks: row.try_get_by("no_rollbacks")?,
            rejection: row.try_get_by("no_rejection")?,
            artifact_rejection: row.try_get_by("no_artifact_rejection")?,
            comments: row.try_get_by("no_comments")?,
            included_rejection: row.try_get_by("no_included_rejection")?,
            runs_elsewhere: row.try_get_by("no_runs_elsewhere")?,
            other_parts: row.try_get_by("no_other_parts")?,
        })
    }
}
