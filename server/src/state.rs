//! The state that all request handlers share.

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use app::session::DemoLogins;
use axum::extract::FromRef;
use leptos::config::LeptosOptions;
use service::System;
use service::store::OpaqueArc;
use tokio_util::sync::CancellationToken;

use crate::code_hosts::CodeHostClient;
use crate::config::Config;
use crate::id_tokens::JobTokenVerifier;
use crate::issuers::IssuerCache;
use crate::metrics::Metrics;
use crate::outgoing::Proxies;
use crate::outgoing::connections::{EgressClient, UnresolvedHostPolicy};
use crate::single_sign_on::SignOnProviders;
use crate::site;
use crate::slack::{SlackApp, SlackClient};

/// The server's shared state. It's one pointer, because each layer clones it for every call.
#[derive(Clone, Debug)]
pub struct AppState(Arc<StateParts>);

#[derive(Clone, Debug)]
pub struct StateParts {
    pub config: Arc<Config>,
    /// The context that every service operation takes as its first argument.
    pub system: System,
    /// The location and names of the built site assets.
    pub options: LeptosOptions,
    /// Cancelled when the server starts to shut down, so that handlers end their long-running responses.
    pub shutdown: CancellationToken,
    pub metrics: Metrics,
    pub sign_on: OpaqueArc<SignOnProviders>,
    /// Verifies the ID tokens of pipeline jobs.
    pub id_tokens: JobTokenVerifier,
    pub slack: SlackApp,
    /// The demo accounts that the login page offers. Empty outside demo mode.
    pub demo: Arc<DemoLogins>,
    pub(crate) downloads: app::recipes::DownloadFolder,
}

impl AppState {
    pub fn new(config: Config, system: System) -> Self {
        // Organization admins enter the URLs of ID token issuers, so guard against SSRF as for webhooks. Plain HTTP to
        // a host that only the proxy can resolve requires that the operator has allowed a private network.
        let unresolved =
            if system.egress().is_empty() { UnresolvedHostPolicy::AllowHttps } else { UnresolvedHostPolicy::Allow };
        let code_hosts = EgressClient::new(system.egress(), Proxies::from_env(), unresolved);
        let slack = SlackClient::new(&config, system.egress());
        // An invalid webhook proxy stops the start.
        let reruns = CodeHostClient::new(system.egress(), config.webhook_proxies().unwrap_or_default());
        let system = system.with_slack(Arc::new(slack.clone())).with_code_hosts(Arc::new(reruns));
        Self(Arc::new(StateParts {
            downloads: crate::web::downloads::folder(&config),
            slack: SlackApp::new(slack),
            options: site::leptos_options(&config),
            config: Arc::new(config),
            metrics: Metrics::new(system.clone()),
            id_tokens: JobTokenVerifier::new(IssuerCache::new(code_hosts)),
            system,
            shutdown: CancellationToken::new(),
            sign_on: OpaqueArc::default(),
            demo: Arc::default(),
        }))
    }

    /// Sets the single sign-on providers. They must already be registered with `system`.
    #[must_use]
    pub fn with_sign_on(mut self, sign_on: SignOnProviders) -> Self {
        self.sign_on = OpaqueArc::new(sign_on);
        self
    }

    #[must_use]
    pub fn with_demo_logins(mut self, logins: DemoLogins) -> Self {
        self.demo = Arc::new(logins);
        self
    }
}

impl Deref for AppState {
    type Target = StateParts;

    fn deref(&self) -> &StateParts {
        &self.0
    }
}

/// For the start. A change doesn't reach earlier clones.
impl DerefMut for AppState {
    fn deref_mut(&mut self) -> &mut StateParts {
        Arc::make_mut(&mut self.0)
    }
}

/// Lets handlers extract single parts.
macro_rules! extract_parts {
    ($($field:ident: $part:ty),+) => {$(
        impl FromRef<AppState> for $part {
            fn from_ref(state: &AppState) -> Self {
                state.$field.clone()
            }
        }
    )+};
}

extract_parts!(
    config: Arc<Config>,
    system: System,
    options: LeptosOptions,
    shutdown: CancellationToken,
    id_tokens: JobTokenVerifier,
    slack: SlackApp
);
