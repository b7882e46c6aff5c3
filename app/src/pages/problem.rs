//! Error pages. Each one says what to do next.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::app_layout::AppLayout;
use crate::components::shell::BareFrame;
use crate::kit::{Card, EmptyState, Glyph, LinkButton, Variant};
use crate::{AppError, page, session};

/// An error page, which fits in both the app frame and the logged-out frame.
#[component]
pub fn Problem(
    /// The error to show. The caller sets the response status.
    refused: AppError,
) -> impl IntoView {
    let (icon, title, next) = describe_status(refused.status);
    let details: Vec<_> = refused.details.into_iter().map(|detail| view! { <li>{detail}</li> }).collect();
    let retry_url = page::current_url();
    view! {
        <Title text=title />
        <div class="page page-narrow" data-refused=refused.status.to_string()>
            <Card>
                <EmptyState icon page=true title text=refused.message>
                    <div class="grid justify-items-center gap-4">
                        {(!details.is_empty()).then(|| view! { <ul class="list-disc ps-5 text-start">{details}</ul> })}
                        <p class="max-w-md text-sm text-muted">{next}</p>
                        <div class="actions justify-center">
                            {(refused.status >= 500).then(|| view! { <LinkButton href=retry_url>{t!(problems.try_again)}</LinkButton> })}
                            {(refused.status == 401)
                                .then(|| view! { <LinkButton href="/login" variant=Variant::Primary>{t!(problems.log_in)}</LinkButton> })}
                            <LinkButton href="/">{t!(problems.go_home)}</LinkButton>
                        </div>
                    </div>
                </EmptyState>
            </Card>
        </div>
    }
}

/// Returns the icon, title and next step for an HTTP status.
fn describe_status(status: u16) -> (Glyph, &'static str, &'static str) {
    match status {
        401 => (Glyph::Lock, t!(problems.logged_out_title), t!(problems.logged_out_next)),
        403 => (Glyph::Lock, t!(problems.forbidden_title), t!(problems.forbidden_next)),
        404 => (Glyph::Search, t!(problems.not_found_title), t!(problems.not_found_next)),
        409 => (Glyph::TriangleAlert, t!(problems.conflict_title), t!(problems.conflict_next)),
        422 => (Glyph::CircleAlert, t!(problems.invalid_title), t!(problems.invalid_next)),
        429 => (Glyph::Timer, t!(problems.too_many_title), t!(problems.too_many_next)),
        _ => (Glyph::TriangleAlert, t!(problems.internal_title), t!(problems.internal_next)),
    }
}

/// The 404 page. Logged-in members see it in the app frame.
#[component]
pub fn NotFound() -> impl IntoView {
    Suspend::new(async {
        let refused = AppError::not_found();
        page::set_error_status(&refused);
        match session::viewer().await {
            Ok(viewer) => Either::Left(view! { <AppLayout viewer><Problem refused /></AppLayout> }),
            Err(_) => Either::Right(view! { <BareFrame><Problem refused /></BareFrame> }),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_problem_page_says_what_to_do_next() {
        for status in [401, 403, 404, 409, 422, 429, 500, 503] {
            let (_, title, next) = describe_status(status);
            assert!(!title.is_empty() && next.ends_with('.'), "{status}");
        }
    }
}
