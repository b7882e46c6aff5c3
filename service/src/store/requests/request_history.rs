//! Stores how a request was approved, so that later changes of people and names don't change its past.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::requests::{Column, Entity};
use crate::store::entities::{break_glass_sessions as sessions, claims};
use governance::ids::{OrganizationId, RequestId};
use governance::reporting::evidence::{ApprovalBasis, QuorumSnapshot};
use governance::wire::requests::RequestView;
use governance::{Facts, Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, JoinType, QueryFilter, QuerySelect, UpdateMany};
use std::collections::BTreeMap;
use uuid::Uuid;

#[derive(Debug, Default)]
pub(crate) struct RequestHistory {
    pub basis: Option<ApprovalBasis>,
    pub snapshot: Option<QuorumSnapshot>,
    pub claimed_at: Option<Timestamp>,
    /// The verdict of the review of the request's break-glass session.
    pub is_justified: Option<bool>,
}

impl RequestHistory {
    pub fn apply(&self, view: RequestView, request: &Request, facts: &Facts) -> RequestView {
        view.with_history(request, self.snapshot.as_ref(), self.basis, facts)
    }

    /// Describes those whose approvals counted. Empty while the request is open, and if that wasn't recorded.
    pub fn approvers(&self, request: &Request, facts: &Facts) -> Vec<String> {
        self.snapshot.iter().flat_map(|snapshot| snapshot.approvers(request, &facts.roster)).collect()
    }

    /// Joins the [`Self::approvers`], or says that an older request's quorum was met.
    pub fn describe_approvers(&self, request: &Request, facts: &Facts) -> String {
        let by_people = matches!(self.basis, Some(ApprovalBasis::Approved | ApprovalBasis::SelfApproved));
        let is_older = by_people && self.snapshot.is_none() && !request.state.name().is_open();
        if is_older { QuorumSnapshot::NOT_RECORDED.to_owned() } else { self.approvers(request, facts).join("; ") }
    }
}

/// Returns the basis of a request that is pending, approved or just claimed.
pub(in crate::store) fn basis(request: &Request, facts: &Facts) -> Option<&'static str> {
    (request.state.name() != StateName::Pending).then(|| ApprovalBasis::for_request(request, &facts.roster).into_str())
}

/// Starts the update of a request's row with the columns that its change of state sets.
pub(in crate::store) fn update(before: &Request, after: &Request, facts: &Facts) -> Result<UpdateMany<Entity>, Error> {
    let (from, to, mut update) = (before.state.name(), after.state.name(), Entity::update_many());
    if (from != to || before.session != after.session) && !to.is_final() {
        update = update.col_expr(Column::Basis, Expr::value(basis(after, facts)));
    }
    if from.is_open() && !to.is_open() && !after.matched.is_empty() {
        update = update.col_expr(Column::QuorumSnapshot, json::serialize(&QuorumSnapshot::new(after, facts))?.into());
    }
    Ok(update)
}

/// Loads the histories that the views of these requests need.
pub(crate) async fn for_views(
    tx: &Tx,
    organization: OrganizationId,
    requests: &[Request],
) -> Result<BTreeMap<RequestId, RequestHistory>, Error> {
    let closed = requests.iter().filter(|request| !request.state.name().is_open() && !request.matched.is_empty());
    load(tx, organization, &closed.map(|request| request.id).collect::<Vec<_>>()).await
}

#[boxed]
pub(crate) async fn load(
    tx: &Tx,
    organization: OrganizationId,
    ids: &[RequestId],
) -> Result<BTreeMap<RequestId, RequestHistory>, Error> {
    type Row = (Uuid, Option<String>, Option<String>, Option<Timestamp>, Option<bool>);
    let mut found = BTreeMap::new();
    for ids in ids.chunks(crate::store::MAX_ROWS_PER_STATEMENT) {
        let query = Entity::find()
            .select_only()
            .columns([Column::Id, Column::Basis, Column::QuorumSnapshot])
            .column(claims::Column::ClaimedAt)
            .column(sessions::Column::Justified)
            .join(
                JoinType::LeftJoin,
                Entity::belongs_to(claims::Entity).from(Column::Id).to(claims::Column::RequestId).into(),
            )
            .join(
                JoinType::LeftJoin,
                Entity::belongs_to(sessions::Entity).from(Column::SessionId).to(sessions::Column::Id).into(),
            )
            .filter(super::search::likely(Column::OrganizationId.eq(organization.0)))
            .filter(Column::Id.is_in(ids.iter().map(|id| id.0)));
        for (id, basis, snapshot, claimed_at, is_justified) in query.into_tuple::<Row>().all(&**tx).await? {
            let (basis, snapshot) =
                (basis.and_then(|key| key.parse().ok()), snapshot.as_deref().map(json::deserialize).transpose()?);
            found.insert(RequestId(id), RequestHistory { basis, snapshot, claimed_at, is_justified });
        }
    }
    Ok(found)
}
