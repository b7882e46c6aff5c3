//! What every request handler can reach.

use std::sync::Arc;

use app::session::DemoLogins;
use axum::extract::FromRef;
use leptos::config::LeptosOptions;
use service::System;
use tokio_util::sync::CancellationToken;

use crate::config::Config;
use crate::id_tokens::IdTokens;
use crate::issuers::Issuers;
use crate::metrics::Metrics;
use crate::outgoing::Proxies;
use crate::outgoing::connections::{Connections, Unresolved};
use crate::single_sign_on::SignOn;
use crate::site;

/// The process's shared things; cheap to clone.
#[derive(Clone, Debug, FromRef)]
pub struct AppState {
    /// The settings.
    pub config: Arc<Config>,
    /// What service verbs need first.
    pub system: System,
    /// Where the built site lies.
    pub options: LeptosOptions,
    /// Cancelled when the process is about to end: whoever holds a request open lets go.
    pub closing: CancellationToken,
    /// What is counted.
    pub metrics: Metrics,
    /// The providers with whose accounts people log in.
    pub sign_on: SignOn,
    /// Whether ID tokens of jobs are genuine.
    pub id_tokens: IdTokens,
    /// The logins that the login page offers; empty but in the demo.
    #[from_ref(skip)]
    pub demo: Arc<DemoLogins>,
}

impl AppState {
    /// The state of a process with these settings.
    pub fn new(config: Config, system: System) -> Self {
        // Admins of organizations enter the issuers of jobs. As there, plain HTTP needs an allowed network.
        let unresolved = if system.egress().is_empty() { Unresolved::AllowHttps } else { Unresolved::Allow };
        let code_hosts = Connections::new(system.egress(), Proxies::from_env(), unresolved);
        Self {
            options: site::options(&config),
            config: Arc::new(config),
            metrics: Metrics::new(system.clone()),
            id_tokens: IdTokens::new(Issuers::new(code_hosts)),
            system,
            closing: CancellationToken::new(),
            sign_on: SignOn::default(),
            demo: Arc::default(),
        }
    }

    /// The same with providers, which the system knows already.
    #[must_use]
    pub fn with_sign_on(self, sign_on: SignOn) -> Self {
        Self { sign_on, ..self }
    }

    /// The same with logins to offer.
    #[must_use]
    pub fn with_demo(self, logins: DemoLogins) -> Self {
        Self { demo: Arc::new(logins), ..self }
    }
}
