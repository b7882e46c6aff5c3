//! The colour theme setting and its menu.

use leptos::prelude::*;
use words::view;

use crate::kit::{Form, Glyph, Icon, Menu, MenuItem};

/// The user's colour theme. The server stores it in the `theme` cookie and renders it as `data-theme` on `<html>`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Theme {
    /// Follows the operating system's setting.
    #[default]
    System,
    Light,
    Dark,
}

impl Theme {
    /// All themes, in menu order.
    pub const ALL: [Self; 3] = [Self::System, Self::Light, Self::Dark];

    /// Parses a key. An unknown key means `System`.
    pub fn from_key(key: &str) -> Self {
        Self::ALL.into_iter().find(|theme| theme.into_str() == key).unwrap_or_default()
    }

    /// Returns the value of `data-theme` on `<html>`, or `None` for the system theme.
    pub fn attribute(self) -> Option<&'static str> {
        (self != Self::System).then(|| self.into_str())
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::System => t!(frame.theme_system),
            Self::Light => t!(frame.theme_light),
            Self::Dark => t!(frame.theme_dark),
        }
    }

    pub fn glyph(self) -> Glyph {
        match self {
            Self::System => Glyph::Monitor,
            Self::Light => Glyph::Sun,
            Self::Dark => Glyph::Moon,
        }
    }
}

/// Renders the theme menu as a form that posts to `/theme`.
#[component]
pub(super) fn ThemeMenu(theme: Theme, return_to: String) -> impl IntoView {
    let choices: Vec<_> = Theme::ALL
        .into_iter()
        .map(|choice| {
            view! {
                <MenuItem name="theme" value=choice.into_str() icon=choice.glyph() current=choice == theme>
                    {choice.label()}
                </MenuItem>
            }
        })
        .collect();
    view! {
        <Menu
            id="theme-menu"
            label=t!(frame.theme_label, theme = theme.label())
            class="btn btn-ghost btn-icon frame-theme"
            end=true
            button=view! { <Icon glyph=theme.glyph() /> }.into_any()
        >
            <Form action="/theme" bare=true>
                <input type="hidden" name="return_to" value=return_to />
                <p class="menu-label">{t!(frame.theme)}</p>
                {choices}
            </Form>
        </Menu>
    }
}

#[cfg(test)]
mod tests {
    use super::Theme;

    #[test]
    fn keys_round_trip_and_unknown_key_means_system() {
        for theme in Theme::ALL {
            assert_eq!(Theme::from_key(theme.into_str()), theme);
        }
        assert_eq!(Theme::from_key("neon"), Theme::System);
    }
}
