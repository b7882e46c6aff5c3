//! The striped banner that marks break-glass content.

use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Icon, classes};

/// A striped banner with the break-glass icon and title. It's black on yellow in both themes.
#[component]
pub fn HazardBand(
    /// The heading's id, which must be unique on the page.
    #[prop(into)]
    id: String,
    /// The text after the title, such as the holder and the time left. Links use the banner's colours.
    summary: AnyView,
    /// Buttons and links at the end of the banner.
    #[prop(optional)]
    actions: Option<AnyView>,
    #[prop(into, optional)] class: String,
    /// Content below the banner, inside its frame.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let summary_id = format!("{id}-says");
    let labelled_by = format!("{id} {summary_id}");
    view! {
        <div role="group" class=classes(&["hazard", &class]) aria-labelledby=labelled_by>
            <div class="hazard-band">
                <Icon glyph=Glyph::Siren class="icon-lg" />
                <h3 class="hazard-word" id=id>{t!(break_glass.title)}</h3>
                <div class="hazard-says" id=summary_id>{summary}</div>
                {actions.map(|actions| view! { <div class="hazard-actions">{actions}</div> })}
            </div>
            {children.map(|children| view! { <div class="hazard-body">{children()}</div> })}
        </div>
    }
}

#[cfg(test)]
mod tests {
    use leptos::prelude::*;

    use super::HazardBand;

    #[test]
    fn band_has_a_label_an_icon_and_its_children_below() {
        let html = Owner::new().with(|| {
            let says = view! { "Session of Bo" }.into_any();
            view! { <HazardBand id="session-1" summary=says><p>"Below"</p></HazardBand> }.to_html()
        });
        assert!(html.contains(r#"aria-labelledby="session-1 session-1-says""#), "{html}");
        assert!(html.contains("<svg") && html.contains(">Break-glass<"), "{html}");
        assert!(html.find("Session of Bo") < html.find("Below"), "{html}");
    }
}
