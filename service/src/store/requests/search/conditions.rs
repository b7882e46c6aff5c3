//! Translates search criteria into SQL conditions.

use super::{RequestCriteria, RequestStateFilter, ScanSource};
use crate::store::database::cache::open_requests::{ApprovablePolicies, DelegatedPolicies, PolicyVersionKey};
use crate::store::entities::{
    claims, co_requesters, pending_policies, request_places, request_policies, requests, reviews,
};
use governance::ids::{OrganizationId, TemplateId};
use governance::reporting::insights::OpenedBetween;
use governance::request::StateName;
use governance::{Action, Gate, Timestamp};
use sea_orm::sea_query::{Expr, ExprTrait, IntoCondition, LikeExpr, Query, SelectStatement, SubQueryStatement};
use sea_orm::{ColumnTrait, Condition};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Builds the conditions for a scanned request. Leaves out the filter that the scan's `source` already applies.
pub(super) fn conditions(
    organization: OrganizationId,
    criteria: &RequestCriteria,
    source: ScanSource,
    now: Timestamp,
) -> Condition {
    let mut all = Condition::all().add(requests::Column::OrganizationId.eq(organization.0));
    let is_live = criteria.overtaken_is_decided.then(|| likely(requests::Column::OvertakenById.is_null()));
    let is_pending = in_state(StateName::Pending, now).add_option(is_live);
    match &criteria.states {
        RequestStateFilter::All => {}
        RequestStateFilter::Pending => all = all.add(is_pending),
        RequestStateFilter::Decided => all = all.add(is_pending.not()),
        RequestStateFilter::Only(state) => all = all.add(in_state(*state, now)),
        RequestStateFilter::RecordedExpired => all = all.add(requests::Column::State.eq(StateName::Expired.into_str())),
    }
    if let Some(kind) = criteria.kind {
        let mut kinds = Condition::any().add(requests::Column::Kind.eq(kind.into_str()));
        if criteria.adds_cluster_rollbacks {
            kinds = kinds.add(requests::Column::Action.eq(Action::ClusterRollback.key()));
        }
        all = all.add(kinds);
    }
    if criteria.hides_free_session_starts {
        let is_start = requests::Column::Action.eq(Action::BreakGlassInitiate.key());
        let is_free = requests::Column::Gate.eq(Gate::Allowed.into_str());
        all = all.add(likely(Condition::all().add(is_start).add(is_free).not()));
    }
    if let Some(number) = criteria.number {
        // A number that is too large for the database matches no request.
        all = all.add(requests::Column::Number.eq(i64::try_from(number).unwrap_or(-1)));
    }
    if let Some(id) = criteria.requester {
        all = all.add(requests::Column::RequesterId.eq(id.0));
    }
    let covered_by_scan = usize::from(matches!(source, ScanSource::Resource(_)));
    for resources in criteria.resource_groups.iter().skip(covered_by_scan) {
        all = all.add(correlated_exists(involving_resources(resources)));
    }
    if let Some(id) = criteria.policy.filter(|id| source != ScanSource::Policy(*id)) {
        all = all.add(correlated_exists(matched_by_policy(id)));
    }
    if let Some(before) = criteria.stale_before {
        // Steer the planner to the index on states: few requests are pending, but nearly all are old.
        all = all.add(in_state(StateName::Pending, now)).add(likely(requests::Column::OpenedAt.lt(before)));
    }
    if let Some(after) = criteria.opened.after {
        all = all.add(likely(requests::Column::OpenedAt.gt(after)));
    }
    if let Some(through) = criteria.opened.through {
        all = all.add(likely(requests::Column::OpenedAt.lte(through)));
    }
    if let Some(ran) = criteria.ran {
        all = all.add(correlated_exists(Query::select().from(claims::Entity).cond_where(claimed_in(ran)).take()));
    }
    all = all.add_option(criteria.basis.map(|basis| requests::Column::Basis.eq(basis.into_str())));
    if let Some(text) = &criteria.text {
        all = all.add(likely(text.condition()));
    }
    all = all.add_option(criteria.hidden.clone().map(|hidden| likely(hidden.not())));
    match &criteria.can_approve {
        Some((true, approvable)) => all.add(can_approve(approvable, now)),
        Some((false, approvable)) => all.add(can_approve(approvable, now).not()),
        None => all,
    }
}

