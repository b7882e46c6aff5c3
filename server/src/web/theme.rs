//! The theme setting (light, dark or system), stored in a cookie so that the first paint uses the right theme.

use app::components::shell::Theme;
use app::page::safe_redirect_path;
use axum::Form;
use axum::response::Redirect;
use serde::Deserialize;
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};

const COOKIE_NAME: &str = "theme";

#[derive(Deserialize)]
pub struct ThemeForm {
    theme: String,
    #[serde(default)]
    return_to: String,
}

/// Handles `POST /theme` by saving the setting and redirecting back. Unknown values select the system theme.
pub async fn save_setting(cookies: Cookies, Form(form): Form<ThemeForm>) -> Redirect {
    let theme = Theme::from_key(&form.theme);
    let max_age = if theme == Theme::System { Duration::ZERO } else { Duration::days(365) };
    let cookie = Cookie::build((COOKIE_NAME, theme.into_str()))
        .path("/")
        .same_site(SameSite::Lax)
        .http_only(true)
        .max_age(max_age);
    cookies.add(cookie.into());
    Redirect::to(safe_redirect_path(&form.return_to))
}

pub fn from_cookies(cookies: &Cookies) -> Theme {
    cookies.get(COOKIE_NAME).map(|cookie| Theme::from_key(cookie.value())).unwrap_or_default()
}
