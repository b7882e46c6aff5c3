//! Rate limits for password and second-factor attempts, per account and per IP address, and for account emails.

use crate::Error;
use crate::clock::Clock;
use crate::rate::KeyedRateLimiter;
use governance::ids::LoginId;
use governor::Quota;
use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

/// Burst sizes for login attempts. After the burst, an account gets one attempt every 30 seconds, and an IP address one
/// every 2 seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoginLimits {
    pub account: NonZeroU32,
    pub address: NonZeroU32,
}

impl Default for LoginLimits {
    /// Allows 10 wrong attempts per account, and 60 attempts per IP address.
    fn default() -> Self {
        let burst = |attempts| NonZeroU32::new(attempts).unwrap_or(NonZeroU32::MIN);
        Self { account: burst(10), address: burst(60) }
    }
}

/// Burst size for emails requested for one address. After the burst, one is allowed every 10 minutes.
const MAIL_BURST: NonZeroU32 = NonZeroU32::new(5).expect("the burst size is nonzero");

/// Multiplies the per-IP login limit for single sign-on starts, because a whole office can share one IP address.
const SIGN_ON_LIMIT_MULTIPLIER: NonZeroU32 = NonZeroU32::new(10).expect("the multiplier is nonzero");

/// Rate limiters for authentication attempts.
#[derive(Debug)]
pub struct Attempts {
    accounts: KeyedRateLimiter<String>,
    addresses: KeyedRateLimiter<IpAddr>,
    /// Single sign-on starts. They can't guess a secret, but are limited because each one stores a session.
    sign_ons: KeyedRateLimiter<IpAddr>,
    /// Rejected ID tokens from CI jobs.
    jobs: KeyedRateLimiter<IpAddr>,
    mails: KeyedRateLimiter<String>,
    /// Second-factor attempts. They're counted separately, so that someone without the password can't exhaust them.
    codes: KeyedRateLimiter<LoginId>,
}

impl Attempts {
    pub fn new(clock: Arc<dyn Clock>, limits: LoginLimits) -> Self {
        let quota = |seconds, burst| {
            let periodic = Quota::with_period(Duration::from_secs(seconds));
            periodic.map_or_else(|| Quota::per_minute(burst), |quota| quota.allow_burst(burst))
        };
        Self {
            accounts: KeyedRateLimiter::new(quota(30, limits.account), clock.clone()),
            addresses: KeyedRateLimiter::new(quota(2, limits.address), clock.clone()),
            sign_ons: KeyedRateLimiter::new(
                Quota::per_minute(limits.address.saturating_mul(SIGN_ON_LIMIT_MULTIPLIER)),
                clock.clone(),
            ),
            jobs: KeyedRateLimiter::new(quota(2, limits.address), clock.clone()),
            mails: KeyedRateLimiter::new(quota(600, MAIL_BURST), clock.clone()),
            codes: KeyedRateLimiter::new(quota(30, limits.account), clock),
        }
    }

    /// Counts a login attempt from an IP address.
    pub(super) fn count_from_address(&self, address: IpAddr) -> Result<(), Error> {
        self.addresses.try_acquire(&host_prefix(address)).map_err(Error::TooMany)
    }

    pub(super) fn count_sign_on_start(&self, address: IpAddr) -> Result<(), Error> {
        self.sign_ons.try_acquire(&host_prefix(address)).map_err(Error::TooMany)
    }

    pub(crate) fn count_rejected_job_token(&self, address: IpAddr) -> Result<(), Error> {
        self.jobs.try_acquire(&host_prefix(address)).map_err(Error::TooMany)
    }

    /// Counts a login attempt for an account, whether or not the account exists.
    pub(super) fn count_for_account(&self, email: &str) -> Result<(), Error> {
        self.accounts.try_acquire(&email.to_owned()).map_err(Error::TooMany)
    }

    /// Takes back an attempt that had the right password.
    pub(super) fn refund_for_account(&self, email: &str) {
        self.accounts.refund(email.to_owned());
    }

    /// Counts an email requested for an address, whether or not the address has an account.
    pub(super) fn count_mail_to(&self, email: &str) -> Result<(), Error> {
        self.mails.try_acquire(&email.to_owned()).map_err(Error::TooMany)
    }

    /// Counts a second-factor attempt by someone who has the password or is logged in.
    pub(super) fn count_second_factor(&self, login: LoginId) -> Result<(), Error> {
        self.codes.try_acquire(&login).map_err(Error::TooMany)
    }

    pub(super) fn refund_second_factor(&self, login: LoginId) {
        self.codes.refund(login);
    }
}

/// Reduces an IP address to the part that identifies a host. For IPv6 that is the /64 prefix, because one host can use
/// the whole range.
pub(super) fn host_prefix(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => IpAddr::V6((v6.to_bits() >> 64 << 64).into()),
        v4 @ IpAddr::V4(_) => v4,
    }
}
