//! The outbox of webhook deliveries. Every attempt sends the same body, with a new signature.

use super::{HttpAttempt, HttpMessage, HttpPost, Limits, Outbox, PURGE_BATCH_SIZE, RETENTION};
use crate::requests::{load_brief, load_session_brief};
use crate::store::audit::{events, log};
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::deliveries::{self, Delivery};
use crate::store::outgoing::webhooks::{self, Webhook};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Attempted, Reader, Tx, requests};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Facts;
use governance::delivery::audience::is_routine_step;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::{DeliveryId, OrganizationId, WebhookId};
use governance::payloads::danger::Dangers;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use governance::{Roster, Timestamp};
use messages::brief::TimingBrief;
use messages::outgoing::EventTargets;
use messages::outgoing::{
    EventMessage, Format, MAX_DEAD_DELIVERIES, NextDeliveryStep, WebhookSecret, auto_disable_reason, cloud_event,
    response_excerpt,
};
use messages::webhooks::AttemptView;
use std::time::Duration;

/// The lease lasts longer than an attempt can take.
const LEASE_DURATION: TimeDelta = TimeDelta::seconds(60);

/// Other writers wait for the transaction of a lease.
const MAX_SKIPPED_PER_LEASE: usize = 20;

#[derive(Clone, Copy, Debug)]
pub struct Webhooks;

#[derive(Clone, Copy, Debug)]
pub struct DueDelivery {
    id: DeliveryId,
    webhook: WebhookId,
    /// Whether the webhook gets its deliveries one at a time, oldest first.
    in_order: bool,
    /// Whether this is a test of a paused webhook.
    skips_pause: bool,
}

/// A leased delivery.
#[derive(Clone, Debug)]
pub struct OutgoingDelivery {
    pub id: DeliveryId,
    pub organization: OrganizationId,
    pub webhook: WebhookId,
    /// The number of this attempt, from 1.
    pub number: u32,
    pub format: Format,
    pub url: String,
    pub body: String,
    /// The signing secrets, the current one first. Empty if the URL is the secret.
    pub secrets: Vec<WebhookSecret>,
    /// The attempts that count toward the retry limit: those since the last manual resend, this one included.
    counted_attempts: u32,
    skips_pause: bool,
}

impl HttpMessage for OutgoingDelivery {
    fn post(&self) -> HttpPost<'_> {
        HttpPost { id: self.id.0, format: self.format, url: &self.url, body: &self.body, secrets: &self.secrets }
    }
}

