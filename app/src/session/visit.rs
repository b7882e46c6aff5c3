//! The session of one HTTP request, and a cache of the data loaded for it.

use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};

use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::{LoginId, OrganizationId};
use governance::wire::accounts::Membership;
use serde::{Deserialize, Serialize};
use service::accounts::browsers::{self, Browser, KNOWN};
use service::accounts::factors::Proof;
use service::accounts::{self, SignedIn};
use service::{Caller, Error, OrInternal, System};
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};
use tower_sessions::Session;

use super::Viewer;
use crate::form::Unsent;

/// The minimum time between updates of a session's last use. Updating on every request would cause too many writes.
const SEEN: TimeDelta = TimeDelta::minutes(10);

/// The logged-in user, as stored in the session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Who {
    pub login: LoginId,
    /// The organization that the user selected last.
    pub organization: Option<OrganizationId>,
    /// The time of the session's last use, accurate to ten minutes.
    pub seen: Timestamp,
}

impl Who {
    /// The session key for this value.
    pub const KEY: &str = "who";
}

/// The cookie that identifies a browser across logins.
const MARK: &str = "browser";

/// The context of one HTTP request from a browser: its session, cookies and cached user data. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Visit {
    system: System,
    session: Session,
    cookies: Cookies,
    browser: Arc<Browser>,
    known: Arc<Mutex<Known>>,
}

/// The data that was already loaded during this request.
#[derive(Debug, Default)]
struct Known {
    caller: Option<Caller>,
    /// Loaded together with `caller`.
    memberships: Vec<Membership>,
    viewer: Option<Viewer>,
}

impl Visit {
    /// The session key for the browser that uses the session.
    pub const BROWSER: &str = "browser";

    /// The session key for the identity provider account that the user logged in with.
    pub const PROVIDER: &str = "provider";

    pub fn new(system: System, session: Session, cookies: Cookies, browser: Browser) -> Self {
        Self { system, session, cookies, browser: Arc::new(browser), known: Arc::default() }
    }

    /// Returns a visit that reads all of a page's data in one transaction.
    #[must_use]
    pub fn for_one_page(self) -> Self {
        Self { system: self.system.for_one_page(), ..self }
    }

    pub fn system(&self) -> &System {
        &self.system
    }

    pub fn address(&self) -> IpAddr {
        self.browser.address
    }

    /// Returns the client that sent the request.
    pub fn browser(&self) -> &Browser {
        &self.browser
    }

    /// Returns the session's id, or `None` if the session hasn't been stored yet.
    pub fn session_id(&self) -> Option<String> {
        self.session.id().map(|id| id.to_string())
    }

    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    /// Returns the member that the request acts for. Fails with [`Error::SecondFactorMissing`] if the organization
    /// requires a second factor and the user has none.
    pub async fn caller(&self) -> Result<Caller, Error> {
        if let Some(caller) = self.known(|known| known.caller.clone()) {
            return Ok(caller);
        }
        let who = self.who().await?;
        let memberships = accounts::login::memberships(&self.system, who.login).await?;
        let caller = accounts::login::caller_among(&memberships, who.organization)?;
        if accounts::factors::admit(&self.system, &caller, who.login).await? {
            self.check_second_factor(SignedIn { login: who.login, organization: caller.organization }).await?;
        }
        let caller = Caller { confirmed: self.confirmation().await?, ..caller };
        self.known(|known| (known.caller, known.memberships) = (Some(caller.clone()), memberships));
        Ok(caller)
    }

    /// Returns the current login, or fails with [`Error::Unauthenticated`].
    pub async fn login(&self) -> Result<LoginId, Error> {
        Ok(self.who().await?.login)
    }

    /// Checks in the database that the session still exists. Long-running responses use it to notice a logout.
    pub async fn is_still_signed_in(&self) -> bool {
        let Some(id) = self.session_id() else { return false };
        matches!(accounts::sessions::load(&self.system, &id).await, Ok(Some(_)))
    }

    /// Returns the data that the page frame needs about the user. Cached for the request.
    pub async fn viewer(&self) -> Result<Viewer, Error> {
        if let Some(viewer) = self.known(|known| known.viewer.clone()) {
            return Ok(viewer);
        }
        let caller = self.caller().await?;
        let viewer = Viewer::load(&self.system, caller, self.known(|known| known.memberships.clone())).await?;
        self.known(|known| known.viewer = Some(viewer.clone()));
        Ok(viewer)
    }

