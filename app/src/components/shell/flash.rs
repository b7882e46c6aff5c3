//! Flash messages, which report the result of an action on the next page.

use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Icon, Notice, Script, Tone, non_empty};
use crate::onboarding::StepLink;

/// A message that is shown once, above the page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flash {
    pub tone: Tone,
    /// One sentence that says what happened. An optional second line describes the current status.
    pub text: String,
    /// A link to the message's subject, if that is on another page.
    pub link: Option<String>,
    pub next_step: Option<StepLink>,
}

impl Flash {
    pub fn ok(text: impl Into<String>) -> Self {
        Self { tone: Tone::Ok, text: text.into(), link: None, next_step: None }
    }

    pub fn danger(text: impl Into<String>) -> Self {
        Self { tone: Tone::Danger, text: text.into(), link: None, next_step: None }
    }

    #[must_use]
    pub fn with_link(self, link: Option<String>) -> Self {
        Self { link, ..self }
    }
}

/// Renders the flash message, if any. It stays until the user dismisses it or leaves the page.
#[component]
pub(super) fn FlashArea(flash: Option<Flash>) -> impl IntoView {
    flash.map(|Flash { tone, text, link: about, next_step }| {
        let (action_text, status_text) = text.split_once('\n').unwrap_or((text.as_str(), ""));
        let (action_text, status_text) = (action_text.to_owned(), non_empty(status_text.to_owned()));
        let request = about.as_deref().and_then(|page| page.strip_prefix("/approvals/")).unwrap_or_default().to_owned();
        let status_text =
            status_text.map(|status_text| view! { " " <span data-until-news=request>{status_text}</span> });
        view! {
            <flash-message class="flash">
                <Notice tone live=true>
                    <p>
                        {action_text}
                        {status_text}
                        {about.map(|about| view! { " " <a class="link" href=about>{t!(frame.flash_link)}</a> })}
                        {next_step.map(|step| view! { " " <a class="link font-medium" href=step.href>{step.label}</a> })}
                    </p>
                </Notice>
                <button type="button" class="btn btn-ghost btn-icon" aria-label=t!(frame.flash_dismiss) hidden=true>
                    <Icon glyph=Glyph::X />
                </button>
            </flash-message>
            <Script name="flash-message.js" text=include_str!("../../../../public/flash-message.js") />
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_line_is_rendered_in_its_own_element() {
        let html = |text: &str, about: Option<&str>| {
            let flash = Some(Flash::ok(text).with_link(about.map(str::to_owned)));
            Owner::new().with(|| view! { <FlashArea flash /> }.to_html().replace("<!>", ""))
        };
        let approved = html("You approved #5.\n1 more approval needed.", Some("/approvals/7"));
        assert!(
            approved.contains(r#"You approved #5. <span data-until-news="7">1 more approval needed.</span>"#),
            "{approved}"
        );
        assert!(!html("Saved.", None).contains("data-until-news"));
    }
}
