//! The time zone in which a browser's pages show times.

use governance::timing::zone::Tz;
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};

/// Set by `public/browser-zone.js`.
const BROWSER_COOKIE: &str = "browser-zone";
const CHOSEN_COOKIE: &str = "chosen-zone";

#[derive(Clone, Debug)]
pub struct ZoneCookies(pub(super) Cookies);

impl ZoneCookies {
    /// Returns `None` without JavaScript or a choice, and for a zone that the server doesn't know.
    pub fn reader(&self) -> Option<Tz> {
        self.chosen().or_else(|| self.read(BROWSER_COOKIE))
    }

    pub fn chosen(&self) -> Option<Tz> {
        self.read(CHOSEN_COOKIE)
    }

    /// `None` follows the browser again.
    pub fn choose(&self, zone: Option<Tz>) {
        let (name, max_age) = match zone {
            Some(zone) => (zone.name(), Duration::days(365)),
            None => ("", Duration::ZERO),
        };
        let cookie = Cookie::build((CHOSEN_COOKIE, name)).path("/").same_site(SameSite::Lax).http_only(true);
        self.0.add(cookie.max_age(max_age).into());
    }

    fn read(&self, cookie: &str) -> Option<Tz> {
        self.0.get(cookie)?.value().parse().ok()
    }
}
