//! Stores permits. A write to one needs the lock on its organization.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::gate_permits::{Column as C, Entity, Model};
use crate::store::entities::{claims, requests};
use crate::{Error, OrInternal};
use governance::ids::{ClusterId, EnvironmentId, MemberId, OrganizationId, RequestId};
use governance::{StateName, Timestamp};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, EntityTrait, ExprTrait, IntoActiveModel, JoinType, PaginatorTrait, QueryFilter,
    QueryOrder, QuerySelect, QueryTrait,
};
use serde::Deserialize;
use std::collections::BTreeSet;
use uuid::Uuid;

/// The holder of a permit for approved access, which serves every Kubernetes user of its member.
pub const ACCESS_HOLDER: &str = "access";

/// The stages of a permit, and what happens when each is due.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Stage {
    /// A draft that further denied changes join. It becomes a request.
    Gathering,
    /// A draft that couldn't become a request, such as for lack of a reason. It's deleted.
    Blocked,
    /// The request is open. The permit is deleted if the request has ended.
    Requested,
    /// The gate has claimed the request. It reports the result.
    Claimed,
    /// A caller has claimed the request, whose payload is a manifest. The permit only records its use, its Helm
    /// releases and its sync, and is deleted.
    Run,
}

impl Stage {
    pub const fn is_draft(self) -> bool {
        matches!(self, Self::Gathering | Self::Blocked)
    }
}

/// See the entity `gate_permits` for the fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Permit {
    pub id: RequestId,
    pub organization: OrganizationId,
    pub cluster: ClusterId,
    pub holder: String,
    pub member: MemberId,
    pub stage: Stage,
    pub is_break_glass: bool,
    pub size: usize,
    pub count: i32,
    pub due_at: Timestamp,
}

impl Permit {
    pub fn is_access(&self) -> bool {
        self.holder == ACCESS_HOLDER
    }

    /// Whether a caller has claimed the request, and reports its result. The permit ends with that.
    pub fn has_caller(&self) -> bool {
        self.is_access() || self.stage == Stage::Run
    }

    pub(super) fn from_row(row: Model) -> Result<Self, Error> {
        Ok(Self {
            id: RequestId(row.id),
            organization: OrganizationId(row.organization_id),
            cluster: ClusterId(row.cluster_id),
            holder: row.holder,
            member: MemberId(row.member_id),
            stage: json::parse_variant(&row.stage)?,
            is_break_glass: row.is_break_glass,
            size: usize::try_from(row.size).or_internal()?,
            count: row.count,
            due_at: row.due_at,
        })
    }

    fn to_row(&self) -> Result<Model, Error> {
        Ok(Model {
            id: self.id.0,
            organization_id: self.organization.0,
            cluster_id: self.cluster.0,
            holder: self.holder.clone(),
            member_id: self.member.0,
            stage: self.stage.into_str().to_owned(),
            is_break_glass: self.is_break_glass,
            size: i64::try_from(self.size).or_internal()?,
            count: self.count,
            due_at: self.due_at,
        })
    }
}

pub async fn insert(tx: &Tx, permit: &Permit) -> Result<(), Error> {
    Entity::insert(permit.to_row()?.into_active_model()).exec_without_returning(&**tx).await?;
    Ok(())
}

pub async fn update(tx: &Tx, permit: &Permit) -> Result<(), Error> {
    permit.to_row()?.into_active_model().reset_all().update(&**tx).await?;
    Ok(())
}

/// Deletes a permit with its changes.
pub async fn delete(tx: &Tx, id: RequestId) -> Result<(), Error> {
    Entity::delete_by_id(id.0).exec(&**tx).await?;
    Ok(())
}

pub async fn find(tx: &Tx, organization: OrganizationId, id: RequestId) -> Result<Option<Permit>, Error> {
    let row = Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0)).one(&**tx).await?;
    row.map(Permit::from_row).transpose()
}

/// Returns the permits for `like` that can end before their time: those of break-glass, of runs, and for access.
pub async fn find_revocable(tx: &Tx, like: &Permit, now: Timestamp) -> Result<Vec<Permit>, Error> {
    let is_held = C::Holder.eq(&like.holder).and(C::IsBreakGlass.eq(true).or(C::Stage.eq(Stage::Run.into_str())));
    let is_access = C::Holder.eq(ACCESS_HOLDER).and(C::MemberId.eq(like.member.0));
    let query = Entity::find().filter(C::ClusterId.eq(like.cluster.0)).filter(is_held.or(is_access));
    query.filter(C::DueAt.gt(now)).all(&**tx).await?.into_iter().map(Permit::from_row).collect()
}

