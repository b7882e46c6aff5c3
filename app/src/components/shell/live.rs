//! What keeps a page true while it is read: `public/live.js`, and what that has to know.

use governance::ids::MemberId;
use leptos::prelude::*;
use words::view;

use crate::kit::Script;
use crate::kit::script::versioned;

/// From where a page follows what happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LiveFrom {
    /// The organization's newest event when the page began to be made.
    pub since: i64,
    /// The reader.
    pub me: MemberId,
    /// How many requests wait for the reader.
    pub waiting: u64,
}

/// The place where others' acts are told, and the script. The page is complete without it.
#[component]
pub(super) fn Live(from: LiveFrom) -> impl IntoView {
    // The script that follows the server. It's beside the first.
    let follow = versioned("follow.js", include_str!("../../../../public/follow.js"));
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
            data-says-gone=t!(frame.live_gone)
        ></div>
        <Script name="live.js" text=include_str!("../../../../public/live.js") />
    }
}