/// Joins a request with its claim, if that is in the period.
pub(super) fn claimed_in(period: OpenedBetween) -> Condition {
    between(claims::Column::ClaimedAt, period).add(joins_request((claims::Entity, claims::Column::RequestId)))
}

pub(super) fn between(column: impl ColumnTrait, OpenedBetween { after, through }: OpenedBetween) -> Condition {
    Condition::all()
        .add_option(after.map(|after| column.gt(after)))
        .add_option(through.map(|through| column.lte(through)))
}

/// Matches requests that are in `state` at `now`. A passed deadline counts as expired, even if that isn't recorded yet.
fn in_state(state: StateName, now: Timestamp) -> Condition {
    let stored = Condition::all().add(requests::Column::State.eq(state.into_str()));
    match state {
        StateName::Pending | StateName::Approved => stored.add(is_before_deadline(now)),
        StateName::Expired => {
            let waiting = [StateName::Pending.into_str(), StateName::Approved.into_str()];
            let due =
                Condition::all().add(requests::Column::State.is_in(waiting)).add(requests::Column::Deadline.lte(now));
            Condition::any().add(stored).add(due)
        }
        _ => stored,
    }
}

/// Matches requests whose deadline hasn't passed, which is nearly always true.
fn is_before_deadline(now: Timestamp) -> Expr {
    likely(requests::Column::Deadline.gt(now))
}

/// Wraps a condition so that PostgreSQL estimates that nearly all rows match. It then scans in the requested order and
/// stops when the page is full, instead of finding and sorting all matches. The wrapper ends in `<> 0`, because
/// PostgreSQL assumes that an inequality nearly always holds.
pub fn likely(condition: impl IntoCondition) -> Expr {
    Expr::expr(Expr::case(condition, Expr::value(1)).finally(Expr::value(0))).ne(0)
}

/// Matches pending requests that the member hasn't reviewed, and can approve under one of their enforced policies. A
/// delegate can only approve if no one has reviewed in the delegator's name yet.
fn can_approve(approvable: &ApprovablePolicies, now: Timestamp) -> Condition {
    let member = approvable.member.0;
    let with_duplicates = |people: &[Uuid]| -> Vec<Uuid> {
        let duplicates = approvable.duplicates.iter().filter(|(_, primary)| people.contains(&primary.0));
        people.iter().copied().chain(duplicates.map(|(duplicate, _)| duplicate.0)).collect()
    };
    let mut eligible = waits_for_approvable_policy(
        &with_duplicates(&[member]),
        &approvable.for_others_requests,
        &approvable.for_own_requests,
    );
    for DelegatedPolicies { delegator: of, for_others_requests: others, for_own_requests: own } in &approvable.delegated
    {
        let as_delegate = waits_for_approvable_policy(&with_duplicates(&[member, of.0]), others, own);
        eligible =
            eligible.add(Condition::all().add(as_delegate).add(correlated_exists(reviewed_in_name_of(of.0)).not()));
    }
    in_state(StateName::Pending, now).add(eligible).add(correlated_exists(reviewed_by(member)).not())
}

/// Matches pending requests that wait for an approvable policy. The `own` policies apply if one of `people` is the
/// requester, the co-requester or the owner of its API token. Otherwise, the `others` policies apply.
fn waits_for_approvable_policy(
    people: &[Uuid],
    others: &BTreeSet<PolicyVersionKey>,
    own: &BTreeSet<PolicyVersionKey>,
) -> Condition {
    use requests::Column as C;
    let people = || people.iter().copied();
    let mut co_requester = Query::select();
    co_requester
        .from(co_requesters::Entity)
        .and_where(joins_request((co_requesters::Entity, co_requesters::Column::RequestId)))
        .and_where(co_requesters::Column::MemberId.is_in(people()));
    let is_co_requested = correlated_exists(co_requester);
    let is_own = Condition::any()
        .add(C::RequesterId.is_in(people()))
        .add(C::OpenedById.is_in(people()))
        .add(is_co_requested.clone());
    let no_owner = Condition::any().add(C::OpenedById.is_null()).add(C::OpenedById.is_not_in(people()));
    let is_of_others =
        Condition::all().add(C::RequesterId.is_not_in(people())).add(no_owner).add(is_co_requested.not());
    Condition::any()
        .add(Condition::all().add(is_of_others).add(waits_for(others)))
        .add(Condition::all().add(is_own).add(waits_for(own)))
}

