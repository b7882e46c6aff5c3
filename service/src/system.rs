//! The shared context of all operations: the database, the clock, id generation and the installation's settings.

use crate::accounts::attempts::{Attempts, LoginLimits};
use crate::accounts::password::Hashing;
use crate::accounts::providers::Provider;
use crate::actions::schema::SchemaChecker;
use crate::audit::checked_logs::CheckedLogs;
use crate::clock::Clock;
use crate::credentials::Issuer;
use crate::memory::{self, Budget};
use crate::payload_cache::PayloadCache;
use crate::policies::AnalysisRunner;
use crate::rate::KeyedRateLimiter;
use crate::requests::LongPollWatcher;
use crate::reruns::CodeHostApi;
use crate::slack::SlackTokenCheck;
use crate::store::Store;
use governance::Timestamp;
use governance::audit::SigningKey;
use governance::ids::TokenId;
use governor::Quota;
use messages::outgoing::AllowedNetwork;
use std::num::NonZeroU32;
use std::sync::Arc;
use tokio::sync::Semaphore;
use uuid::Uuid;

/// The state that the whole process shares. Cheap to clone.
#[derive(Clone, Debug)]
pub struct System {
    pub store: Store,
    pub payload_cache: PayloadCache,
    clock: Arc<dyn Clock>,
    base_url: Arc<str>,
    hashing: Hashing,
    login_attempts: Arc<Attempts>,
    token_rate_limiter: Option<Arc<KeyedRateLimiter<TokenId>>>,
    analyses: Arc<AnalysisRunner>,
    schemas: SchemaChecker,
    watcher: LongPollWatcher,
    /// Lets only one open web page at a time load its live updates. Otherwise one change would make hundreds of pages
    /// query the database at once, and slow down other calls.
    live_reads: Arc<Semaphore>,
    /// Limits the audit reports that are built at once, because each can take a core and much memory.
    pub(crate) reports: Arc<Semaphore>,
    pub(crate) checked_logs: CheckedLogs,
    memory: Budget,
    audit_key: AuditKey,
    issuer: Option<Arc<Issuer>>,
    egress: Arc<[AllowedNetwork]>,
    mail_from: Option<Arc<str>>,
    providers: Arc<[Provider]>,
    has_passwords: bool,
    slack: Option<Arc<dyn SlackTokenCheck>>,
    code_hosts: Option<Arc<dyn CodeHostApi>>,
}

/// The source of the key that signs the audit log.
#[derive(Clone, Debug, Default)]
pub(crate) enum AuditKey {
    #[default]
    InDatabase,
    /// The key was provided from outside the database.
    External(Arc<SigningKey>),
    /// An external key is configured, but couldn't be loaded. Holds the reason, as a sentence without a full stop.
    Unavailable(Arc<str>),
}

impl System {
    /// Creates a system with default settings. `base_url` is the public URL, with or without a trailing slash.
    pub fn new(store: Store, clock: Arc<dyn Clock>, base_url: &str) -> Self {
        Self {
            store,
            payload_cache: PayloadCache::default(),
            base_url: base_url.trim_end_matches('/').into(),
            hashing: Hashing::default(),
            login_attempts: Arc::new(Attempts::new(clock.clone(), LoginLimits::default())),
            token_rate_limiter: None,
            analyses: Arc::default(),
            schemas: SchemaChecker::default(),
            watcher: LongPollWatcher::default(),
            live_reads: Arc::new(Semaphore::new(1)),
            reports: Arc::new(Semaphore::new(2)),
            checked_logs: CheckedLogs::default(),
            memory: Budget::new(memory::DEFAULT_MEBIBYTES),
            audit_key: AuditKey::InDatabase,
            issuer: None,
            egress: Arc::new([]),
            mail_from: None,
            providers: Arc::new([]),
            has_passwords: true,
            slack: None,
            code_hosts: None,
            clock,
        }
    }

    /// Sets the password hashing parameters. Tests use cheap ones.
    #[must_use]
    pub fn with_hashing(self, hashing: Hashing) -> Self {
        Self { hashing, ..self }
    }

    /// Sets the limits on login attempts. The demo raises them, because automated tests log in often.
    #[must_use]
    pub fn with_login_limits(self, limits: LoginLimits) -> Self {
        let attempts = Arc::new(Attempts::new(self.clock.clone(), limits));
        Self { login_attempts: attempts, ..self }
    }

    /// Limits each API token to `per_minute` requests, which can all come in one burst. The default is no limit.
    #[must_use]
    pub fn with_token_rate(self, per_minute: NonZeroU32) -> Self {
        let limiter = KeyedRateLimiter::new(Quota::per_minute(per_minute), self.clock.clone());
        Self { token_rate_limiter: Some(Arc::new(limiter)), ..self }
    }

    /// Sets the memory that the process has, from which large inputs get their budget.
    #[must_use]
    pub fn with_memory(self, mebibytes: u32) -> Self {
        Self { memory: Budget::new(mebibytes), ..self }
    }

    pub const fn memory(&self) -> &Budget {
        &self.memory
    }

    /// Sets an external key for signing the audit log's checkpoints.
    #[must_use]
    pub fn with_audit_key(self, key: SigningKey) -> Self {
        Self { audit_key: AuditKey::External(Arc::new(key)), ..self }
    }

