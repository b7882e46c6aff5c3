//! The session of one HTTP request, and a cache of the data loaded for it.

use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};

use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::{LoginId, OrganizationId};
use governance::wire::accounts::Membership;
use serde::{Deserialize, Serialize};
use service::accounts::browsers::{self, Browser, KNOWN_BROWSER_TTL};
use service::accounts::factors::Proof;
use service::accounts::{self, SignedIn};
use service::{Caller, Error, OrInternal, System};
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};
use tower_sessions::Session;

use super::proof::PENDING_APP_SECRET_KEY;
use super::{Viewer, ZoneCookies, trail};
use crate::form::UnsentForm;

/// The minimum time between updates of a session's last use. Updating on every request would cause too many writes.
const LAST_SEEN_UPDATE_INTERVAL: TimeDelta = TimeDelta::minutes(10);

/// The logged-in user, as stored in the session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionUser {
    pub login: LoginId,
    /// The organization that the user selected last.
    pub organization: Option<OrganizationId>,
    /// The time of the session's last use, accurate to ten minutes.
    pub seen: Timestamp,
}

impl SessionUser {
    /// The session key for this value.
    pub const KEY: &str = "who";
}

/// The cookie that identifies a browser across logins.
const BROWSER_COOKIE: &str = "browser";

/// The context of one HTTP request from a browser: its session, cookies and cached user data. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Visit {
    system: System,
    session: Session,
    cookies: Cookies,
    browser: Arc<Browser>,
    cache: Arc<Mutex<VisitCache>>,
}

/// The data that was already loaded during this request.
#[derive(Debug, Default)]
struct VisitCache {
    caller: Option<Caller>,
    /// Loaded together with `caller`.
    memberships: Vec<Membership>,
    viewer: Option<Viewer>,
}

impl Visit {
    /// The session key for the browser that uses the session.
    pub const BROWSER_KEY: &str = "browser";

    /// The session key for the identity provider account that the user logged in with.
    pub const PROVIDER_KEY: &str = "provider";

    /// The session key for the login's memberships. They're loaded with the session, and never stored in it.
    pub const MEMBERSHIPS_KEY: &str = "memberships";

    pub fn new(system: System, session: Session, cookies: Cookies, browser: Browser) -> Self {
        Self { system, session, cookies, browser: Arc::new(browser), cache: Arc::default() }
    }

    /// Returns a visit that reads all of a page's data in one transaction.
    #[must_use]
    pub fn for_one_page(self) -> Self {
        Self { system: self.system.for_one_page(), ..self }
    }

    pub fn system(&self) -> &System {
        &self.system
    }

    pub fn client_ip(&self) -> IpAddr {
        self.browser.address
    }

    /// Returns the client that sent the request.
    pub fn browser(&self) -> &Browser {
        &self.browser
    }

    pub fn zones(&self) -> ZoneCookies {
        ZoneCookies(self.cookies.clone())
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
        if let Some(caller) = self.with_cache(|cache| cache.caller.clone()) {
            return Ok(caller);
        }
        let user = self.load_user().await?;
        let memberships = match self.session.get(Self::MEMBERSHIPS_KEY).await.or_internal()? {
            Some(loaded) => loaded,
            None => accounts::login::memberships_with_requirements(&self.system, user.login).await?,
        };
        let caller = accounts::login::caller_among(&memberships.all, user.organization)?;
        trail::note(|trail| trail.caller = Some(caller.clone()));
        if accounts::factors::enforce_requirement(&self.system, &caller, user.login, &memberships).await? {
            self.check_second_factor(SignedIn { login: user.login, organization: caller.organization }).await?;
        }
        let caller = Caller { confirmed: self.confirmation().await?, ..caller };
        self.with_cache(|cache| (cache.caller, cache.memberships) = (Some(caller.clone()), memberships.all));
        Ok(caller)
    }

    /// Returns the current login, or fails with [`Error::Unauthenticated`].
    pub async fn login(&self) -> Result<LoginId, Error> {
        Ok(self.load_user().await?.login)
    }

    /// Checks in the database that the session still exists. Long-running responses use it to notice a logout.
    pub async fn is_still_signed_in(&self) -> bool {
        let Some(id) = self.session_id() else { return false };
        matches!(accounts::sessions::load(&self.system, &id).await, Ok(Some(_)))
    }

    /// Returns the user's data for the navigation and banners around every page. Cached for the request.
    pub async fn viewer(&self) -> Result<Viewer, Error> {
        if let Some(viewer) = self.with_cache(|cache| cache.viewer.clone()) {
            return Ok(viewer);
        }
        let caller = self.caller().await?;
        let memberships = self.with_cache(|cache| cache.memberships.clone());
        let viewer = Viewer::load(&self.system, caller, memberships, self.zones().reader()).await?;
        self.with_cache(|cache| cache.viewer = Some(viewer.clone()));
        Ok(viewer)
    }

    /// Logs in. If the user has a second factor, only begins the second step, which the login page then shows.
    pub async fn sign_in(&self, signed_in: SignedIn) -> Result<(), Error> {
        if accounts::factors::any(&self.system, signed_in.login).await? {
            self.reset_session(signed_in).await?;
            self.record_first_step(self.system.now()).await?;
            return self.begin_second_step(signed_in).await;
        }
        self.complete_login(signed_in, Some(self.fresh_proof(None))).await
    }

