//! The last zone of a request's page: its events and comments, and the details that approvers rarely need.

use governance::event::EventKind;
use governance::wire::events::EventView;
use leptos::prelude::*;
use words::view;

use super::data::RequestPageData;
use crate::components::events::EventItem;
use crate::components::requests::changes_requested::latest_comment;
use crate::components::requests::details::RequestFacts;
use crate::components::requests::executor;
use crate::kit::{Disclosure, Timeline};

pub(super) fn render(data: &RequestPageData) -> AnyView {
    let timeline = &data.overview.detail.timeline;
    let context = &data.overview.context;
    let moment = data.moment;
    let latest = latest_comment(timeline, data.me).map(|comment| comment.sequence);
    let item = |event: EventView| {
        let is_latest_comment = latest == Some(event.sequence);
        let reviewer = event.actor.as_ref().filter(|_| event.kind == Some(EventKind::RequestReviewed));
        let uncounted = reviewer.and_then(|reviewer| data.request().describe_uncounted(reviewer.id));
        view! { <EventItem event moment uncounted attr:data-latest-comment=is_latest_comment /> }
    };
    let events = timeline.iter().cloned().map(item).collect_view();
    let facts = view! {
        <RequestFacts
            request=data.request().clone()
            given_up=executor::given_up_message(timeline)
            origin=context.origin.clone()
            credentials=context.credentials.clone().or_else(|| context.role.clone())
            moment
        />
    };
    view! {
        <section id="activity" class="request-activity">
            <h2>{t!(request.activity_title)}</h2>
            <div id="timeline" data-live=""><Timeline>{events}</Timeline></div>
            <Disclosure summary=t!(request.details_title)><div id="details" data-live="">{facts}</div></Disclosure>
        </section>
    }
    .into_any()
}
