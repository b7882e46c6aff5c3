//! Single sign-on with OpenID Connect: calls providers and validates their responses. `service::accounts::providers`
//! maps an identity to a member and their permissions. The routes are in `web::single_sign_on`.

mod claims;
mod endpoints;
mod failure;
mod provider;
mod settings;

pub use failure::Failure;
pub use provider::{Answer, Identified, Prompt, Provider, Question};
pub use settings::{BadSignOn, ProviderSettings};

use std::sync::Arc;

use service::System;
use service::accounts::providers;

use crate::config::Config;
use crate::outgoing::Proxies;
use crate::outgoing::connections::{Connections, Unresolved};

/// The configured OpenID Connect providers. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct SignOn {
    providers: Arc<[Provider]>,
}

impl SignOn {
    pub fn of(config: &Config) -> Result<Self, BadSignOn> {
        let settings = &config.single_sign_on;
        let providers = settings::providers(settings)?;
        if settings.disable_passwords && providers.is_empty() {
            return Err(BadSignOn::NoWayIn);
        }
        let connections = Connections::new(&settings.oidc_networks, Proxies::from_env(), Unresolved::Allow);
        let providers = providers.into_iter().map(|provider| Provider::new(provider, connections.clone()));
        Ok(Self { providers: providers.collect() })
    }

    /// Returns `system` with the provider descriptions that service operations need.
    #[must_use]
    pub fn known_to(&self, system: System) -> System {
        system.with_providers(self.providers.iter().map(Provider::described).collect())
    }

    /// Finds a provider by the key in its login URL, such as "okta".
    pub fn named(&self, key: &str) -> Option<&Provider> {
        self.find(|provider| provider.key() == key)
    }

    pub fn with_issuer(&self, issuer: &str) -> Option<&Provider> {
        self.find(|provider| provider.issuer == issuer)
    }

    fn find(&self, wanted: impl Fn(&providers::Provider) -> bool) -> Option<&Provider> {
        self.providers.iter().find(|provider| wanted(&provider.described()))
    }
}
