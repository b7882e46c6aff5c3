//! Lets the database skip most of the private requests that a reader can't read. That only saves time: the rule itself
//! is applied to each row that remains.

use super::conditions::{containing, correlated_exists, joins_request, likely, select_reviews};
use crate::store::entities::requests::Column as C;
use crate::store::entities::{policies, policy_versions, request_policies, reviews};
use governance::Action;
use governance::ids::OrganizationId;
use governance::organization::grants::Resource;
use governance::request::ReadLimit;
use sea_orm::sea_query::{ExprTrait, Query, SelectStatement};
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QuerySelect, QueryTrait};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Databases limit the parameters of a statement, and the depth of its conditions.
const MAX_RESOURCES: usize = 5_000;
const MAX_IDS_IN_POLICIES: usize = 200;

/// Matches only requests that the limit hides. Never null.
pub(super) fn surely_hidden(organization: OrganizationId, limit: &ReadLimit) -> Condition {
    let (member, ids) = (limit.member().0, limit.ids_in_policies());
    if ids.len() > MAX_IDS_IN_POLICIES || limit.has_session() {
        return Condition::any();
    }
    let resources = limit.ungranted_resources().into_iter().take(MAX_RESOURCES);
    let (projects, clusters): (Vec<_>, Vec<_>) = resources.partition(|one| matches!(one, Resource::Project { .. }));
    let is_in =
        |column: C, all: Vec<Resource>| column.is_not_null().and(column.is_in(all.into_iter().map(Resource::id)));
    // The lookup rules out most requests, and is cheaper than searching their copies of the policies.
    let names_reader = Condition::all()
        .add(correlated_exists(matched_policies_that_name(organization, &ids)))
        .add(containing_any(C::Matched, &ids));
    let is_own_review = reviews::Column::MemberId.eq(member).or(reviews::Column::OnBehalfOf.eq(member));
    Condition::all()
        .add(is_in(C::ProjectId, projects).or(C::ProjectId.is_null().and(is_in(C::ClusterId, clusters))))
        .add(C::Touches.eq("[]"))
        .add(
            C::Action.is_not_in(
                [Action::EnvironmentPolicyUpdate, Action::BreakGlassInitiate].map(|one| one.key().to_owned()),
            ),
        )
        .add(C::RequesterId.ne(member))
        .add(C::OpenedById.is_null().or(C::OpenedById.ne(member)))
        .add_option(limit.reads_bypasses().then(|| C::SessionId.is_null()))
        .add(names_reader.not())
        .add(correlated_exists(select_reviews().and_where(is_own_review).take()).not())
}

/// Selects the outer request's policies that have one of the IDs in any version.
fn matched_policies_that_name(organization: OrganizationId, ids: &BTreeSet<Uuid>) -> SelectStatement {
    use policy_versions::Column as V;
    let own = policies::Entity::find()
        .select_only()
        .column(policies::Column::Id)
        .filter(policies::Column::OrganizationId.eq(organization.0));
    let naming = policy_versions::Entity::find()
        .select_only()
        .column(V::PolicyId)
        .filter(V::PolicyId.in_subquery(own.into_query()))
        .filter(containing_any(V::Template, ids));

    Query::select()
        .from(request_policies::Entity)
        .and_where(joins_request((request_policies::Entity, request_policies::Column::RequestId)))
        .and_where(likely(request_policies::Column::PolicyId.in_subquery(naming.into_query())))
        .take()
}

fn containing_any(column: impl ColumnTrait, ids: &BTreeSet<Uuid>) -> Condition {
    ids.iter().fold(Condition::any(), |any, id| any.add(containing(column.into_expr(), &id.to_string())))
}
