//! The workers' side of the outbox: what is due is taken for a while, sent, and settled.
//!
//! Several processes share the work. A process that dies while it sends gives back what it took once its time is
//! over, so everything arrives at least once. Every attempt sends the same body, with a signature of its own.

use crate::put_off::{PUT_OFF, put_off};
use crate::requests::brief;
use crate::store::deliveries::{self, AfterAttempt, Delivery};
use crate::store::webhooks::{self, Webhook};
use crate::store::{Tx, break_glass, events, facts, log, organizations, requests};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::event::{Actor, EventKind, Happening};
use governance::ids::{DeliveryId, OrganizationId, WebhookId};
use governance::wire::events::EventView;
use governance::{Roster, Timestamp};
use messages::brief::SessionBrief;
use messages::outgoing::{Format, Next, Outcome, WebhookSecret, cloud_event, disabled_by_dead, excerpt, slack};
use messages::webhooks::AttemptView;
use std::time::Duration;
use uuid::Uuid;

/// How many deliveries of one webhook are sent at once by a process: a slow receiver keeps no other waiting.
pub const AT_ONCE: u64 = 4;

/// How long what was taken stays taken. Longer than an attempt may last.
const TAKEN: TimeDelta = TimeDelta::seconds(60);

/// For how long what was delivered is kept to be looked at.
const KEPT: TimeDelta = TimeDelta::days(30);

/// How many old deliveries one transaction deletes.
const FORGOTTEN: u64 = 1_000;

/// A delivery that is to be sent now.
#[derive(Clone, Debug)]
pub struct DueDelivery {
    pub id: DeliveryId,
    pub organization: OrganizationId,
    pub webhook: WebhookId,
    /// Which attempt it is, from 1.
    pub number: u32,
    pub format: Format,
    pub url: String,
    pub body: String,
    /// What to sign with: the current secret first; nothing where the address is the secret.
    pub secrets: Vec<WebhookSecret>,
    /// How many attempts count towards giving up, this one included.
    counted: u32,
}

/// What a sender needs to know of anything that is sent.
#[derive(Clone, Copy, Debug)]
pub struct Outgoing<'a> {
    /// What `webhook-id` says.
    pub id: Uuid,
    /// What the body is, and what an answer means.
    pub format: Format,
    pub url: &'a str,
    pub body: &'a str,
    /// What to sign with: the current secret first. Nothing else than events is signed.
    pub secrets: &'a [WebhookSecret],
}

impl DueDelivery {
    /// What is sent of it.
    pub fn outgoing(&self) -> Outgoing<'_> {
        Outgoing { id: self.id.0, format: self.format, url: &self.url, body: &self.body, secrets: &self.secrets }
    }
}

/// Takes what is due: of each webhook a few, but none of these. Gives nothing where nothing is due.
pub async fn take(system: &System, but: &[WebhookId]) -> Result<Vec<DueDelivery>, Error> {
    take_up_to(system, but, usize::MAX).await
}

/// Like [`take`], but only one of each further webhook once `capacity` deliveries are leased. So every webhook gets its turn.
pub async fn take_up_to(system: &System, but: &[WebhookId], capacity: usize) -> Result<Vec<DueDelivery>, Error> {
    let due = deliveries::due(&system.store.read().await?, system.now(), but).await?;
    let mut due_deliveries = Vec::new();
    for webhook in due {
        let limit = if due_deliveries.len() < capacity { AT_ONCE } else { 1 };
        match take_of_webhook(system, webhook, limit).await {
            Ok(taken) => due_deliveries.extend(taken),
            Err(error) => {
                tracing::error!(webhook = %webhook, error = &error as &dyn std::error::Error, "what is due of a webhook could not be read");
            }
        }
    }
    Ok(due_deliveries)
}

