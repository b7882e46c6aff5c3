//! Buttons, and links styled as buttons.

use leptos::prelude::*;

use super::{Glyph, Icon, classes, non_empty};

/// The visual emphasis of a button. A page has one primary button.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Variant {
    /// The page's main action.
    Primary,
    #[default]
    Secondary,
    /// Performs a destructive action. The label must name that action.
    Danger,
    /// Starts a destructive action, such as by opening its confirmation dialog.
    DangerQuiet,
    /// Has no border. Used for "Cancel", "Back" and row actions.
    Ghost,
}

/// The height of a button. On touch screens, all sizes are 44 px.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Size {
    /// 28 px, in tables and card headers.
    Small,
    /// 32 px.
    #[default]
    Medium,
    /// 40 px, for review decisions and login.
    Large,
}

fn button_classes(variant: Variant, size: Size, wide: bool, icon_only: bool, class: &str) -> String {
    let variant = match variant {
        Variant::Primary => "btn-primary",
        Variant::Secondary => "btn-secondary",
        Variant::Danger => "btn-danger",
        Variant::DangerQuiet => "btn-danger-quiet",
        Variant::Ghost => "btn-ghost",
    };
    let size = match size {
        Size::Small => "btn-sm",
        Size::Medium => "",
        Size::Large => "btn-lg",
    };
    let wide = if wide { "btn-wide" } else { "" };
    let icon_only = if icon_only { "btn-icon" } else { "" };
    classes(&["btn", variant, size, wide, icon_only, class])
}

/// Returns whether a button must be protected from accidental submission, because it's destructive or submits a
/// decision as its value.
fn needs_enter_guard(variant: Variant, name: &str) -> bool {
    match variant {
        Variant::Danger => true,
        Variant::Primary | Variant::DangerQuiet => !name.is_empty(),
        Variant::Secondary | Variant::Ghost => false,
    }
}

/// An invisible no-op submit button that precedes a protected button. Pressing Enter in a field activates the form's
/// first submit button, which is then this one. Works with and without JavaScript.
#[component]
pub fn EnterGuard(form: String) -> impl IntoView {
    view! {
        <button
            type="submit"
            class="sr-only"
            form=non_empty(form)
            formmethod="dialog"
            tabindex="-1"
            aria-hidden="true"
            on:click=|event| event.prevent_default()
        ></button>
    }
}

/// A button that submits its form, unless it `opens` or `closes` a dialog or menu.
#[component]
pub fn Button(
    #[prop(optional)] variant: Variant,
    #[prop(optional)] size: Size,
    /// An icon before the text.
    #[prop(optional)]
    icon: Option<Glyph>,
    /// The accessible name. An icon-only button needs one.
    #[prop(into, optional)]
    label: String,
    /// Fills the container's width.
    #[prop(optional)]
    wide: bool,
    /// The name of the form field that the button submits.
    #[prop(into, optional)]
    name: String,
    /// The value submitted under `name`.
    #[prop(into, optional)]
    value: String,
    /// The ID of the form to submit, if the button is outside that form.
    #[prop(into, optional)]
    form: String,
    /// The ID of the [`Dialog`](super::Dialog) to open.
    #[prop(into, optional)]
    opens: String,
    /// The ID of the dialog to close.
    #[prop(into, optional)]
    closes: String,
    /// Disables the button. Text next to it should explain why.
    #[prop(into, optional)]
    disabled: Signal<bool>,
    /// Stops Enter in a field from activating the button. Destructive and decision buttons are always protected.
    #[prop(optional)]
    guarded: bool,
    #[prop(into, optional)] class: String,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let class = button_classes(variant, size, wide, children.is_none(), &class);
    let action = (!closes.is_empty()).then_some("hide");
    let target = non_empty(opens).or(non_empty(closes));
    let guard = (target.is_none() && (guarded || needs_enter_guard(variant, &name)))
        .then(|| view! { <EnterGuard form=form.clone() /> });
    view! {
        {guard}
        <button
            type=if target.is_some() { "button" } else { "submit" }
            class=class
            name=non_empty(name)
            value=non_empty(value)
            form=non_empty(form)
            popovertarget=target
            popovertargetaction=action
            aria-label=non_empty(label)
            disabled=move || disabled.get()
        >
            {icon.map(|glyph| view! { <Icon glyph /> })}
            {children.map(|children| children())}
        </button>
    }
}

/// A link styled as a button, for navigation that changes nothing.
#[component]
pub fn LinkButton(
    #[prop(into)] href: String,
    #[prop(optional)] variant: Variant,
    #[prop(optional)] size: Size,
    /// An icon before the text.
    #[prop(optional)]
    icon: Option<Glyph>,
    /// The accessible name. An icon-only link needs one.
    #[prop(into, optional)]
    label: String,
    /// Fills the container's width.
    #[prop(optional)]
    wide: bool,
    #[prop(into, optional)] class: String,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let class = button_classes(variant, size, wide, children.is_none(), &class);
    view! {
        <a href=href class=class aria-label=non_empty(label)>
            {icon.map(|glyph| view! { <Icon glyph /> })}
            {children.map(|children| children())}
        </a>
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {

    use super::*;

    #[test]
    fn enter_never_activates_a_destructive_or_decision_button() {
        let has_guard = |html: String| html.contains(r#"formmethod="dialog""#);
        let guarded = |variant: Variant, name: &str, opens: &str| {
            let button = || view! { <Button variant name opens>"Go"</Button> };
            has_guard(Owner::new().with(|| button().to_html()))
        };
        assert!(guarded(Variant::Danger, "", ""));
        assert!(guarded(Variant::Primary, "verdict", ""));
        assert!(guarded(Variant::DangerQuiet, "verdict", ""));
        assert!(!guarded(Variant::Primary, "", ""), "Enter logs in and saves");
        assert!(!guarded(Variant::Danger, "", "dialog"), "it only opens the question");
        assert!(has_guard(Owner::new().with(|| view! { <Button guarded=true>"Record"</Button> }.to_html())));
    }
}
