//! The theme setting (light, dark or system), stored in a cookie so that the first paint uses the right theme.

use app::components::shell::Theme;
use app::page::local;
use axum::Form;
use axum::response::Redirect;
use serde::Deserialize;
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};

const NAME: &str = "theme";

/// The form of the theme switcher.
#[derive(Deserialize)]
pub struct Choice {
    theme: String,
    #[serde(default)]
    return_to: String,
}

/// Handles `POST /theme` by saving the setting and redirecting back. Unknown values select the system theme.
pub async fn choose(cookies: Cookies, Form(choice): Form<Choice>) -> Redirect {
    let theme = Theme::from_key(&choice.theme);
    let lasts = if theme == Theme::System { Duration::ZERO } else { Duration::days(365) };
    let cookie = Cookie::build((NAME, theme.key())).path("/").same_site(SameSite::Lax).http_only(true).max_age(lasts);
    cookies.add(cookie.into());
    Redirect::to(local(&choice.return_to))
}

pub fn chosen(cookies: &Cookies) -> Theme {
    cookies.get(NAME).map(|cookie| Theme::from_key(cookie.value())).unwrap_or_default()
}
