//! Follow-up tasks from the review of a break-glass session.

use governance::timing::time::day_in_words;
use governance::wire::break_glass::FollowUpView;
use leptos::prelude::*;
use words::view;

use crate::components::markdown::{self, Markdown};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form;
use crate::kit::{Badge, Button, Form, Glyph, Size, Tone};
use crate::moment::Moment;
use crate::server_functions::break_glass::FinishFollowUp;

/// Lists follow-ups with their owners and due dates. The owner or a reviewer can mark one as done.
#[component]
pub fn FollowUps(follow_ups: Vec<FollowUpView>, moment: Moment) -> impl IntoView {
    let item = move |follow_up: FollowUpView| {
        let state = match (&follow_up.done_at, follow_up.overdue) {
            (Some(_), _) => view! { <Badge tone=Tone::Ok icon=Glyph::CircleCheck>{t!(break_glass_session.follow_up_done)}</Badge> }.into_any(),
            (None, true) => view! { <Badge tone=Tone::Danger icon=Glyph::TriangleAlert>{t!(break_glass_session.follow_up_overdue)}</Badge> }.into_any(),
            (None, false) => view! { <Badge icon=Glyph::Clock>{t!(break_glass_session.follow_up_open)}</Badge> }.into_any(),
        };
        let done = follow_up.done_at.zip(follow_up.done_by.clone()).map(|(at, by)| {
            view! { <span>{t!(break_glass_session.follow_up_done_by, name = by.name)} {moment.ago(at)}</span> }
        });
        let finish = follow_up.can_finish.then(|| {
            let label = t!(break_glass_session.finish_follow_up_label, follow_up = markdown::to_plain_text(&follow_up.what));
            view! {
                <Form action={form::action::<FinishFollowUp>()} bare=true>
                    <input type="hidden" name="follow_up" value=follow_up.id.to_string() />
                    <Button size=Size::Small icon=Glyph::Check attr:aria-label=label>{t!(break_glass_session.finish_follow_up)}</Button>
                </Form>
            }
        });
        view! {
            <li class="follow-up">
                <div>
                    <Markdown text=follow_up.what />
                    <p class="row-meta">
                        <span>{reveal_hidden(&follow_up.owner.name).0}</span>
                        <span>{t!(break_glass_session.follow_up_due, day = day_in_words(follow_up.due))}</span>
                        {done}
                    </p>
                </div>
                <div class="actions">{state} {finish}</div>
            </li>
        }
    };
    view! { <ul class="follow-ups">{follow_ups.into_iter().map(item).collect_view()}</ul> }
}

/// Renders the number of open follow-ups, as a badge if any are overdue. Returns `None` if none are open.
pub fn open_follow_ups_summary(follow_ups: &[FollowUpView]) -> Option<AnyView> {
    let open = follow_ups.iter().filter(|follow_up| follow_up.done_at.is_none()).count();
    let overdue = follow_ups.iter().filter(|follow_up| follow_up.overdue).count();
    let text = t!(break_glass.open_follow_ups, count = open);
    match (open, overdue) {
        (0, _) => None,
        (_, 0) => Some(text.into_any()),
        (_, overdue) => {
            let overdue = t!(break_glass.overdue_follow_ups, open_follow_ups = text, overdue);
            Some(view! { <Badge plain=true tone=Tone::Danger icon=Glyph::TriangleAlert>{overdue}</Badge> }.into_any())
        }
    }
}
