//! Stores who has access to projects and clusters.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{clusters, projects, request_places, requests};
use crate::{Error, OrInternal};
use governance::ids::{ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId};
use governance::organization::grants::{Resource, ResourceAccess};
use governance::{Action, Target, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QuerySelect, QueryTrait};
use uuid::Uuid;

/// Includes deleted resources, whose requests stay restricted.
pub(in crate::store) async fn load_all(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Vec<(Resource, ResourceAccess)>, Error> {
    use {clusters::Column as C, projects::Column as P};
    let projects = projects::Entity::find().select_only().columns([P::Id, P::Access]);
    let projects = projects.filter(P::OrganizationId.eq(organization.0)).filter(P::Access.is_not_null());
    let projects: Vec<(Uuid, String)> = projects.into_tuple().all(&**tx).await?;
    let clusters = clusters::Entity::find().select_only().columns([C::Id, C::Access]);
    let clusters = clusters.filter(C::OrganizationId.eq(organization.0)).filter(C::Access.is_not_null());
    let clusters: Vec<(Uuid, String)> = clusters.into_tuple().all(&**tx).await?;
    let projects = projects.into_iter().map(|(id, text)| (Resource::from(ProjectId(id)), text));
    let clusters = clusters.into_iter().map(|(id, text)| (Resource::from(ClusterId(id)), text));
    projects.chain(clusters).map(|(resource, text)| Ok((resource, json::deserialize(&text)?))).collect()
}

/// An event must follow, which records the change as its evidence.
pub(crate) async fn save(tx: &Tx, resource: Resource, access: &ResourceAccess) -> Result<(), Error> {
    let (id, value) = (resource.id(), Expr::value(json::serialize(access)?));
    if matches!(resource, Resource::Project { .. }) {
        let update = projects::Entity::update_many().col_expr(projects::Column::Access, value);
        update.filter(projects::Column::Id.eq(id)).exec(&**tx).await?;
    } else {
        let update = clusters::Entity::update_many().col_expr(clusters::Column::Access, value);
        update.filter(clusters::Column::Id.eq(id)).exec(&**tx).await?;
    }
    tx.evidence().set_access(resource, access);
    Ok(())
}

/// Returns who has opened which requests at a resource since a time. Leaves out those of gates and of break-glass.
pub(crate) async fn openers_since(
    tx: &Tx,
    resource: Resource,
    since: Timestamp,
) -> Result<Vec<(MemberId, Action, Target)>, Error> {
    use requests::Column as C;
    let places = request_places::Entity::find().select_only().column(request_places::Column::RequestId);
    let places = places.filter(request_places::Column::ResourceId.eq(resource.id())).into_query();
    let query = requests::Entity::find()
        .select_only()
        .distinct()
        .columns([C::RequesterId, C::OpenedById, C::Action, C::ProjectId, C::EnvironmentId, C::ClusterId])
        .filter(C::Id.in_subquery(places))
        .filter(C::OpenedAt.gte(since))
        .filter(C::SessionId.is_null())
        // Of a gate's requests, only those for timed access have a definition of their own.
        .filter(C::Admission.is_null().or(C::ActionDefinition.is_not_null()));
    type Row = (Uuid, Option<Uuid>, String, Option<Uuid>, Option<Uuid>, Option<Uuid>);
    let parse = |(requester, opener, action, project, environment, cluster): Row| {
        let (project, environment) = (project.map(ProjectId), environment.map(EnvironmentId));
        let target = Target { project, environment, cluster: cluster.map(ClusterId) };
        Ok((MemberId(opener.unwrap_or(requester)), action.parse().or_internal()?, target))
    };
    query.into_tuple::<Row>().all(&**tx).await?.into_iter().map(parse).collect()
}
