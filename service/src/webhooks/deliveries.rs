//! Lists webhook deliveries, and retries them manually. A retry records no event: the same bytes go to the same
//! receiver, and an event about a delivery would itself be delivered, endlessly.

use super::test::ensure_enabled;
use super::{begin_authorized_read, begin_authorized_write, views};
use crate::page::PageRequest;
use crate::store::outgoing::{deliveries as store, webhooks};
use crate::{Caller, Error, System};
use governance::ids::{DeliveryId, WebhookId};
use governance::wire::Page;
use messages::webhooks::{DeliveryDetail, DeliveryState, DeliveryView};

/// Returns a page of a webhook's deliveries, the newest first, optionally only those in `state`.
#[operation]
pub async fn deliveries(
    system: &System,
    caller: &Caller,
    id: WebhookId,
    state: Option<DeliveryState>,
    seek: &PageRequest,
) -> Result<Page<DeliveryView>, Error> {
    let before = seek.parse_cursor::<DeliveryId>()?;
    let tx = begin_authorized_read(system, caller).await?;
    let webhook = webhooks::find(&tx, caller.organization, id).await?;
    let mut all = store::list(&tx, caller.organization, id, state, before, seek.limit() + 1).await?;
    let next = seek.truncate_to_page(&mut all, |delivery| delivery.id.to_string());
    Ok(Page { items: views::delivery_views(&tx, &webhook, all).await?, next })
}

/// Returns a delivery with its body and all its attempts.
#[operation]
pub async fn delivery(system: &System, caller: &Caller, id: DeliveryId) -> Result<DeliveryDetail, Error> {
    let tx = begin_authorized_read(system, caller).await?;
    let delivery = store::get(&tx, caller.organization, id).await?;
    let webhook = webhooks::find(&tx, caller.organization, delivery.webhook).await?;
    let body = delivery.body.clone().unwrap_or_default();
    let attempts = store::attempts(&tx, id).await?;
    let view = views::delivery_views(&tx, &webhook, vec![delivery]).await?.pop();
    Ok(DeliveryDetail { delivery: view.ok_or(Error::NotFound(t!(errors.delivery)))?, body, attempts })
}

/// Requeues a delivery that was delivered, dead or cancelled. A waiting delivery is left unchanged. Fails with
/// [`Error::Conflict`] if the webhook is disabled.
#[operation]
pub async fn retry(system: &System, caller: &Caller, id: DeliveryId) -> Result<DeliveryView, Error> {
    let tx = begin_authorized_write(system, caller).await?;
    let delivery = store::get(&tx, caller.organization, id).await?;
    let webhook = webhooks::lock(&tx, caller.organization, delivery.webhook).await?;
    ensure_enabled(&webhook)?;
    store::retry(&tx, webhook.id, Some(id), system.now()).await?;
    let delivery = store::get(&tx, caller.organization, id).await?;
    let view = views::delivery_views(&tx, &webhook, vec![delivery]).await?.pop();
    tx.commit().await?;
    view.ok_or(Error::NotFound(t!(errors.delivery)))
}

/// Requeues a webhook's dead deliveries, which ran out of attempts, and returns their number. Fails with
/// [`Error::Conflict`] if the webhook is disabled.
#[operation]
pub async fn retry_dead(system: &System, caller: &Caller, webhook: WebhookId) -> Result<u64, Error> {
    let tx = begin_authorized_write(system, caller).await?;
    let webhook = webhooks::lock(&tx, caller.organization, webhook).await?;
    ensure_enabled(&webhook)?;
    let count = store::retry(&tx, webhook.id, None, system.now()).await?;
    tx.commit().await?;
    Ok(count)
}