/// Matches pending requests that wait for one of these policy versions.
fn waits_for(policy_versions: &BTreeSet<PolicyVersionKey>) -> Condition {
    use pending_policies::{Column, Entity};
    // Group by version, because there are fewer versions than policies, and SQLite doesn't accept a list of pairs.
    let mut versions: BTreeMap<i32, Vec<Uuid>> = BTreeMap::new();
    for (policy, version) in policy_versions {
        versions.entry(*version).or_default().push(policy.0);
    }
    if versions.is_empty() {
        return Condition::all().add(Expr::value(1).eq(0));
    }
    let any = versions.into_iter().fold(Condition::any(), |any, (version, policies)| {
        any.add(Condition::all().add(Column::Version.eq(version)).add(Column::PolicyId.is_in(policies)))
    });
    let mut query = Query::select();
    query.from(Entity).and_where(joins_request((Entity, Column::RequestId))).cond_where(any);
    Condition::all().add(correlated_exists(query))
}

pub(in crate::store) fn reviewed_by(member: Uuid) -> SelectStatement {
    select_reviews().and_where(reviews::Column::MemberId.eq(member)).to_owned()
}

/// Selects the reviews in a member's name: their own, and those by their delegates.
fn reviewed_in_name_of(member: Uuid) -> SelectStatement {
    use reviews::Column;
    let own = Condition::all().add(Column::MemberId.eq(member)).add(Column::OnBehalfOf.is_null());
    select_reviews().cond_where(Condition::any().add(own).add(Column::OnBehalfOf.eq(member))).to_owned()
}

/// Selects the reviews of the outer query's request.
pub fn select_reviews() -> SelectStatement {
    use reviews::{Column, Entity};
    Query::select().from(Entity).and_where(joins_request((Entity, Column::RequestId))).to_owned()
}

fn involving_resources(resources: &[Uuid]) -> SelectStatement {
    use request_places::{Column, Entity};
    // Read the request's few places, instead of looking up each environment that is named `production`.
    let at = Column::ResourceId.is_in(resources.iter().copied());
    let at = if resources.len() > 1 { likely(at) } else { at };
    let mut query = Query::select();
    query.from(Entity).and_where(joins_request((Entity, Column::RequestId))).and_where(at);
    query
}

fn matched_by_policy(policy: TemplateId) -> SelectStatement {
    use request_policies::{Column, Entity};
    let mut query = Query::select();
    query.from(Entity).and_where(joins_request((Entity, Column::RequestId))).and_where(Column::PolicyId.eq(policy.0));
    query
}

pub(super) fn joins_request(column: impl sea_orm::sea_query::IntoColumnRef) -> Expr {
    Expr::col(column).equals((requests::Entity, requests::Column::Id))
}

/// Matches if a correlated subquery finds a row. Uses a scalar subquery, because PostgreSQL can turn `EXISTS` into a
/// join that reads a whole table. This way, the lookup runs only for the scanned rows.
pub fn correlated_exists(mut query: SelectStatement) -> Expr {
    query.expr(Expr::value(1)).limit(1);
    Expr::from(SubQueryStatement::from(query)).is_not_null()
}

/// Matches if the column contains `text` in exactly this spelling.
pub fn containing(column: Expr, text: &str) -> Expr {
    column.like(LikeExpr::new(substring_pattern(text)).escape('\\'))
}

/// Builds an escaped `LIKE` pattern that matches `text` anywhere in a value.
fn substring_pattern(text: &str) -> String {
    format!("%{}%", text.replace('\\', "\\\\").replace('%', "\\%").replace('_', "\\_"))
}
