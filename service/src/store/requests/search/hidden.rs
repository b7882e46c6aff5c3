//! Lets the database skip most of the private requests that a reader can't read. That only saves time: the rule itself
//! is applied to each row that remains.

use super::conditions::{containing, correlated_exists, reviewed_by, reviewed_in_name_of};
use crate::store::entities::requests::Column as C;
use governance::Action;
use governance::grants::Resource;
use governance::request::ReadLimit;
use sea_orm::sea_query::ExprTrait;
use sea_orm::{ColumnTrait, Condition};

/// Databases limit the parameters of a statement, and the depth of its conditions.
const MAX_RESOURCES: usize = 5_000;
const MAX_IDS_IN_POLICIES: usize = 200;

/// Matches only requests that the limit hides. Never null.
pub(super) fn surely_hidden(limit: &ReadLimit) -> Condition {
    let (member, ids) = (limit.member().0, limit.ids_in_policies());
    if ids.len() > MAX_IDS_IN_POLICIES || limit.has_session() {
        return Condition::any();
    }
    let resources = limit.ungranted_resources().into_iter().take(MAX_RESOURCES);
    let (projects, clusters): (Vec<_>, Vec<_>) = resources.partition(|one| matches!(one, Resource::Project { .. }));
    let is_in =
        |column: C, all: Vec<Resource>| column.is_not_null().and(column.is_in(all.into_iter().map(Resource::id)));
    let names_reader =
        ids.iter().fold(Condition::any(), |any, id| any.add(containing(C::Matched.into_expr(), &id.to_string())));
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
        .add(correlated_exists(reviewed_by(member)).not())
        .add(correlated_exists(reviewed_in_name_of(member)).not())
}
