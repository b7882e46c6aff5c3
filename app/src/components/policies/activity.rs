//! The card that says when policies were saved, bound, put into test mode and unbound, and when break-glass skipped them.

use governance::event::EventKind;
use governance::wire::Page;
use governance::wire::events::EventView;
use leptos::prelude::*;
use words::view;

use crate::components::events::{icon_and_tone, is_about_session, version_difference};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Card, Pagination, Timeline, TimelineItem};
use crate::moment::Moment;

pub const HISTORY_PAGE_SIZE: u64 = 8;

#[component]
pub fn ChangeHistory(
    /// The path of the page that has the card.
    path: String,
    events: Page<EventView>,
    is_first_page: bool,
    /// Names each event's policy, schedule or resource, on a page that is about none of them alone.
    #[prop(optional)]
    has_subjects: bool,
    moment: Moment,
) -> impl IntoView {
    let item = |event: &EventView| {
        let ((icon, tone), difference) = (icon_and_tone(event), version_difference(event));
        let request = event.request.as_ref().map(|request| {
            view! { " " <a class="link" href=format!("/approvals/{}", request.id)>{format!("#{}", request.number)}</a> }
        });
        // The deletion of a project ends its bindings, and its sentence doesn't name it.
        let project = event.subject.strip_prefix("project").unwrap_or_default();
        let words = if is_about_session(event) || event.kind == Some(EventKind::BreakGlassBypassed) {
            event.sentence.clone()
        } else if has_subjects {
            event.sentence_with_subject()
        } else {
            format!("{}{project}", event.sentence)
        };
        let words = reveal_hidden(&words).0;
        let session = event.session.as_ref().filter(|_| is_about_session(event)).map(|session| {
            let title = t!(audit.session_title, name = reveal_hidden(&session.holder.name).0);
            view! { " · " <a class="link" href=format!("/break-glass/{}", session.id)>{title}</a> }
        });
        let sentence =
            view! { <strong>{reveal_hidden(&event.actor_name()).0}</strong> " " {words} {request} {session} }
                .into_any();
        view! { <TimelineItem icon tone prominent=event.prominent sentence time=moment.full_date(event.at)>{difference}</TimelineItem> }
    };
    let items = events.items.iter().map(item).collect_view();
    let newest = (!is_first_page).then(|| format!("{path}#history"));
    let older = events.next.map(|next| format!("{path}?after={next}#history"));
    let pages = (newest.is_some() || older.is_some()).then(|| view! { <Pagination newest older /> });
    view! { <Card title=t!(policies.activity_title) id="history"><div class="stack"><Timeline>{items}</Timeline>{pages}</div></Card> }
}
