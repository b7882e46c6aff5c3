//! Explains why a break-glass session can't be started now.

use governance::Refusal;
use governance::ids::BreakGlassSessionId;
use governance::timing::time::length_in_words;
use leptos::prelude::*;
use words::view;

use crate::kit::time::format_offset;
use crate::kit::{Notice, Tone};
use crate::moment::Moment;

/// A notice with the reason for the refusal and links to next steps. Times are in the page's time zone.
#[component]
pub fn StartRefusalNotice(
    refusal: Refusal,
    /// The current user's active session, if any.
    active: Option<BreakGlassSessionId>,
    moment: Moment,
) -> impl IntoView {
    let when = |left| {
        let at = moment.local(moment.now + left);
        format!("{} {} {}", at.format("%H:%M"), format_offset(&at), at.format("on %-d %B %Y"))
    };
    let explanation = match refusal {
        Refusal::SessionActive(left) => {
            let href = active.map_or_else(|| "/break-glass".to_owned(), |id| format!("/break-glass/{id}"));
            let ends = t!(break_glass_start.active_ends, duration = length_in_words(left), time = when(left));
            view! {
                <p>{rich!(break_glass_start.active_text, ends)}</p>
                <p><a class="link" href=href>{t!(break_glass_start.active_link)}</a></p>
                {active.map(|id| view! { <p><a class="link" href=format!("/break-glass/{id}/add")>{t!(break_glass_add.title)}</a></p> })}
            }
            .into_any()
        }
        Refusal::SessionPause(left) => {
            let from = t!(break_glass_start.pause_ends, duration = length_in_words(left), time = when(left));
            view! { <p>{rich!(break_glass_start.pause_text, next = from)}</p> }.into_any()
        }
        Refusal::ReviewsOwed(owed) => {
            let count = owed.len();
            let items = owed.into_iter().map(|owed| {
                let href = format!("/break-glass/{}", owed.session);
                view! { <li>{rich!(break_glass_start.overdue_item, link = <a class="link" href=href>{t!(break_glass_start.overdue_link)}</a>, time = moment.full_date(owed.ended_at))}</li> }
            });
            view! {
                <p>{t!(break_glass_start.overdue_text, count)}</p>
                <ul class="list-disc ps-5">{items.collect_view()}</ul>
                <p>{t!(break_glass_start.overdue_advice, count)}</p>
            }
            .into_any()
        }
        other => view! { <p>{crate::status::to_sentence(&other.to_string())}</p> }.into_any(),
    };
    view! { <Notice tone=Tone::Danger title=t!(break_glass_start.refused_title)>{explanation}</Notice> }
}
