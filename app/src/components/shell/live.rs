//! Loads and configures `public/live.js`, which keeps an open page up to date.

use governance::ids::MemberId;
use leptos::prelude::*;
use words::view;

use crate::kit::Script;
use crate::kit::script::versioned_file_name;

/// The initial state that the live update script starts from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LiveUpdateState {
    /// The sequence number of the organization's newest event when rendering began.
    pub since: i64,
    pub me: MemberId,
    /// The number of requests that await the member's review.
    pub waiting: u64,
}

/// Renders the status region that announces other members' actions, and the scripts for live updates and islands.
/// Pages also work without them.
#[component]
pub(super) fn LiveUpdates(from: LiveUpdateState) -> impl IntoView {
    // `live.js` loads this second script, which subscribes to the server's events.
    let follow = versioned_file_name("follow.js", include_str!("../../../../public/follow.js"));
    view! {
        <div
            id="live"
            class="live"
            role="status"
            data-since=from.since.to_string()
            data-me=from.me.to_string()
            data-follow=follow
            data-waiting=from.waiting.to_string()
            data-says-news=t!(frame.live_news, event = "{event}")
            data-says-more-news=t!(frame.live_more_news, event = "{event}", count = "{count}")
        ></div>
        <Script name="live.js" text=include_str!("../../../../public/live.js") />
        <Script name="islands.js" text=include_str!("../../../../public/islands.js") />
    }
}
