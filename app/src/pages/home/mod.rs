//! `/`: the home page. On a server without an organization, it explains the setup.

mod checklist;
mod overview;
mod safety_steps;
mod task;

use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::shell::BareFrame;
use crate::kit::{Card, Code, EmptyState, Glyph};
use crate::session::system;
use crate::{AppError, page};
use overview::Overview;

/// Shows the member's overview, or the setup instructions if there is no organization yet.
#[component]
pub fn Home() -> impl IntoView {
    page::load(async { Ok::<_, AppError>(service::accounts::setup::needed(&system()?).await?) }, |needed| {
        if needed { view! { <SetupNeeded /> }.into_any() } else { view! { <Overview /> }.into_any() }
    })
}

/// Explains how to set up a server that has no organization yet.
#[component]
fn SetupNeeded() -> impl IntoView {
    view! {
        <Title text=t!(login.setup_title) />
        <BareFrame wide=true>
            <Card>
                <EmptyState
                    icon=Glyph::Building2
                    page=true
                    title=t!(login.not_set_up_title)
                    text=t!(login.not_set_up_text)
                >
                    <p class="text-sm text-muted">
                        {rich!(login.not_set_up_lost_link, command = <Code>"countersign-server admin setup-link"</Code>, checkout_command = <Code>"script/server admin setup-link"</Code>)}
                    </p>
                </EmptyState>
            </Card>
        </BareFrame>
    }
}
