//! One request's session, and what was already read for it.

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
use service::{Caller, Error, System};
use tower_cookies::cookie::SameSite;
use tower_cookies::cookie::time::Duration;
use tower_cookies::{Cookie, Cookies};
use tower_sessions::Session;

use super::Viewer;
use crate::form::Unsent;

/// How long a session may be used before that is written down: a write a click would be too many.
const SEEN: TimeDelta = TimeDelta::minutes(10);

/// What a session holds of the person who signed in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Who {
    pub login: LoginId,
    /// The organization that they opened last.
    pub organization: Option<OrganizationId>,
    /// When the session was last used, give or take ten minutes.
    pub seen: Timestamp,
}

impl Who {
    /// Where it stands in the session.
    pub const KEY: &str = "who";
}

/// The cookie by which a browser is known when someone logs in again.
const MARK: &str = "browser";

/// One request by a browser; cheap to clone.
#[derive(Clone, Debug)]
pub struct Visit {
    system: System,
    session: Session,
    cookies: Cookies,
    browser: Arc<Browser>,
    known: Arc<Mutex<Known>>,
}

/// What was read during this request already.
#[derive(Debug, Default)]
struct Known {
    caller: Option<Caller>,
    /// Read with the caller.
    memberships: Vec<Membership>,
    viewer: Option<Viewer>,
}

impl Visit {
    /// Where the browser that uses a session stands in it.
    pub const BROWSER: &str = "browser";

    /// Where the account of the provider stands that its person came with.
    pub const PROVIDER: &str = "provider";

    /// A request within `session` by `browser`, which has these cookies.
    pub fn new(system: System, session: Session, cookies: Cookies, browser: Browser) -> Self {
        Self { system, session, cookies, browser: Arc::new(browser), known: Arc::default() }
    }

    /// The same for one page, of which all is read in one transaction.
    #[must_use]
    pub fn for_one_page(self) -> Self {
        Self { system: self.system.for_one_page(), ..self }
    }

    /// What service verbs need first.
    pub fn system(&self) -> &System {
        &self.system
    }

    /// The address that the request came from.
    pub fn address(&self) -> IpAddr {
        self.browser.address
    }

    /// What sent the request.
    pub fn browser(&self) -> &Browser {
        &self.browser
    }

    /// The id of the session, if it is kept already.
    pub fn session_id(&self) -> Option<String> {
        self.session.id().map(|id| id.to_string())
    }

    /// The session, for what else it keeps.
    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    /// The member on whose behalf the request acts.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`]; [`Error::SecondFactorMissing`] where the organization requires one.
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

    /// The login that is signed in.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`].
    pub async fn login(&self) -> Result<LoginId, Error> {
        Ok(self.who().await?.login)
    }

    /// Whether the session is there still: for what goes on long after it was looked at first.
    pub async fn is_still_signed_in(&self) -> bool {
        let Some(id) = self.session_id() else { return false };
        matches!(accounts::sessions::load(&self.system, &id).await, Ok(Some(_)))
    }

    /// All that the frame of a page needs.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`].
    pub async fn viewer(&self) -> Result<Viewer, Error> {
        if let Some(viewer) = self.known(|known| known.viewer.clone()) {
            return Ok(viewer);
        }
        let caller = self.caller().await?;
        let viewer = Viewer::load(&self.system, caller, self.known(|known| known.memberships.clone())).await?;
        self.known(|known| known.viewer = Some(viewer.clone()));
        Ok(viewer)
    }

    /// Signs in. Whoever has a second factor has to prove with it, too, who they are: the login page asks for it.
    pub async fn sign_in(&self, signed_in: SignedIn) -> Result<(), Error> {
        if accounts::factors::any(&self.system, signed_in.login).await? {
            self.begin_anew(signed_in).await?;
            self.note_first_step(self.system.now()).await?;
            return self.await_second_step(signed_in).await;
        }
        self.enter(signed_in, Some(self.proof_by(None))).await
    }

    /// Lets someone in who proved all that they have to. They are mailed if the browser is new to them.
    pub(super) async fn enter(&self, signed_in: SignedIn, proof: Option<Proof>) -> Result<(), Error> {
        self.begin_anew(signed_in).await?;
        browsers::note_login(&self.system, signed_in.login, &self.browser, self.mark().as_deref()).await?;
        self.session.insert(Self::BROWSER, &*self.browser).await.map_err(Error::internal)?;
        if let Some(proof) = proof {
            self.note_proof(proof).await?;
        }
        let organization = Some(signed_in.organization);
        self.put(Who { login: signed_in.login, organization, seen: self.system.now() }).await
    }

    /// Begins a new session. Of the one before, it keeps only what the same person wrote after their last session.
    async fn begin_anew(&self, signed_in: SignedIn) -> Result<(), Error> {
        self.known(|known| *known = Known::default());
        let unsent = self.session.get::<Vec<Unsent>>(Unsent::KEY).await.ok().flatten().unwrap_or_default();
        let unsent: Vec<_> = unsent.into_iter().filter(|form| form.login == signed_in.login).collect();
        self.session.clear().await;
        self.session.cycle_id().await.map_err(Error::internal)?;
        if !unsent.is_empty() {
            self.session.insert(Unsent::KEY, unsent).await.map_err(Error::internal)?;
        }
        Ok(())
    }

    /// What the browser is known by, from now on if it wasn't before; `None` for programs.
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
        // Loads it first: a session that is there no more has no id to delete.
        self.session.get_value(Who::KEY).await.map_err(Error::internal)?;
        self.session.flush().await.map_err(Error::internal)
    }

    /// Opens another organization of the login.
    ///
    /// # Errors
    /// [`Error::NotFound`] when the login is no active member of it.
    pub async fn switch_organization(&self, organization: OrganizationId) -> Result<(), Error> {
        let who = self.who().await?;
        let caller = accounts::login::caller(&self.system, who.login, Some(organization)).await?;
        if caller.organization != organization {
            return Err(Error::NotFound(t!(problems.organization)));
        }
        self.put(Who { organization: Some(organization), ..who }).await
    }

    async fn who(&self) -> Result<Who, Error> {
        let who = self.session.get::<Who>(Who::KEY).await.map_err(Error::internal)?.ok_or(Error::Unauthenticated)?;
        let now = self.system.now();
        if now - who.seen >= SEEN {
            self.session.insert(Who::KEY, Who { seen: now, ..who }).await.map_err(Error::internal)?;
            self.session.insert(Self::BROWSER, &*self.browser).await.map_err(Error::internal)?;
        }
        Ok(who)
    }

    async fn put(&self, who: Who) -> Result<(), Error> {
        self.known(|known| *known = Known::default());
        self.session.insert(Who::KEY, who).await.map_err(Error::internal)
    }

    fn known<T>(&self, with: impl FnOnce(&mut Known) -> T) -> T {
        with(&mut self.known.lock().unwrap_or_else(PoisonError::into_inner))
    }
}