impl Outbox for Webhooks {
    const NAME: &'static str = "webhooks";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_millis(500),
        max_per_receiver: 4,
        max_shared: 64,
        max_active: 1_000,
        max_in_flight: 1_000,
    };

    type Receiver = WebhookId;
    type Due = DueDelivery;
    type Message = OutgoingDelivery;
    type Attempt = HttpAttempt;

    async fn due(self, system: &System, busy: &[WebhookId]) -> Result<Vec<(WebhookId, DueDelivery)>, Error> {
        let ids = deliveries::webhooks_with_due(&system.store.read().await?, system.now(), busy).await?;
        let mut due = Vec::new();
        for id in ids {
            let found = due_for_webhook(system, id).await.inspect_err(|error| {
                error.log(&format!("failed to read the due deliveries of webhook {id}"));
            });
            due.extend(found.unwrap_or_default().into_iter().map(|delivery| (id, delivery)));
        }
        Ok(due)
    }

    async fn lease(self, system: &System, due: DueDelivery) -> Result<Vec<OutgoingDelivery>, Error> {
        let now = system.now();
        let until = now + LEASE_DURATION;
        let tx = system.store.write().await?;
        let webhook = webhooks::find_to_send(&tx, due.webhook, due.in_order).await?;
        let Some(webhook) = webhook.filter(|webhook| due.skips_pause || webhook.paused_until <= Some(now)) else {
            return Ok(Vec::new());
        };
        let Some(mut delivery) = deliveries::lease(&tx, due.id, now, until).await? else { return Ok(Vec::new()) };
        let facts = facts::load(&tx, delivery.organization).await?;
        // A channel gets one delivery at a time, so skipping only one would delay the next by a whole round.
        let mut skipped = 0;
        while webhook.format.is_chat() && is_routine(&tx, system, &delivery, &facts).await? {
            deliveries::delete(&tx, delivery.id).await?;
            skipped += 1;
            let next = match deliveries::due(&tx, webhook.id, due.in_order, now, 1).await?.pop() {
                Some(id) if skipped < MAX_SKIPPED_PER_LEASE => deliveries::lease(&tx, id, now, until).await?,
                _ => None,
            };
            let Some(next) = next else { return tx.commit().await.map(|()| Vec::new()) };
            delivery = next;
        }
        if !is_still_accepted(&tx, system, &mut delivery, &webhook, &facts.roster).await? {
            deliveries::cancel_leased(&tx, delivery.id).await?;
            tx.commit().await?;
            return Ok(Vec::new());
        }
        if due.in_order && !due.skips_pause {
            // Pause the webhook for the length of the lease, so that no process sends the next delivery first.
            webhooks::pause(&tx, webhook.id, Some(until)).await?;
        }
        let outgoing = prepare(&tx, system, delivery, webhook, &facts).await?;
        tx.commit().await?;
        Ok(vec![OutgoingDelivery { skips_pause: due.skips_pause, ..outgoing }])
    }

    async fn postpone(self, tx: &Tx, due: DueDelivery, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        deliveries::postpone(tx, due.id, now, until).await
    }

    /// Stores the attempt's result. Also pauses a webhook whose receiver asks for it, and disables one that is gone or
    /// keeps failing.
    async fn settle(self, system: &System, delivery: &OutgoingDelivery, attempt: &HttpAttempt) -> Result<(), Error> {
        let now = system.now();
        let next = attempt.outcome.next_step(delivery.counted_attempts, now, rand::random());
        let next_step = Attempted::from(next);
        let view = AttemptView {
            at: attempt.at,
            status: attempt.status,
            error: attempt.outcome.error().map(str::to_owned),
            took_ms: u32::try_from(attempt.took.as_millis()).unwrap_or(u32::MAX >> 1).min(u32::MAX >> 1),
            response: response_excerpt(&attempt.response),
        };
        let mut pause = attempt.outcome.paused_until(delivery.format, attempt.status, next, now);
        let in_order = delivery.format.is_ordered();
        let tx = system.store.write().await?;
        let gives_up = next_step == Attempted::GiveUp;
        if gives_up {
            // Disabling the webhook records an event, and the organization must be locked before the webhook.
            organizations::lock(&tx, delivery.organization).await?;
        }
        let sets_pause = in_order || pause.is_some() || delivery.skips_pause;
        if sets_pause {
            let earlier = webhooks::lock_for_pause(&tx, delivery.webhook).await?;
            // If concurrent deliveries request pauses, the longest one wins. Only a test's success ends a pause early.
            let keeps_earlier = if delivery.skips_pause { view.error.is_some() } else { !in_order };
            if keeps_earlier {
                pause = pause.max(earlier);
            }
        }
        let is_current = deliveries::settle(&tx, delivery.id, delivery.number, next_step, now, &view).await?;
        // For an ordered webhook, this also ends the pause that the lease began.
        if is_current && sets_pause {
            webhooks::pause(&tx, delivery.webhook, pause).await?;
        }
        if is_current && gives_up {
            let webhook = webhooks::lock(&tx, delivery.organization, delivery.webhook).await?;
            let reason = match next {
                NextDeliveryStep::Disable => view.error,
                _ => auto_disable_reason(
                    deliveries::count_consecutive_dead(&tx, delivery.webhook, MAX_DEAD_DELIVERIES).await?,
                ),
            };
            if let Some(reason) = reason {
                disable(&tx, system, webhook, reason).await?;
            }
        }
        tx.commit().await
    }

    async fn purge(self, system: &System) -> Result<u64, Error> {
        let mut deleted = 0;
        loop {
            let tx = system.store.write().await?;
            let batch = deliveries::purge(&tx, system.now() - RETENTION, PURGE_BATCH_SIZE).await?;
            tx.commit().await?;
            deleted += batch;
            if batch < PURGE_BATCH_SIZE {
                return Ok(deleted);
            }
        }
    }
}

async fn due_for_webhook(system: &System, id: WebhookId) -> Result<Vec<DueDelivery>, Error> {
    let now = system.now();
    let tx = system.store.read().await?;
    let Some(webhook) = webhooks::find_to_send(&tx, id, false).await? else { return Ok(Vec::new()) };
    let (in_order, skips_pause) = (webhook.format.is_ordered(), webhook.paused_until > Some(now));
    let limit = if in_order { 1 } else { Webhooks::LIMITS.max_per_receiver as u64 };
    let due = match skips_pause {
        true => Vec::from_iter(deliveries::new_test(&tx, id).await?),
        false => deliveries::due(&tx, id, in_order, now, limit).await?,
    };
    Ok(due.into_iter().map(|id| DueDelivery { id, webhook: webhook.id, in_order, skips_pause }).collect())
}

/// A release is compared after its first events are queued, so only now is it known whether it has a danger.
async fn is_routine(tx: &Tx, system: &System, delivery: &Delivery, facts: &Facts) -> Result<bool, Error> {
    if delivery.event.is_none() || delivery.body.is_some() {
        return Ok(false);
    }
    let event = load_event(tx, delivery, &facts.roster).await?;
    let Some((request, kind)) = event.request.zip(event.kind) else { return Ok(false) };
    let loaded = requests::read_loaded(tx, Reader::system(delivery.organization), request.id, system.now()).await?;
    let compared = loaded.hints.comparison()?.map_or(Dangers::NONE, |comparison| comparison.summary.dangers);
    if loaded.request.verified_run.rolls_back_to.is_some() {
        return Ok(false);
    }
    Ok(loaded.request.verified_run.is_record() || is_routine_step(kind, &loaded.request, compared, &facts.resources))
}

