//! Describes the browsers and programs that people log in with, and detects logins from new ones.

use super::attempts::host_prefix;
use crate::store::identity::{known_browsers, logins};
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Error, System, secret};
use chrono::TimeDelta;
use governance::ids::LoginId;
use governance::support::visible::one_line;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// How long a browser stays known after its last login. A user with no login in that time keeps all their browsers, or
/// their next login would look like their first.
pub const KNOWN_BROWSER_TTL: TimeDelta = TimeDelta::days(365);

const MAX_USER_AGENT_CHARS: usize = 300;

/// A browser or other HTTP client, with its IP address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Browser {
    /// The `User-Agent` header, or empty if the client sends none.
    agent: String,
    /// The IP address that the browser was last used from.
    pub address: IpAddr,
}

impl Browser {
    pub fn new(agent: &str, address: IpAddr) -> Self {
        Self { agent: agent.chars().take(MAX_USER_AGENT_CHARS).collect(), address }
    }

    /// Returns whether the client keeps cookies between logins. Browsers do, and other programs don't.
    pub fn keeps_cookies(&self) -> bool {
        self.agent.starts_with("Mozilla/")
    }

    /// Returns a readable name, such as "Firefox on Linux".
    pub fn describe(&self) -> String {
        let first_match = |names: &[(&str, &'static str)]| {
            names.iter().find(|(part, _)| self.agent.contains(part)).map(|(_, name)| *name)
        };
        // A program's user agent starts with its name, as in "curl/8.5.0".
        let program = || self.agent.split(['/', ' ']).next().filter(|_| !self.keeps_cookies()).unwrap_or_default();
        let name = first_match(&BROWSERS).map_or_else(|| one_line(program(), 40), str::to_owned);
        let name = if name.is_empty() { t!(accounts.unknown_browser).to_owned() } else { name };
        match first_match(&OPERATING_SYSTEMS) {
            Some(system) => t!(accounts.browser_on_system, browser = name, system),
            None => name,
        }
    }
}

/// Maps user agent substrings to browser names. Most user agents also mention other browsers, so the first match wins.
const BROWSERS: [(&str, &str); 10] = [
    ("countersign/", t!(accounts.command_line)),
    ("Edg", "Edge"),
    ("OPR/", "Opera"),
    ("SamsungBrowser/", "Samsung Internet"),
    ("Firefox/", "Firefox"),
    ("FxiOS/", "Firefox"),
    ("CriOS/", "Chrome"),
    ("Chrome/", "Chrome"),
    ("Safari/", "Safari"),
    ("AppleWebKit/", "Safari"),
];

/// Maps user agent substrings to operating system names. The first match wins.
const OPERATING_SYSTEMS: [(&str, &str); 7] = [
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Android", "Android"),
    ("CrOS", "ChromeOS"),
    ("Windows", "Windows"),
    ("Mac OS X", "macOS"),
    ("Linux", "Linux"),
];

/// Generates the random cookie value that identifies a browser.
pub fn new_browser_id() -> String {
    secret::random()
}

/// Records a login, and emails the user if the browser is new. No email is sent for their first known browser, or if
/// they opted out.
///
/// `browser_id` comes from the browser's cookie. A program has none, so its user agent and IP address identify it.
#[operation]
pub async fn record_login(
    system: &System,
    login: LoginId,
    browser: &Browser,
    browser_id: Option<&str>,
) -> Result<(), Error> {
    // The prefixes keep a cookie value from impersonating a program.
    let identifier = match browser_id {
        Some(browser_id) => format!("cookie {browser_id}"),
        None => format!("program {} from {}", browser.agent, host_prefix(browser.address)),
    };
    let browser_id = secret::fingerprint(&identifier);
    let now = system.now();
    let tx = system.store.write().await?;
    let is_first_browser = !known_browsers::has_any(&tx, login).await?;
    if !known_browsers::record_login(&tx, login, &browser_id, now).await? && !is_first_browser {
        let account = logins::load_account(&tx, login).await?.ok_or(Error::Unauthenticated)?;
        if account.mails_new_logins {
            let about = AccountMailKind::NewLogin { browser: browser.describe(), address: browser.address };
            account_mails::enqueue(&tx, Some(login), &account.email, &about, now).await?;
        }
    }
    tx.commit().await
}

/// Sets whether the user gets an email about logins from new browsers.
#[operation]
pub async fn mail_new_logins(system: &System, login: LoginId, enabled: bool) -> Result<(), Error> {
    let tx = system.store.write().await?;
    logins::set_mails_new_logins(&tx, login, enabled).await?;
    tx.commit().await
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::Ipv4Addr;

    #[test]
    fn user_agent_is_described_by_browser_and_operating_system() {
        for (agent, expected) in [
            ("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", "Firefox on Linux"),
            (
                "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 \
                 Safari/537.36 Edg/140.0.0.0",
                "Edge on Windows",
            ),
            (
                "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/537.36 (KHTML, like Gecko) \
                 Chrome/140.0.0.0 Safari/537.36",
                "Chrome on macOS",
            ),
            (
                "Mozilla/5.0 (iPhone; CPU iPhone OS 18_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) \
                 Version/18.6 Mobile/15E148 Safari/604.1",
                "Safari on iPhone",
            ),
            (
                "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) SamsungBrowser/28.0 \
                 Chrome/130.0.0.0 Mobile Safari/537.36",
                "Samsung Internet on Android",
            ),
            ("countersign/0.2.0", "Countersign command line"),
            ("curl/8.5.0", "curl"),
            ("\u{202e}evil\n", "evil"),
            ("Mozilla/5.0", "Unknown browser"),
            ("", "Unknown browser"),
        ] {
            assert_eq!(Browser::new(agent, Ipv4Addr::LOCALHOST.into()).describe(), expected, "{agent}");
        }
    }
}
