//! Loads deliveries for the web pages and the API.

use super::{C, Delivery, from_row, rows};
use crate::Error;
use crate::store::Tx;
use governance::ids::{DeliveryId, OrganizationId, WebhookId};
use messages::webhooks::DeliveryState;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

/// Returns a webhook's deliveries, newest first. `before` is the pagination cursor.
pub async fn list(
    tx: &Tx,
    organization: OrganizationId,
    webhook: WebhookId,
    state: Option<DeliveryState>,
    before: Option<DeliveryId>,
    limit: u64,
) -> Result<Vec<Delivery>, Error> {
    let mut query =
        rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::WebhookId.eq(webhook.0));
    if let Some(state) = state {
        query = query.filter(C::State.eq(state.into_str()));
    }
    if let Some(before) = before {
        query = query.filter(C::Id.lt(before.0));
    }
    let found = query.order_by_desc(C::Id).limit(limit).all(&**tx).await?;
    found.into_iter().map(from_row).collect()
}

pub async fn get(tx: &Tx, organization: OrganizationId, id: DeliveryId) -> Result<Delivery, Error> {
    let query = rows::Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0));
    from_row(query.one(&**tx).await?.ok_or(Error::NotFound(t!(errors.delivery)))?)
}
