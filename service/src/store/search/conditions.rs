//! Criteria as conditions on a row.

use super::{Along, Criteria, States};
use crate::store::cache::open_requests::{Approvable, Delegated, Frozen};
use crate::store::entities::{pending_policies, request_places, request_policies, requests, reviews};
use governance::ids::{OrganizationId, TemplateId};
use governance::request::StateName;
use governance::{Timestamp, names};
use sea_orm::sea_query::{Expr, ExprTrait, IntoCondition, LikeExpr, Query, SelectStatement, SubQueryStatement};
use sea_orm::{ColumnTrait, Condition};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// What criteria ask of a request that is walked over.
pub(super) fn conditions(organization: OrganizationId, criteria: &Criteria, along: Along, now: Timestamp) -> Condition {
    let mut all = Condition::all().add(requests::Column::OrganizationId.eq(organization.0));
    match &criteria.states {
        States::All => {}
        States::Pending => all = all.add(in_state(StateName::Pending, now)),
        States::Decided => all = all.add(in_state(StateName::Pending, now).not()),
        States::Only(state) => all = all.add(in_state(*state, now)),
        States::RecordedExpired => all = all.add(requests::Column::State.eq(StateName::Expired.word())),
    }
    if let Some(kind) = criteria.kind {
        all = all.add(requests::Column::Kind.eq(kind.word()));
    }
    if let Some(number) = criteria.number {
        // No request bears a number that the database cannot hold.
        all = all.add(requests::Column::Number.eq(i64::try_from(number).unwrap_or(-1)));
    }
    if let Some(id) = criteria.requester {
        all = all.add(requests::Column::RequesterId.eq(id.0));
    }
    let walked = usize::from(matches!(along, Along::Place(_)));
    for place in criteria.places.iter().skip(walked) {
        all = all.add(probe(at(place)));
    }
    if let Some(id) = criteria.policy.filter(|id| along != Along::Policy(*id)) {
        all = all.add(probe(matched_by(id)));
    }
    if let Some(before) = criteria.stale_before {
        // Few are pending, and nearly all of what there ever was is old.
        all = all.add(in_state(StateName::Pending, now)).add(common(requests::Column::OpenedAt.lt(before)));
    }
    if let Some(after) = criteria.opened.after {
        all = all.add(common(requests::Column::OpenedAt.gt(after)));
    }
    if let Some(through) = criteria.opened.through {
        all = all.add(common(requests::Column::OpenedAt.lte(through)));
    }
    if let Some(text) = &criteria.text {
        all = all.add(common(text.condition()));
    }
    match &criteria.can_approve {
        Some((true, approvable)) => all.add(can_approve(approvable, now)),
        Some((false, approvable)) => all.add(can_approve(approvable, now).not()),
        None => all,
    }
}

/// Whether a request is in a state at an instant: a deadline that has come counts, recorded or not.
fn in_state(state: StateName, now: Timestamp) -> Condition {
    let stored = Condition::all().add(requests::Column::State.eq(state.word()));
    match state {
        StateName::Pending | StateName::Approved => stored.add(ahead(now)),
        StateName::Expired => {
            let waiting = [StateName::Pending.word(), StateName::Approved.word()];
            let due =
                Condition::all().add(requests::Column::State.is_in(waiting)).add(requests::Column::Deadline.lte(now));
            Condition::any().add(stored).add(due)
        }
        _ => stored,
    }
}

/// Whether the deadline has not come yet. Nearly always so.
fn ahead(now: Timestamp) -> Expr {
    common(requests::Column::Deadline.gt(now))
}

/// A condition that PostgreSQL is to take for one that nearly every request meets, so that it goes along the
/// order that is asked for and stops when a page is full. As a plain comparison it would guess that few do, and
/// rather find and sort all of those. What differs from a value is nearly all to it: hence the negation.
pub fn common(condition: impl IntoCondition) -> Expr {
    Expr::expr(Expr::case(condition, Expr::value(1)).finally(Expr::value(0))).ne(0)
}

/// Whether a member can approve a request: it is pending, one of its enforced policies is within the
/// member's reach, and the member has not reviewed it. As a delegate, neither has anybody in the other's name.
fn can_approve(approvable: &Approvable, now: Timestamp) -> Condition {
    let member = approvable.member.0;
    let with_duplicates = |people: &[Uuid]| -> Vec<Uuid> {
        let duplicates = approvable.duplicates.iter().filter(|(_, counted)| people.contains(&counted.0));
        people.iter().copied().chain(duplicates.map(|(duplicate, _)| duplicate.0)).collect()
    };
    let mut reached = within_reach(&with_duplicates(&[member]), &approvable.others, &approvable.own);
    for Delegated { of, others, own } in &approvable.delegated {
        let wanted = within_reach(&with_duplicates(&[member, of.0]), others, own);
        reached = reached.add(Condition::all().add(wanted).add(probe(reviewed_for(of.0)).not()));
    }
    in_state(StateName::Pending, now).add(reached).add(probe(reviewed_by(member)).not())
}

