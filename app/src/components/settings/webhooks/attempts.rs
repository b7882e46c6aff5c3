//! The timeline of a delivery's attempts.

use leptos::prelude::*;
use messages::webhooks::{AttemptView, DeliveryState, DeliveryView};
use words::view;

use super::result;
use crate::kit::{Card, CodeBlock, EmptyState, Glyph, Timeline, TimelineItem, Tone};
use crate::moment::Moment;

/// Lists the attempts, newest first, with the receiver's responses.
#[component]
pub fn AttemptList(delivery: DeliveryView, attempts: Vec<AttemptView>, moment: Moment) -> impl IntoView {
    let tried = u32::try_from(attempts.len()).unwrap_or(u32::MAX);
    // An attempt was started but has no result. Either it's still running, or its process has died.
    let going = delivery.state == DeliveryState::Waiting && delivery.attempts > tried;
    if attempts.is_empty() && !going {
        let text = match delivery.state {
            DeliveryState::Cancelled => t!(webhooks.cancelled_text),
            _ => t!(webhooks.not_tried_text),
        };
        return view! {
            <Card title=t!(webhooks.attempts) flush=true><EmptyState icon=Glyph::Send title=t!(webhooks.not_tried) text /></Card>
        }
        .into_any();
    }
    let going = going.then(|| {
        let sentence = view! { {t!(webhooks.sending)} }.into_any();
        view! { <TimelineItem icon=Glyph::Clock tone=Tone::Info sentence /> }
    });
    let items: Vec<_> = attempts.into_iter().rev().map(|attempt| view! { <Attempt attempt moment /> }).collect();
    view! {
        <Card title=t!(webhooks.attempts)>
            <Timeline>
                {going}
                {items}
            </Timeline>
        </Card>
    }
    .into_any()
}

#[component]
fn Attempt(attempt: AttemptView, moment: Moment) -> impl IntoView {
    let (icon, tone) = match attempt.error {
        Some(_) => (Glyph::CircleX, Tone::Danger),
        None => (Glyph::CircleCheck, Tone::Ok),
    };
    let sentence = view! {
        {result(attempt.status, attempt.error.as_deref())}
        " "
        <span class="text-muted">{took(attempt.took_ms)}</span>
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

fn took(milliseconds: u32) -> String {
    match milliseconds {
        short @ ..1000 => t!(webhooks.took_milliseconds, milliseconds = short),
        long => t!(webhooks.took_seconds, seconds = long / 1000, tenths = long % 1000 / 100),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_length_is_told_in_its_unit() {
        assert_eq!([0, 999, 1000, 15_042].map(super::took), ["0 ms", "999 ms", "1.0 s", "15.0 s"]);
    }
}
