//! Single sign-on with OpenID Connect: calls providers and validates their responses. `service::accounts::providers`
//! maps an identity to a member and their permissions. The routes are in `web::single_sign_on`.

mod claims;
mod endpoints;
mod failure;
mod provider;
mod settings;

pub use failure::SignOnError;
pub use provider::{AuthorizationRequest, AuthorizationResponse, LoginPrompt, OidcProvider, VerifiedIdentity};
pub use settings::{ProviderSettings, SignOnConfigError};

use std::sync::Arc;

use service::System;
use service::accounts::providers;

use crate::config::Config;
use crate::outgoing::Proxies;
use crate::outgoing::connections::{EgressClient, UnresolvedHostPolicy};

/// The configured OpenID Connect providers. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct SignOnProviders {
    providers: Arc<[OidcProvider]>,
}

impl SignOnProviders {
    pub fn from_config(config: &Config) -> Result<Self, SignOnConfigError> {
        let settings = &config.single_sign_on;
        let providers = settings::load_providers(settings)?;
        if settings.disable_passwords && providers.is_empty() {
            return Err(SignOnConfigError::NoLoginMethod);
        }
        let connections = EgressClient::new(&settings.oidc_networks, Proxies::from_env(), UnresolvedHostPolicy::Allow);
        let providers = providers.into_iter().map(|provider| OidcProvider::new(provider, connections.clone()));
        Ok(Self { providers: providers.collect() })
    }

    /// Returns `system` with the provider descriptions that service operations need.
    #[must_use]
    pub fn register_with(&self, system: System) -> System {
        system.with_providers(self.providers.iter().map(OidcProvider::describe).collect())
    }

    /// Finds a provider by the key in its login URL, such as "okta".
    pub fn find_by_key(&self, key: &str) -> Option<&OidcProvider> {
        self.find(|provider| provider.key() == key)
    }

    pub fn find_by_issuer(&self, issuer: &str) -> Option<&OidcProvider> {
        self.find(|provider| provider.issuer == issuer)
    }

    fn find(&self, predicate: impl Fn(&providers::Provider) -> bool) -> Option<&OidcProvider> {
        self.providers.iter().find(|provider| predicate(&provider.describe()))
    }
}
