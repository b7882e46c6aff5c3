//! The timeline of a delivery's attempts.

use leptos::prelude::*;
use messages::webhooks::{AttemptView, DeliveryState, DeliveryView};
use words::view;

use super::describe_attempt;
use crate::kit::{Card, CodeBlock, EmptyState, Glyph, Timeline, TimelineItem, Tone};
use crate::moment::Moment;

/// Lists the attempts, newest first, with the receiver's responses.
#[component]
pub fn AttemptList(delivery: DeliveryView, attempts: Vec<AttemptView>, moment: Moment) -> impl IntoView {
    let recorded_attempts = u32::try_from(attempts.len()).unwrap_or(u32::MAX);
    // An attempt was started but has no result. Either it's still running, or its process has died.
    let in_flight = delivery.state == DeliveryState::Waiting && delivery.attempts > recorded_attempts;
    if attempts.is_empty() && !in_flight {
        let text = match delivery.state {
            DeliveryState::Cancelled => t!(webhooks.cancelled_text),
            _ => t!(webhooks.not_tried_text),
        };
        return view! {
            <Card title=t!(webhooks.attempts) flush=true><EmptyState icon=Glyph::Send title=t!(webhooks.not_tried) text /></Card>
        }
        .into_any();
    }
    let in_flight = in_flight.then(|| {
        let sentence = view! { {t!(webhooks.sending)} }.into_any();
        view! { <TimelineItem icon=Glyph::Clock tone=Tone::Info sentence /> }
    });
    let items: Vec<_> = attempts.into_iter().rev().map(|attempt| view! { <AttemptItem attempt moment /> }).collect();
    view! {
        <Card title=t!(webhooks.attempts)>
            <Timeline>
                {in_flight}
                {items}
            </Timeline>
        </Card>
    }
    .into_any()
}

#[component]
fn AttemptItem(attempt: AttemptView, moment: Moment) -> impl IntoView {
    let (icon, tone) = match attempt.error {
        Some(_) => (Glyph::CircleX, Tone::Danger),
        None => (Glyph::CircleCheck, Tone::Ok),
    };
    let sentence = view! {
        {describe_attempt(attempt.status, attempt.error.as_deref())}
        " "
        <span class="text-muted">{format_duration(attempt.took_ms)}</span>
    }
    .into_any();
    let response = match (attempt.response.trim().is_empty(), attempt.status) {
        (false, _) => view! { <CodeBlock label=t!(webhooks.response) wrap=true text=attempt.response /> }.into_any(),
        (true, Some(_)) => view! { <p class="text-sm text-muted">{t!(webhooks.empty_response)}</p> }.into_any(),
        (true, None) => ().into_any(),
    };
    view! {
        <TimelineItem icon tone sentence time=moment.ago(attempt.at)>
            {response}
        </TimelineItem>
    }
}

fn format_duration(milliseconds: u32) -> String {
    match milliseconds {
        short @ ..1000 => t!(webhooks.took_milliseconds, milliseconds = short),
        long => t!(webhooks.took_seconds, seconds = long / 1000, tenths = long % 1000 / 100),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn duration_is_formatted_in_milliseconds_or_seconds() {
        assert_eq!([0, 999, 1000, 15_042].map(super::format_duration), ["0 ms", "999 ms", "1.0 s", "15.0 s"]);
    }
}