/// Takes up to `limit` that are due of a webhook, or one where they keep their order.
async fn take_of_webhook(system: &System, id: WebhookId, limit: u64) -> Result<Vec<DueDelivery>, Error> {
    let now = system.now();
    let tx = system.store.read().await?;
    let Some(webhook) = webhooks::ready(&tx, id, now, false).await? else { return Ok(Vec::new()) };
    let in_order = webhook.format.in_order();
    let due = deliveries::due_of(&tx, id, in_order, now, if in_order { 1 } else { limit }).await?;
    drop(tx);
    let mut due_deliveries = Vec::new();
    for id in due {
        // One transaction each: what is wrong with one keeps no other from being sent.
        match take_one(system, webhook.id, in_order, id).await {
            Ok(taken) => due_deliveries.extend(taken),
            Err(error) => put_off("a delivery could not be put together", id, error, postpone(system, id)).await,
        }
    }
    Ok(due_deliveries)
}

/// Takes a delivery; `None` where another process was first. Where deliveries keep their order, the webhook is paused for as
/// long as this one is taken, so that no process sends another one meanwhile.
async fn take_one(
    system: &System,
    webhook: WebhookId,
    in_order: bool,
    id: DeliveryId,
) -> Result<Option<DueDelivery>, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let Some(webhook) = webhooks::ready(&tx, webhook, now, in_order).await? else { return Ok(None) };
    let Some(delivery) = deliveries::take(&tx, id, now, now + TAKEN).await? else { return Ok(None) };
    if in_order {
        webhooks::pause(&tx, webhook.id, Some(now + TAKEN)).await?;
    }
    let due_delivery = prepare(&tx, system, delivery, webhook).await?;
    tx.commit().await?;
    Ok(Some(due_delivery))
}

async fn postpone(system: &System, id: DeliveryId) -> Result<(), Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    deliveries::postpone(&tx, id, now, now + PUT_OFF).await?;
    tx.commit().await
}

async fn prepare(tx: &Tx, system: &System, delivery: Delivery, webhook: Webhook) -> Result<DueDelivery, Error> {
    let body = match &delivery.body {
        Some(body) => body.clone(),
        None => {
            let body = compose_body(tx, system, &delivery, &webhook).await?;
            deliveries::keep_body(tx, delivery.id, &body).await?;
            body
        }
    };
    Ok(DueDelivery {
        id: delivery.id,
        organization: delivery.organization,
        webhook: delivery.webhook,
        number: delivery.attempts,
        secrets: match webhook.format {
            Format::Standard => webhook.secrets.valid(system.now()),
            Format::Slack => Vec::new(),
        },
        format: webhook.format,
        url: webhook.url,
        body,
        counted: delivery.attempts - delivery.forgiven,
    })
}

/// What is sent of an event.
async fn compose_body(tx: &Tx, system: &System, delivery: &Delivery, webhook: &Webhook) -> Result<String, Error> {
    let organization = organizations::reference(tx, delivery.organization).await?;
    if webhook.format == Format::Standard {
        let event = event_of(tx, delivery, &facts::roster(tx, delivery.organization).await?).await?;
        return Ok(cloud_event(&event, &organization, system.base_url(), webhook.cdevents).to_string());
    }
    let facts = facts::load(tx, delivery.organization).await?;
    let event = event_of(tx, delivery, &facts.roster).await?;
    let request = match &event.request {
        Some(request) => {
            let request = requests::read(tx, delivery.organization, request.id, system.now()).await?;
            let mut brief = brief(tx, system, delivery.organization, request, &facts).await?;
            // Why it was rejected stands in the message of the rejection alone, which not every channel gets.
            if !webhook.events.wants(EventKind::RequestRejected) {
                brief.rejection.clear();
            }
            Some(brief)
        }
        None => None,
    };
    let session = match &event.session {
        Some(session) => {
            let kept = break_glass::read(tx, delivery.organization, session.id).await?;
            Some(SessionBrief::of(&kept.session, &facts.roster, &facts.directory))
        }
        None => None,
    };
    let (zone, url, chat) = (facts.settings.timezone, system.base_url(), webhook.program()?);
    Ok(slack::message(&event, request.as_ref(), session.as_ref(), &organization, zone, url, chat).to_string())
}

async fn event_of(tx: &Tx, delivery: &Delivery, roster: &Roster) -> Result<EventView, Error> {
    let mut found = log::by_ids(tx, delivery.organization, delivery.event, roster).await?;
    delivery.event.and_then(|id| found.remove(&id)).ok_or(Error::NotFound(t!(errors.event)))
}