/// Whether a pending request waits for one of the `own` policies where one of these people is a requester or the owner of the
/// API token, and for one of the `others` elsewhere.
fn within_reach(people: &[Uuid], others: &BTreeSet<Frozen>, own: &BTreeSet<Frozen>) -> Condition {
    use requests::Column as C;
    let people = || people.iter().copied();
    let is_own = Condition::any().add(C::RequesterId.is_in(people())).add(C::OpenedById.is_in(people()));
    let no_owner = Condition::any().add(C::OpenedById.is_null()).add(C::OpenedById.is_not_in(people()));
    let is_of_others = Condition::all().add(C::RequesterId.is_not_in(people())).add(no_owner);
    Condition::any()
        .add(Condition::all().add(is_of_others).add(waits_for(others)))
        .add(Condition::all().add(is_own).add(waits_for(own)))
}

/// Whether a pending request waits for one of these policies.
fn waits_for(frozen: &BTreeSet<Frozen>) -> Condition {
    use pending_policies::{Column, Entity};
    // By version, since there are fewer of those than of policies, and SQLite takes no pairs in a list.
    let mut versions: BTreeMap<i32, Vec<Uuid>> = BTreeMap::new();
    for (policy, version) in frozen {
        versions.entry(*version).or_default().push(policy.0);
    }
    if versions.is_empty() {
        return Condition::all().add(Expr::value(1).eq(0));
    }
    let any = versions.into_iter().fold(Condition::any(), |any, (version, policies)| {
        any.add(Condition::all().add(Column::Version.eq(version)).add(Column::PolicyId.is_in(policies)))
    });
    let mut query = Query::select();
    query.from(Entity).and_where(of_request((Entity, Column::RequestId))).cond_where(any);
    Condition::all().add(probe(query))
}

fn reviewed_by(member: Uuid) -> SelectStatement {
    reviewed().and_where(reviews::Column::MemberId.eq(member)).to_owned()
}

/// Those in a member's name: their own, and by a delegate.
fn reviewed_for(member: Uuid) -> SelectStatement {
    use reviews::Column;
    let own = Condition::all().add(Column::MemberId.eq(member)).add(Column::OnBehalfOf.is_null());
    reviewed().cond_where(Condition::any().add(own).add(Column::OnBehalfOf.eq(member))).to_owned()
}

/// The reviews of a request.
pub fn reviewed() -> SelectStatement {
    use reviews::{Column, Entity};
    Query::select().from(Entity).and_where(of_request((Entity, Column::RequestId))).to_owned()
}

fn at(resources: &[Uuid]) -> SelectStatement {
    use request_places::{Column, Entity};
    let at = Column::ResourceId.is_in(resources.iter().copied());
    let mut query = Query::select();
    query.from(Entity).and_where(of_request((Entity, Column::RequestId))).and_where(at);
    query
}

fn matched_by(policy: TemplateId) -> SelectStatement {
    use request_policies::{Column, Entity};
    let mut query = Query::select();
    query.from(Entity).and_where(of_request((Entity, Column::RequestId))).and_where(Column::PolicyId.eq(policy.0));
    query
}

fn of_request(column: impl sea_orm::sea_query::IntoColumnRef) -> Expr {
    Expr::col(column).equals((requests::Entity, requests::Column::Id))
}

/// Whether a query that names the request finds a row. As a value rather than as `EXISTS`, which
/// PostgreSQL may turn into a join that reads a whole table: so it is looked up for each request that is
/// walked over, and for no other.
pub fn probe(mut query: SelectStatement) -> Expr {
    query.expr(Expr::value(1)).limit(1);
    Expr::from(SubQueryStatement::from(query)).is_not_null()
}

/// The patterns that find a text however it is spelled, each with whether the column is lowered first. SQLite lowers
/// ASCII letters alone, and no database takes composed and decomposed letters for the same.
pub fn patterns(text: &str) -> Vec<(String, bool)> {
    let spellings = names::spellings(text);
    let lowered: BTreeSet<String> = spellings.iter().map(|text| text.to_lowercase()).collect();
    let lowered = lowered.iter().map(|text| (pattern(text), true));
    lowered.chain(spellings.iter().map(|text| (pattern(text), false))).collect()
}

/// Whether a column contains a text, in just this spelling.
pub fn containing(column: Expr, text: &str) -> Expr {
    column.like(LikeExpr::new(pattern(text)).escape('\\'))
}

/// A pattern that a text matches in which this one stands anywhere.
fn pattern(text: &str) -> String {
    format!("%{}%", text.replace('\\', "\\\\").replace('%', "\\%").replace('_', "\\_"))
}
