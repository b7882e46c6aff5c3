//! How often a password or a second factor may be tried, for one account and from one address, and how often someone can have an
//! email sent.

use crate::Error;
use crate::clock::Clock;
use crate::rate::Limiter;
use governance::ids::LoginId;
use governor::Quota;
use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

/// How many attempts may come at once. After that, one every 30 seconds for an account, and one
/// every 2 seconds from an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoginLimits {
    pub account: NonZeroU32,
    pub address: NonZeroU32,
}

impl Default for LoginLimits {
    /// 10 for an account, 60 from an address.
    fn default() -> Self {
        let burst = |attempts| NonZeroU32::new(attempts).unwrap_or(NonZeroU32::MIN);
        Self { account: burst(10), address: burst(60) }
    }
}

/// How many emails someone can have sent to one email address at once. After that, one every 10 minutes.
const MAILS: NonZeroU32 = NonZeroU32::new(5).expect("it isn't zero");

/// How many times more starts of single sign-on than logins an address can send. A whole office can share one address.
const SIGN_ON_FACTOR: NonZeroU32 = NonZeroU32::new(10).expect("it isn't zero");

/// The attempts of late.
#[derive(Debug)]
pub struct Attempts {
    accounts: Limiter<String>,
    addresses: Limiter<IpAddr>,
    /// Starts of single sign-on. They guess nothing, but each stores a session.
    sign_ons: Limiter<IpAddr>,
    /// ID tokens of jobs that were refused.
    jobs: Limiter<IpAddr>,
    mails: Limiter<String>,
    /// At second factors. Counted apart, so that someone without the password can't use them up.
    codes: Limiter<LoginId>,
}

impl Attempts {
    /// Nothing was attempted yet.
    pub fn new(clock: Arc<dyn Clock>, limits: LoginLimits) -> Self {
        let quota = |seconds, burst| {
            let pause = Quota::with_period(Duration::from_secs(seconds));
            pause.map_or_else(|| Quota::per_minute(burst), |quota| quota.allow_burst(burst))
        };
        Self {
            accounts: Limiter::new(quota(30, limits.account), clock.clone()),
            addresses: Limiter::new(quota(2, limits.address), clock.clone()),
            sign_ons: Limiter::new(Quota::per_minute(limits.address.saturating_mul(SIGN_ON_FACTOR)), clock.clone()),
            jobs: Limiter::new(quota(2, limits.address), clock.clone()),
            mails: Limiter::new(quota(600, MAILS), clock.clone()),
            codes: Limiter::new(quota(30, limits.account), clock),
        }
    }

    /// Counts an attempt from an address.
    pub(super) fn from(&self, address: IpAddr) -> Result<(), Error> {
        self.addresses.count(&machine(address)).map_err(Error::TooMany)
    }

    pub(super) fn at_provider(&self, address: IpAddr) -> Result<(), Error> {
        self.sign_ons.count(&machine(address)).map_err(Error::TooMany)
    }

    pub(crate) fn by_job(&self, address: IpAddr) -> Result<(), Error> {
        self.jobs.count(&machine(address)).map_err(Error::TooMany)
    }

    /// Counts an attempt at an account, whether it exists or not.
    pub(super) fn at(&self, email: &str) -> Result<(), Error> {
        self.accounts.count(&email.to_owned()).map_err(Error::TooMany)
    }

    /// Counts an email that someone has sent to an address, whether it has an account or not.
    pub(super) fn mail_to(&self, email: &str) -> Result<(), Error> {
        self.mails.count(&email.to_owned()).map_err(Error::TooMany)
    }

    /// Counts an attempt with a second factor, by someone who has the password or is logged in.
    pub(super) fn with_code(&self, login: LoginId) -> Result<(), Error> {
        self.codes.count(&login).map_err(Error::TooMany)
    }
}

/// What stands for the machine with this address. Of IPv6 the first 64 bits count, since one machine has all the rest.
pub(super) fn machine(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => IpAddr::V6((v6.to_bits() >> 64 << 64).into()),
        v4 @ IpAddr::V4(_) => v4,
    }
}