    /// Logs in. If the user has a second factor, only begins the second step, which the login page then shows.
    pub async fn sign_in(&self, signed_in: SignedIn) -> Result<(), Error> {
        if accounts::factors::any(&self.system, signed_in.login).await? {
            self.begin_anew(signed_in).await?;
            self.note_first_step(self.system.now()).await?;
            return self.await_second_step(signed_in).await;
        }
        self.enter(signed_in, Some(self.proof_by(None))).await
    }

    /// Logs in a user who has passed all required steps. Emails them if the browser is new.
    pub(super) async fn enter(&self, signed_in: SignedIn, proof: Option<Proof>) -> Result<(), Error> {
        self.begin_anew(signed_in).await?;
        browsers::note_login(&self.system, signed_in.login, &self.browser, self.mark().as_deref()).await?;
        self.session.insert(Self::BROWSER, &*self.browser).await.or_internal()?;
        if let Some(proof) = proof {
            self.note_proof(proof).await?;
        }
        let organization = Some(signed_in.organization);
        self.put(Who { login: signed_in.login, organization, seen: self.system.now() }).await
    }

    /// Clears the session and gives it a new id. Keeps only the same user's unsent forms, which they submitted after
    /// their last session ended.
    async fn begin_anew(&self, signed_in: SignedIn) -> Result<(), Error> {
        self.known(|known| *known = Known::default());
        let unsent = self.session.get::<Vec<Unsent>>(Unsent::KEY).await.ok().flatten().unwrap_or_default();
        let unsent: Vec<_> = unsent.into_iter().filter(|form| form.login == signed_in.login).collect();
        self.session.clear().await;
        self.session.cycle_id().await.or_internal()?;
        if !unsent.is_empty() {
            self.session.insert(Unsent::KEY, unsent).await.or_internal()?;
        }
        Ok(())
    }

    /// Returns the browser's id from its cookie, creating one if needed, and renews the cookie. Returns `None` for
    /// clients that don't keep cookies.
    fn mark(&self) -> Option<String> {
        if !self.browser.keeps_cookies() {
            return None;
        }
        let known = self.cookies.get(MARK).map(|cookie| cookie.value().to_owned()).filter(|mark| !mark.is_empty());
        let mark = known.unwrap_or_else(browsers::new_mark);
        let cookie = Cookie::build((MARK, mark.clone())).path("/").same_site(SameSite::Lax).http_only(true);
        let cookie = cookie.secure(self.system.base_url().starts_with("https://"));
        self.cookies.add(cookie.max_age(Duration::seconds(KNOWN.num_seconds())).into());
        Some(mark)
    }

    /// Ends the session.
    pub async fn sign_out(&self) -> Result<(), Error> {
        self.known(|known| *known = Known::default());
        // Load the session first. If it no longer exists, that clears its id, so there is nothing to delete.
        self.session.get_value(Who::KEY).await.or_internal()?;
        self.session.flush().await.or_internal()
    }

    /// Switches to another of the login's organizations. Fails with [`Error::NotFound`] unless the login is an active
    /// member of it.
    pub async fn switch_organization(&self, organization: OrganizationId) -> Result<(), Error> {
        let who = self.who().await?;
        let caller = accounts::login::caller(&self.system, who.login, Some(organization)).await?;
        if caller.organization != organization {
            return Err(Error::NotFound(t!(problems.organization)));
        }
        self.put(Who { organization: Some(organization), ..who }).await
    }

    async fn who(&self) -> Result<Who, Error> {
        let who = self.session.get::<Who>(Who::KEY).await.or_internal()?.ok_or(Error::Unauthenticated)?;
        let now = self.system.now();
        if now - who.seen >= SEEN {
            self.session.insert(Who::KEY, Who { seen: now, ..who }).await.or_internal()?;
            self.session.insert(Self::BROWSER, &*self.browser).await.or_internal()?;
        }
        Ok(who)
    }

    async fn put(&self, who: Who) -> Result<(), Error> {
        self.known(|known| *known = Known::default());
        self.session.insert(Who::KEY, who).await.or_internal()
    }

    fn known<T>(&self, with: impl FnOnce(&mut Known) -> T) -> T {
        with(&mut self.known.lock().unwrap_or_else(PoisonError::into_inner))
    }
}
