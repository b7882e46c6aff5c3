//! Shows a pending request's next reminder or escalation.

use governance::wire::requests::UpcomingView;
use leptos::prelude::*;

use crate::moment::Moment;

/// A small line with the time of the next reminder, or with the team and time of the escalation.
#[component]
pub fn NextReminderLine(upcoming: UpcomingView, moment: Moment) -> impl IntoView {
    let text = upcoming
        .team
        .map_or_else(|| t!(request.next_reminder).to_owned(), |team| t!(request.escalates_to, team = team.name));
    view! { <span class="block text-sm text-muted">{text} {moment.relative_time(upcoming.at)}</span> }
}
