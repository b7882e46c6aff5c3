//! The table of a webhook's deliveries.

use leptos::prelude::*;
use messages::webhooks::{DeliveryState, DeliveryView};
use words::view;

use super::{DeliveryBadge, describe_attempt, event_title};
use crate::kit::{Cell, Column, Row, Table};
use crate::moment::Moment;

/// Lists past and pending deliveries in the given order, which is newest first.
#[component]
pub fn DeliveryTable(deliveries: Vec<DeliveryView>, moment: Moment) -> impl IntoView {
    let mut columns = [t!(webhooks.event), t!(webhooks.state), t!(webhooks.last_result)].map(Column::text).to_vec();
    columns.extend([Column::number(t!(webhooks.attempts)), Column::text(t!(webhooks.created))]);
    let rows: Vec<_> = deliveries.into_iter().map(|delivery| view! { <DeliveryRow delivery moment /> }).collect();
    view! { <Table caption=t!(webhooks.deliveries) columns>{rows}</Table> }
}

#[component]
fn DeliveryRow(delivery: DeliveryView, moment: Moment) -> impl IntoView {
    let href = format!("/settings/webhooks/{}/deliveries/{}", delivery.webhook.id, delivery.id);
    let subject = delivery.event.as_ref().map_or(t!(webhooks.no_events), |event| event.subject.as_str()).to_owned();
    let last = match &delivery.last {
        Some(last) => {
            view! { <span class="text-muted">{describe_attempt(last.status, last.error.as_deref())}</span> }.into_any()
        }
        None => view! { <span class="text-muted">{t!(webhooks.not_tried)}</span> }.into_any(),
    };
    let failed = delivery.last.as_ref().is_some_and(|last| last.error.is_some());
    let is_waiting = delivery.state == DeliveryState::Waiting;
    let next = delivery.next_attempt_at.filter(|at| is_waiting && (delivery.attempts > 0 || *at > moment.now));
    let next = next.map(
        |at| view! { <p class="text-sm text-muted">{rich!(webhooks.next_attempt_at, when = moment.relative_time(at))}</p> },
    );
    let title = event_title(&delivery);
    let DeliveryView { state, attempts, created_at, .. } = delivery;
    view! {
        <Row>
            <Cell>
                <a class="cell-title" href=href>{title}</a>
                <p class="text-sm text-muted">{subject}</p>
            </Cell>
            <Cell label=t!(webhooks.state)>
                <DeliveryBadge state failed />
                {next}
            </Cell>
            <Cell label=t!(webhooks.last_result)>{last}</Cell>
            <Cell label=t!(webhooks.attempts) number=true>{attempts}</Cell>
            <Cell label=t!(webhooks.created)>{moment.ago(created_at)}</Cell>
        </Row>
    }
}