    /// Logs in a user who has passed all required steps. Emails them if the browser is new.
    pub(super) async fn complete_login(&self, signed_in: SignedIn, proof: Option<Proof>) -> Result<(), Error> {
        self.reset_session(signed_in).await?;
        browsers::record_login(&self.system, signed_in.login, &self.browser, self.ensure_browser_cookie().as_deref())
            .await?;
        self.session.insert(Self::BROWSER_KEY, &*self.browser).await.or_internal()?;
        if let Some(proof) = proof {
            self.record_proof(proof).await?;
        }
        let organization = Some(signed_in.organization);
        self.store_user(SessionUser { login: signed_in.login, organization, seen: self.system.now() }).await?;
        trail::note(|trail| (trail.login, trail.has_logged_in) = (Some(signed_in.login), true));
        Ok(())
    }

    /// Clears the session and gives it a new id. Keeps only what the same user has begun: the input of forms that they
    /// submitted after their last session had ended, and the key of an authenticator app.
    async fn reset_session(&self, signed_in: SignedIn) -> Result<(), Error> {
        self.with_cache(|cache| *cache = VisitCache::default());
        let unsent =
            self.session.get::<Vec<UnsentForm>>(UnsentForm::SESSION_KEY).await.ok().flatten().unwrap_or_default();
        let unsent: Vec<_> = unsent.into_iter().filter(|form| form.login == signed_in.login).collect();
        let user = self.session.get::<SessionUser>(SessionUser::KEY).await.ok().flatten();
        let app_secret = self.session.get_value(PENDING_APP_SECRET_KEY).await.ok().flatten();
        let app_secret = app_secret.filter(|_| user.is_some_and(|user| user.login == signed_in.login));

        self.session.clear().await;
        self.session.cycle_id().await.or_internal()?;
        if let Some(secret) = app_secret {
            self.session.insert_value(PENDING_APP_SECRET_KEY, secret).await.or_internal()?;
        }
        if !unsent.is_empty() {
            self.session.insert(UnsentForm::SESSION_KEY, unsent).await.or_internal()?;
        }
        Ok(())
    }

    /// Returns the browser's id from its cookie, creating one if needed, and renews the cookie. Returns `None` for
    /// clients that don't keep cookies.
    fn ensure_browser_cookie(&self) -> Option<String> {
        if !self.browser.keeps_cookies() {
            return None;
        }
        let existing =
            self.cookies.get(BROWSER_COOKIE).map(|cookie| cookie.value().to_owned()).filter(|mark| !mark.is_empty());
        let mark = existing.unwrap_or_else(browsers::new_browser_id);
        let cookie = Cookie::build((BROWSER_COOKIE, mark.clone())).path("/").same_site(SameSite::Lax).http_only(true);
        let cookie = cookie.secure(self.system.base_url().starts_with("https://"));
        self.cookies.add(cookie.max_age(Duration::seconds(KNOWN_BROWSER_TTL.num_seconds())).into());
        Some(mark)
    }

    /// Ends the session.
    pub async fn sign_out(&self) -> Result<(), Error> {
        self.with_cache(|cache| *cache = VisitCache::default());
        // Load the session first. If it no longer exists, that clears its id, so there is nothing to delete.
        self.session.get_value(SessionUser::KEY).await.or_internal()?;
        self.session.flush().await.or_internal()
    }

    /// Switches to another of the login's organizations. Fails with [`Error::NotFound`] unless the login is an active
    /// member of it.
    pub async fn switch_organization(&self, organization: OrganizationId) -> Result<(), Error> {
        let user = self.load_user().await?;
        let caller = accounts::login::caller(&self.system, user.login, Some(organization)).await?;
        if caller.organization != organization {
            return Err(Error::NotFound(t!(problems.organization)));
        }
        self.store_user(SessionUser { organization: Some(organization), ..user }).await
    }

    async fn load_user(&self) -> Result<SessionUser, Error> {
        let user =
            self.session.get::<SessionUser>(SessionUser::KEY).await.or_internal()?.ok_or(Error::Unauthenticated)?;
        trail::note(|trail| trail.login = Some(user.login));
        let now = self.system.now();
        if now - user.seen >= LAST_SEEN_UPDATE_INTERVAL {
            self.session.insert(SessionUser::KEY, SessionUser { seen: now, ..user }).await.or_internal()?;
            self.session.insert(Self::BROWSER_KEY, &*self.browser).await.or_internal()?;
        }
        Ok(user)
    }

    async fn store_user(&self, user: SessionUser) -> Result<(), Error> {
        self.with_cache(|cache| *cache = VisitCache::default());
        self.session.remove_value(Self::MEMBERSHIPS_KEY).await.or_internal()?;
        self.session.insert(SessionUser::KEY, user).await.or_internal()
    }

    fn with_cache<T>(&self, access: impl FnOnce(&mut VisitCache) -> T) -> T {
        access(&mut self.cache.lock().unwrap_or_else(PoisonError::into_inner))
    }
}
