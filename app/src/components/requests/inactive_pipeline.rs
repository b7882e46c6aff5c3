//! The notice that a pipeline seems to have stopped waiting for its request.

use governance::Timestamp;
use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Notice, Tone};
use crate::moment::Moment;

/// Warns that the requesting pipeline has been inactive, so that no one approves a request that won't run.
#[component]
pub fn InactivePipelineNotice(
    /// The time at which the pipeline's API token was last used.
    since: Timestamp,
    moment: Moment,
) -> impl IntoView {
    view! {
        <Notice tone=Tone::Neutral icon=Glyph::Hourglass title=t!(request.silent_title)>
            {rich!(request.silent_text, when = moment.ago(since))}
        </Notice>
    }
}