/// What came of an attempt, as the sender saw it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    pub outcome: Outcome,
    /// The HTTP status of the answer, if there was one.
    pub status: Option<u16>,
    /// When it began.
    pub at: Timestamp,
    pub took: Duration,
    /// The beginning of the answer's body.
    pub response: Vec<u8>,
}

/// Settles what came of an attempt: delivered, to be tried again, or given up. A receiver that asks for it is left alone;
/// one that wants no more, or that took nothing for long, is disabled.
pub async fn settle(system: &System, due_delivery: &DueDelivery, attempt: &Attempt) -> Result<(), Error> {
    let now = system.now();
    let next = attempt.outcome.next(due_delivery.counted, now, rand::random());
    let state = match next {
        Next::Done => AfterAttempt::Delivered(now),
        Next::Again(at) => AfterAttempt::Again(at),
        Next::GiveUp | Next::Disable => AfterAttempt::Dead,
    };
    let view = AttemptView {
        at: attempt.at,
        status: attempt.status,
        error: attempt.outcome.error().map(str::to_owned),
        took_ms: u32::try_from(attempt.took.as_millis()).unwrap_or(u32::MAX >> 1).min(u32::MAX >> 1),
        response: excerpt(&attempt.response),
    };
    let mut pause = attempt.outcome.pause(due_delivery.format, attempt.status, next, now);
    let in_order = due_delivery.format.in_order();
    let tx = system.store.write().await?;
    let ends = state == AfterAttempt::Dead;
    if ends {
        // It may disable the webhook, which waits its turn behind the organization.
        organizations::lock(&tx, due_delivery.organization).await?;
    }
    if in_order || pause.is_some() {
        let earlier = webhooks::hold(&tx, due_delivery.webhook).await?;
        if !in_order {
            // Of several that were on their way at once, the one that was asked to wait longest counts.
            pause = pause.max(earlier);
        }
    }
    let counted = deliveries::settle(&tx, due_delivery.id, due_delivery.number, state, &view).await?;
    // This one alone was on its way where they keep their order, so the next one may go.
    if counted && (in_order || pause.is_some()) {
        webhooks::pause(&tx, due_delivery.webhook, pause).await?;
    }
    if counted && ends {
        let webhook = webhooks::lock(&tx, due_delivery.organization, due_delivery.webhook).await?;
        if let Some(says) = disable_reason(&tx, due_delivery, next, &view).await? {
            disable(&tx, system, webhook, says).await?;
        }
    }
    tx.commit().await
}

/// Why the webhook is disabled after this attempt, if it is.
async fn disable_reason(
    tx: &Tx,
    due_delivery: &DueDelivery,
    next: Next,
    view: &AttemptView,
) -> Result<Option<String>, Error> {
    if next == Next::Disable {
        return Ok(view.error.clone());
    }
    let most = messages::outgoing::DEAD_MOST;
    Ok(disabled_by_dead(deliveries::dead_in_a_row(tx, due_delivery.webhook, most).await?))
}

async fn disable(tx: &Tx, system: &System, mut webhook: Webhook, says: String) -> Result<(), Error> {
    if !webhook.enabled {
        return Ok(());
    }
    webhook.enabled = false;
    webhook.disabled_because = Some(says.clone());
    webhooks::update(tx, &webhook).await?;
    deliveries::cancel(tx, webhook.id).await?;
    let happening = Happening::WebhookDisabled { says };
    events::tell_of(tx, system, webhook.organization, Actor::System, super::about(&webhook), happening).await
}

/// Deletes the deliveries that are older than 30 days and no longer wait, and returns how many.
pub async fn forget(system: &System) -> Result<u64, Error> {
    let mut deleted = 0;
    loop {
        let tx = system.store.write().await?;
        let batch = deliveries::forget(&tx, system.now() - KEPT, FORGOTTEN).await?;
        tx.commit().await?;
        deleted += batch;
        if batch < FORGOTTEN {
            return Ok(deleted);
        }
    }
}
