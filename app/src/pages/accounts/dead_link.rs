//! The page for a one-time link that is invalid, used or expired.

use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::shell::BareFrame;
use crate::kit::{Card, EmptyState, Glyph, LinkButton};
use crate::{AppError, page};

/// Explains why the link no longer works and how to get a new one. Responds with 404.
#[component]
pub fn DeadLink(
    /// An explanation that is specific to the kind of link.
    #[prop(into)]
    text: String,
    #[prop(optional)] is_logged_in: bool,
    /// Instructions for getting a new link.
    children: Children,
) -> impl IntoView {
    page::set_error_status(&AppError::not_found());
    view! {
        <Title text=t!(login.dead_link_title) />
        <BareFrame wide=true>
            <Card>
                <EmptyState icon=Glyph::Unlink page=true title=t!(login.dead_link_title) text>
                    <div class="grid justify-items-center gap-4">
                        <p class="max-w-md text-sm text-muted">{children()}</p>
                        {(!is_logged_in).then(|| view! { <LinkButton href="/login">{t!(login.log_in)}</LinkButton> })}
                    </div>
                </EmptyState>
            </Card>
        </BareFrame>
    }
}