    /// Records that the external audit key couldn't be loaded. Auditors see `reason`, a sentence without a full stop.
    /// Only the features that need the key stop working.
    #[must_use]
    pub fn without_audit_key(self, reason: &str) -> Self {
        Self { audit_key: AuditKey::Unavailable(reason.into()), ..self }
    }

    pub(crate) fn audit_key(&self) -> &AuditKey {
        &self.audit_key
    }

    /// Lets claims return tokens.
    #[must_use]
    pub fn with_issuer(self, issuer: Issuer) -> Self {
        Self { issuer: Some(Arc::new(issuer)), ..self }
    }

    pub const fn issuer(&self) -> Option<&Arc<Issuer>> {
        self.issuer.as_ref()
    }

    /// Sets the networks that webhooks can call in addition to the public internet.
    #[must_use]
    pub fn with_egress(self, allowed: Vec<AllowedNetwork>) -> Self {
        Self { egress: allowed.into(), ..self }
    }

    /// Returns the networks that [`Self::with_egress`] set.
    pub fn egress(&self) -> &[AllowedNetwork] {
        &self.egress
    }

    /// Enables email, with this sender address. By default, no email is queued.
    #[must_use]
    pub fn with_mail(self, from: &str) -> Self {
        Self { store: self.store.with_mail_enabled(), mail_from: Some(from.into()), ..self }
    }

    /// Returns the sender address, or `None` if email is disabled.
    pub fn mail_from(&self) -> Option<&str> {
        self.mail_from.as_deref()
    }

    /// Sets the client for GitHub and GitLab. Without one, no job is re-run.
    #[must_use]
    pub fn with_code_hosts(self, api: Arc<dyn CodeHostApi>) -> Self {
        Self { code_hosts: Some(api), ..self }
    }

    pub(crate) fn code_hosts(&self) -> Result<&dyn CodeHostApi, crate::Error> {
        self.code_hosts.as_deref().ok_or_else(|| crate::Error::internal("no client for code hosts is set"))
    }

    /// Sets the client that checks the tokens of a Slack app. Without one, no app can be connected.
    #[must_use]
    pub fn with_slack(self, check: Arc<dyn SlackTokenCheck>) -> Self {
        Self { slack: Some(check), ..self }
    }

    pub(crate) fn slack(&self) -> Option<&dyn SlackTokenCheck> {
        self.slack.as_deref()
    }

    /// Sets the identity providers that people can log in with.
    #[must_use]
    pub fn with_providers(self, providers: Vec<Provider>) -> Self {
        Self { providers: providers.into(), ..self }
    }

    /// Disables logging in with a password.
    #[must_use]
    pub fn without_passwords(self) -> Self {
        Self { has_passwords: false, ..self }
    }

    /// Returns the identity providers, in the order in which they are offered.
    pub fn providers(&self) -> &[Provider] {
        &self.providers
    }

    pub(crate) fn provider(&self, issuer: &str) -> Option<&Provider> {
        self.providers.iter().find(|provider| provider.issuer == issuer)
    }

    /// Returns whether people can log in with passwords.
    pub fn has_passwords(&self) -> bool {
        self.has_passwords
    }

    /// Returns a copy for rendering one web page, in which all reads share one transaction.
    #[must_use]
    pub fn for_one_page(&self) -> Self {
        Self { store: self.store.for_one_page(), ..self.clone() }
    }

    pub(crate) fn hashing(&self) -> &Hashing {
        &self.hashing
    }

    pub(crate) fn login_attempts(&self) -> &Attempts {
        &self.login_attempts
    }

    /// Counts a call against an API token's rate limit. Fails with [`crate::Error::RateLimited`] if the limit is
    /// exceeded.
    pub(crate) fn check_token_rate(&self, id: TokenId) -> Result<(), crate::Error> {
        self.token_rate_limiter
            .as_ref()
            .map_or(Ok(()), |limiter| limiter.try_acquire(&id).map_err(crate::Error::RateLimited))
    }

    /// For tests: returns the number of analyses that this process has run, because no cache had their result.
    pub fn analysis_count(&self) -> u64 {
        self.analyses.run_count()
    }

    /// Returns the queue of policy analyses.
    pub(crate) fn analyses(&self) -> &Arc<AnalysisRunner> {
        &self.analyses
    }

    pub(crate) fn schemas(&self) -> &SchemaChecker {
        &self.schemas
    }

    pub(crate) fn watcher(&self) -> &LongPollWatcher {
        &self.watcher
    }

    /// For tests: waits until the long polls have been checked, and returns how many wait with a deadline.
    #[doc(hidden)]
    pub async fn next_long_poll_round(&self) -> usize {
        self.watcher.next_round().await
    }

    pub(crate) fn live_reads(&self) -> &Semaphore {
        &self.live_reads
    }

    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }

    /// Generates an id that sorts by creation time.
    pub fn new_id<T: From<Uuid>>(&self) -> T {
        Uuid::now_v7().into()
    }

    /// Returns the public URL, without a trailing slash.
    pub fn base_url(&self) -> &str {
        &self.base_url
    }
}