/// A request's target can have become private, or left the webhook's filter, since the delivery was queued. An
/// alert then still goes out, but loses a body that an earlier attempt has stored.
async fn is_still_accepted(
    tx: &Tx,
    system: &System,
    delivery: &mut Delivery,
    webhook: &Webhook,
    roster: &Roster,
) -> Result<bool, Error> {
    if delivery.event.is_none() || !webhook.targets.can_refuse(webhook.format, roster) {
        return Ok(true);
    }
    let event = load_event(tx, delivery, roster).await?;
    let Some((request, kind)) = event.request.zip(event.kind) else { return Ok(true) };
    let request = requests::read(tx, Reader::system(delivery.organization), request.id, system.now()).await?;
    let targets = EventTargets::for_request(&request, roster);
    delivery.body.take_if(|_| webhook.format.is_chat() && !webhook.targets.can_read(webhook.format, &targets));
    Ok(webhook.targets.accepts(webhook.format, kind, &targets))
}

async fn prepare(
    tx: &Tx,
    system: &System,
    delivery: Delivery,
    webhook: Webhook,
    facts: &Facts,
) -> Result<OutgoingDelivery, Error> {
    let body = match &delivery.body {
        Some(body) => body.clone(),
        None => {
            let body = compose_body(tx, system, &delivery, &webhook, facts).await?;
            deliveries::set_body(tx, delivery.id, &body).await?;
            body
        }
    };
    Ok(OutgoingDelivery {
        id: delivery.id,
        organization: delivery.organization,
        webhook: delivery.webhook,
        number: delivery.attempts,
        secrets: match webhook.format {
            Format::Standard => webhook.secrets.valid(system.now()),
            Format::Slack | Format::Teams => Vec::new(),
        },
        format: webhook.format,
        url: webhook.url,
        body,
        counted_attempts: delivery.attempts - delivery.attempts_before_retry,
        skips_pause: false,
    })
}

async fn compose_body(
    tx: &Tx,
    system: &System,
    delivery: &Delivery,
    webhook: &Webhook,
    facts: &Facts,
) -> Result<String, Error> {
    let organization = organizations::reference(tx, delivery.organization).await?;
    match webhook.format {
        Format::Standard => {
            let event = load_event(tx, delivery, &facts.roster).await?;
            Ok(cloud_event(&event, &organization, system.base_url(), webhook.cdevents).to_string())
        }
        Format::Slack | Format::Teams => {
            compose_chat_message(tx, system, delivery, webhook, &organization, facts).await
        }
    }
}

async fn compose_chat_message(
    tx: &Tx,
    system: &System,
    delivery: &Delivery,
    webhook: &Webhook,
    organization: &OrganizationRef,
    facts: &Facts,
) -> Result<String, Error> {
    let mut event = load_event(tx, delivery, &facts.roster).await?;
    let (mut timing, mut found) = (TimingBrief::default(), None);
    if let Some(request) = &event.request {
        found =
            Some(RequestWithFacts::read(tx, Reader::system(delivery.organization), request.id, system.now()).await?);
    }
    found.take_if(|current| {
        !webhook.targets.can_read(webhook.format, &EventTargets::for_request(&current.loaded.request, &facts.roster))
    });
    // Without its request, the message of a bypass links to the session.
    event.request.take_if(|_| found.is_none());
    let request = match found {
        Some(RequestWithFacts { loaded, facts }) => {
            timing = TimingBrief::new(&loaded.request, &facts, system.now());
            let mut brief = load_brief(tx, system, delivery.organization, None, &loaded.request, &facts).await?;
            // Only channels that subscribe to rejections get the rejection's reason.
            if !webhook.events.matches(EventKind::RequestRejected) {
                brief.rejection_comment.clear();
            }
            Some(brief)
        }
        None => None,
    };
    let session = load_session_brief(tx, delivery.organization, &event, facts).await?;
    let (zone, url) = (facts.settings.timezone, system.base_url());
    let content =
        EventMessage::new(&event, request.as_ref(), session.as_ref(), organization, zone, url).with_timing(timing);
    let message = match webhook.format {
        Format::Teams => content.for_teams(),
        Format::Slack | Format::Standard => content.for_slack(webhook.chat_app()?),
    };
    Ok(message.to_string())
}

async fn load_event(tx: &Tx, delivery: &Delivery, roster: &Roster) -> Result<EventView, Error> {
    let mut found = log::by_ids(tx, delivery.organization, delivery.event, roster).await?;
    delivery.event.and_then(|id| found.remove(&id)).ok_or(Error::NotFound(t!(errors.event)))
}

async fn disable(tx: &Tx, system: &System, mut webhook: Webhook, reason: String) -> Result<(), Error> {
    if !webhook.enabled {
        return Ok(());
    }
    webhook.enabled = false;
    webhook.disabled_because = Some(reason.clone());
    webhooks::update(tx, &webhook).await?;
    deliveries::cancel(tx, webhook.id).await?;
    let detail = EventDetail::WebhookDisabled { description: reason };
    events::record_as(tx, system, webhook.organization, Actor::System, crate::webhooks::event_subject(&webhook), detail)
        .await
}
