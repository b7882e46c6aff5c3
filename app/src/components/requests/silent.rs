//! A pipeline that no longer waits for its request.

use governance::Timestamp;
use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Notice, Tone};
use crate::moment::Moment;

/// Says that the pipeline that opened a request has been silent, so that no one approves what won't run.
#[component]
pub fn SilentPipeline(
    /// When its API token was last used.
    since: Timestamp,
    moment: Moment,
) -> impl IntoView {
    view! {
        <Notice tone=Tone::Neutral icon=Glyph::Hourglass title=t!(request.silent_title)>
            {rich!(request.silent_text, when = moment.ago(since))}
        </Notice>
    }
}