/// Returns the ID and number of the holder's newest requests that are approved or running.
pub async fn find_approved(tx: &Tx, like: &Permit, limit: u64) -> Result<Vec<(RequestId, i64)>, Error> {
    use requests::Column as R;
    let request = Entity::belongs_to(requests::Entity).from(C::Id).to(R::Id);
    let query = Entity::find().select_only().column(C::Id).column(R::Number).join(JoinType::InnerJoin, request.into());
    let query = query.filter(C::ClusterId.eq(like.cluster.0)).filter(C::Holder.eq(&like.holder));
    let query = query.filter(C::Stage.ne(Stage::Run.into_str()));
    let query = query.filter(R::State.is_in([StateName::Approved.into_str(), StateName::Executing.into_str()]));
    let rows: Vec<(Uuid, i64)> = query.order_by_desc(R::Number).limit(limit).into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(|(id, number)| (RequestId(id), number)).collect())
}

/// Returns the member's newest request for access to the cluster that was opened after `since`.
pub async fn find_last_access(tx: &Tx, like: &Permit, since: Timestamp) -> Result<Option<RequestId>, Error> {
    use requests::Column as R;
    let id: Option<Uuid> = requests::Entity::find()
        .select_only()
        .column(R::Id)
        .filter(R::OrganizationId.eq(like.organization.0))
        .filter(R::PlaceClusterId.eq(like.cluster.0))
        .filter(R::OpenedAt.gt(since))
        .filter(R::RequesterId.eq(like.member.0).or(R::OpenedById.eq(like.member.0)))
        .filter(R::Admission.is_not_null())
        .filter(R::ActionDefinition.is_not_null())
        .order_by_desc(R::OpenedAt)
        .into_tuple()
        .one(&**tx)
        .await?;
    Ok(id.map(RequestId))
}

/// Returns the draft that the holder's next denied change joins.
pub async fn find_gathering(
    tx: &Tx,
    cluster: ClusterId,
    holder: &str,
    now: Timestamp,
) -> Result<Option<Permit>, Error> {
    let query = Entity::find().filter(C::ClusterId.eq(cluster.0)).filter(C::Holder.eq(holder));
    let row = query
        .filter(C::Stage.eq(Stage::Gathering.into_str()))
        .filter(C::DueAt.gt(now))
        .order_by_desc(C::Id)
        .one(&**tx)
        .await?;
    row.map(Permit::from_row).transpose()
}

/// Counts a member's drafts and pending requests at a gate.
pub async fn count_waiting(tx: &Tx, cluster: ClusterId, member: MemberId) -> Result<u64, Error> {
    let request = Entity::belongs_to(requests::Entity).from(C::Id).to(requests::Column::Id);
    let waits = requests::Column::Id.is_null().or(requests::Column::State.eq(StateName::Pending.into_str()));
    let query = Entity::find().join(JoinType::LeftJoin, request.into()).filter(waits);
    Ok(query.filter(C::ClusterId.eq(cluster.0)).filter(C::MemberId.eq(member.0)).count(&**tx).await?)
}

/// Returns the permits of all organizations whose stage is due, the earliest first.
pub async fn due(tx: &Tx, now: Timestamp) -> Result<Vec<Permit>, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| {
        Entity::find().filter(C::DueAt.into_expr().lte(parameter(1))).order_by_asc(C::DueAt).limit(200).into_query()
    });
    let rows = QUERY.rows(tx, [now.into()]).await?;
    rows.iter().map(|row| Permit::from_row(sea_orm::FromQueryResult::from_query_result(row, "")?)).collect()
}

/// Returns the running requests that the permit's member claimed after `since`, with the time of each claim. They're
/// for one of the `clusters`, or for one of the `mapped` environments that has no cluster. Leaves out the gate's own.
pub async fn find_runs(
    tx: &Tx,
    permit: &Permit,
    clusters: BTreeSet<ClusterId>,
    mapped: Vec<EnvironmentId>,
    since: Timestamp,
    limit: u64,
) -> Result<Vec<(RequestId, Timestamp)>, Error> {
    use requests::Column as R;
    let is_mapped = R::PlaceClusterId.is_null().and(R::EnvironmentId.is_in(mapped.into_iter().map(|id| id.0)));
    let claim = requests::Entity::belongs_to(claims::Entity).from(R::Id).to(claims::Column::RequestId);
    let rows: Vec<(Uuid, Timestamp)> = requests::Entity::find()
        .select_only()
        .column(R::Id)
        .column(claims::Column::ClaimedAt)
        .join(JoinType::InnerJoin, claim.into())
        .filter(R::OrganizationId.eq(permit.organization.0))
        .filter(R::State.eq(StateName::Executing.into_str()))
        .filter(R::PlaceClusterId.is_in(clusters.into_iter().map(|id| id.0)).or(is_mapped))
        .filter(R::Admission.is_null())
        .filter(claims::Column::ClaimedBy.eq(permit.member.0))
        .filter(claims::Column::ClaimedAt.gt(since))
        .order_by_desc(R::Number)
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, at)| (RequestId(id), at)).collect())
}
