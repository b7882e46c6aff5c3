//! An inline message box.

use leptos::prelude::*;

use super::{Glyph, Icon, Tone, classes, non_empty};

fn default_glyph(tone: Tone) -> Glyph {
    match tone {
        Tone::Neutral | Tone::Accent | Tone::Info => Glyph::Info,
        Tone::Ok => Glyph::CircleCheck,
        Tone::Warn => Glyph::TriangleAlert,
        Tone::Danger => Glyph::CircleX,
        Tone::Hazard => Glyph::Siren,
    }
}

/// A highlighted message, such as a warning or the result of an action.
#[component]
pub fn Notice(
    /// Sets the colour and the default icon.
    #[prop(default = Tone::Info)]
    tone: Tone,
    /// Overrides the tone's icon.
    #[prop(optional)]
    icon: Option<Glyph>,
    #[prop(into, optional)] title: String,
    /// Marks the notice as the result of the user's last action, so that screen readers announce it. It also takes the
    /// focus on page load, because screen readers don't announce a live region's initial content.
    #[prop(optional)]
    live: bool,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let role = live.then_some(if tone == Tone::Danger { "alert" } else { "status" });
    view! {
        <div class=classes(&["notice", tone.class()]) role=role tabindex=live.then_some("-1") autofocus=live>
            <Icon glyph=icon.unwrap_or_else(|| default_glyph(tone)) />
            <div class="notice-body">
                {non_empty(title).map(|title| view! { <p class="notice-title">{title}</p> })}
                {children.map(|children| view! { <div>{children()}</div> })}
            </div>
        </div>
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {

    use super::*;

    #[test]
    fn only_live_notices_take_the_focus() {
        let html = |live: bool| Owner::new().with(|| view! { <Notice live title="Done" /> }.to_html());
        assert!(html(true).contains(r#"role="status" tabindex="-1" autofocus"#), "{}", html(true));
        assert!(!html(false).contains("autofocus") && !html(false).contains("tabindex"), "{}", html(false));
    }
}
