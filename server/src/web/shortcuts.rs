//! The setting that turns single-key keyboard shortcuts on or off, stored in a cookie.

use app::components::shell::Shortcuts;
use app::page::safe_redirect_path;
use axum::Form;
use axum::response::Redirect;
use serde::Deserialize;
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};

const COOKIE_NAME: &str = "shortcuts";

#[derive(Deserialize)]
pub struct ShortcutsForm {
    shortcuts: String,
    #[serde(default)]
    return_to: String,
}

/// Handles `POST /shortcuts` by saving the setting and redirecting back. Any value other than `off` means on.
pub async fn save_setting(cookies: Cookies, Form(form): Form<ShortcutsForm>) -> Redirect {
    let shortcuts = Shortcuts::from_key(&form.shortcuts);
    let max_age = if shortcuts == Shortcuts::default() { Duration::ZERO } else { Duration::days(365) };
    let cookie = Cookie::build((COOKIE_NAME, shortcuts.into_str()))
        .path("/")
        .same_site(SameSite::Lax)
        .http_only(true)
        .max_age(max_age);
    cookies.add(cookie.into());
    Redirect::to(safe_redirect_path(&form.return_to))
}

pub fn from_cookies(cookies: &Cookies) -> Shortcuts {
    cookies.get(COOKIE_NAME).map(|cookie| Shortcuts::from_key(cookie.value())).unwrap_or_default()
}
