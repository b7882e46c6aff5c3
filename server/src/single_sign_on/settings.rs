//! Loads and validates the provider settings. Flags configure one provider, and a JSON file can list any number.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use openidconnect::{ClientId, ClientSecret, IssuerUrl, Scope};
use secrecy::ExposeSecret;
use serde::Deserialize;

use crate::config::SingleSignOn;

/// The settings of one provider, in the format of an entry in the providers file.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ProviderSettings {
    /// The display name, such as "Okta".
    pub name: String,
    /// The issuer URL, exactly as the provider reports it.
    pub issuer: IssuerUrl,
    pub client_id: ClientId,
    pub client_secret: ClientSecret,
    /// The email domains that can log in with this provider. If empty, any domain can.
    #[serde(default)]
    pub email_domains: Vec<String>,
    /// The email domains whose addresses count as verified, regardless of the provider's claims.
    #[serde(default)]
    pub verified_domains: Vec<String>,
    /// The claim that lists a user's groups, or a dotted path to that claim.
    #[serde(default)]
    pub group_claim: Option<String>,
    /// Scopes to request in addition to `openid`, `profile` and `email`.
    #[serde(default)]
    pub scopes: Vec<Scope>,
}

/// An error in the single sign-on settings.
#[derive(Debug, thiserror::Error)]
pub enum BadSignOn {
    /// An issuer is set, but the named setting is missing.
    #[error("{}", t!(settings.issuer_needs, setting = .0))]
    Incomplete(&'static str),
    /// The named setting is set, but the issuer is missing.
    #[error("{}", t!(settings.needs_issuer, setting = .0))]
    NoIssuer(&'static str),
    /// The issuer isn't a valid URL.
    #[error("{}", t!(settings.issuer_not_a_url, error = .0))]
    Issuer(String),
    /// The providers file or the client secret file can't be read or parsed.
    #[error("{}", t!(settings.provider_file_unusable, file = .file.display(), why = .why))]
    File {
        file: PathBuf,
        /// The read or parse error.
        why: String,
    },
    /// Two providers have the same name or issuer.
    #[error("{}", t!(settings.provider_twice, name = .0))]
    Twice(String),
    /// A provider's name has no characters that can be used in its login URL.
    #[error("{}", t!(settings.provider_without_name))]
    NoName,
    /// Passwords are disabled and no provider is configured, so no one could log in.
    #[error("{}", t!(settings.passwords_needed))]
    NoWayIn,
}

/// Loads, normalizes and validates the providers from the flags and the providers file.
pub(super) fn providers(settings: &SingleSignOn) -> Result<Vec<ProviderSettings>, BadSignOn> {
    let mut providers: Vec<_> = by_flags(settings)?.into_iter().collect();
    if let Some(file) = &settings.oidc_providers_file {
        let read: Vec<ProviderSettings> = serde_json::from_str(&read(file)?)
            .map_err(|error| BadSignOn::File { file: file.clone(), why: error.to_string() })?;
        providers.extend(read);
    }
    let mut seen = BTreeSet::new();
    for provider in &mut providers {
        provider.name = provider.name.trim().to_owned();
        for domains in [&mut provider.email_domains, &mut provider.verified_domains] {
            *domains = domains.iter().filter_map(|domain| domain_of(domain)).collect();
        }
        provider.group_claim = provider.group_claim.take().filter(|claim| !claim.trim().is_empty());
        let key = provider.described().key();
        if key.is_empty() {
            return Err(BadSignOn::NoName);
        }
        if !seen.insert(key) || !seen.insert(provider.issuer.as_str().to_owned()) {
            return Err(BadSignOn::Twice(provider.name.clone()));
        }
    }
    Ok(providers)
}

fn by_flags(settings: &SingleSignOn) -> Result<Option<ProviderSettings>, BadSignOn> {
    let secret = match &settings.oidc_client_secret_file {
        Some(file) => Some(read(file)?.trim_end_matches(['\r', '\n']).to_owned()),
        None => settings.oidc_client_secret.as_ref().map(|secret| secret.expose_secret().to_owned()),
    };
    let (issuer, id, secret) = (given(&settings.oidc_issuer), given(&settings.oidc_client_id), given(&secret));
    let Some(issuer) = issuer else {
        let alone = [(id, "COUNTERSIGN_OIDC_CLIENT_ID"), (secret, "COUNTERSIGN_OIDC_CLIENT_SECRET")];
        return match alone.into_iter().find(|(value, _)| value.is_some()) {
            Some((_, name)) => Err(BadSignOn::NoIssuer(name)),
            None => Ok(None),
        };
    };
    let issuer = IssuerUrl::new(issuer).map_err(|error| BadSignOn::Issuer(error.to_string()))?;
    let host = issuer.url().host_str().unwrap_or_default().to_owned();
    Ok(Some(ProviderSettings {
        name: given(&settings.oidc_name).unwrap_or(host),
        issuer,
        client_id: ClientId::new(id.ok_or(BadSignOn::Incomplete("COUNTERSIGN_OIDC_CLIENT_ID"))?),
        client_secret: ClientSecret::new(secret.ok_or(BadSignOn::Incomplete("COUNTERSIGN_OIDC_CLIENT_SECRET"))?),
        email_domains: settings.oidc_email_domains.clone(),
        verified_domains: settings.oidc_verified_domains.clone(),
        group_claim: settings.oidc_group_claim.clone(),
        scopes: settings.oidc_scopes.iter().filter(|scope| !scope.is_empty()).cloned().map(Scope::new).collect(),
    }))
}

/// Returns the trimmed setting unless it's blank. Scripts and Compose files often pass unset values as blanks.
fn given(text: &Option<String>) -> Option<String> {
    text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned)
}

fn domain_of(text: &str) -> Option<String> {
    let domain = text.trim().trim_start_matches('@').to_lowercase();
    (!domain.is_empty()).then_some(domain)
}

fn read(file: &Path) -> Result<String, BadSignOn> {
    std::fs::read_to_string(file).map_err(|error| BadSignOn::File { file: file.to_owned(), why: error.to_string() })
}

impl ProviderSettings {
    /// Returns the provider description that service operations need.
    pub(super) fn described(&self) -> service::accounts::providers::Provider {
        service::accounts::providers::Provider {
            name: self.name.clone(),
            issuer: self.issuer.as_str().to_owned(),
            domains: self.email_domains.clone(),
            sends_groups: self.group_claim.is_some(),
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::config::Cli;

    const ONE: [&str; 6] =
        ["--oidc-issuer", "https://acme.okta.com", "--oidc-client-id", "id", "--oidc-client-secret", "secret"];

    fn of(flags: &[&str]) -> Result<Vec<ProviderSettings>, String> {
        let flags = ["server"].iter().chain(flags);
        providers(&Cli::parse_from(flags).config.single_sign_on).map_err(|error| error.to_string())
    }

    #[test]
    fn a_provider_needs_three_settings_and_is_named_by_its_host() {
        assert!(of(&[]).unwrap().is_empty());
        let one = of(&ONE).unwrap();
        assert_eq!((one[0].name.as_str(), one[0].described().key().as_str()), ("acme.okta.com", "acme-okta-com"));
        assert!(!one[0].described().sends_groups);
        assert_eq!(of(&ONE[..4]).unwrap_err(), "COUNTERSIGN_OIDC_ISSUER needs COUNTERSIGN_OIDC_CLIENT_SECRET");
        assert!(of(&ONE[2..]).unwrap_err().starts_with("COUNTERSIGN_OIDC_CLIENT_ID needs COUNTERSIGN_OIDC_ISSUER"));
        assert!(of(&["--oidc-issuer", "", "--oidc-client-id", "", "--oidc-client-secret", ""]).unwrap().is_empty());
        let other = of(&[&["--oidc-issuer", "acme.okta.com"][..], &ONE[2..]].concat()).unwrap_err();
        assert!(other.contains("must be a URL such as https://acme.okta.com"), "{other}");
    }

    #[test]
    fn domains_are_compared_as_people_write_them() {
        let flags = ["--oidc-email-domains", "@Acme.com, acme.example,", "--oidc-group-claim", ""];
        let one = of(&[&ONE[..], &flags[..]].concat()).unwrap().remove(0);
        assert_eq!(one.email_domains, ["acme.com", "acme.example"]);
        assert_eq!(one.group_claim, None);
    }

    #[test]
    fn a_file_names_several_and_none_twice() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("providers.json");
        let entry = |name: &str, issuer: &str| {
            format!(r#"{{ "name": "{name}", "issuer": "{issuer}", "clientId": "id", "clientSecret": "secret" }}"#)
        };
        let with = |entries: &[String]| {
            std::fs::write(&file, format!("[{}]", entries.join(","))).unwrap();
            of(&[&ONE[..], &["--oidc-name", "Okta", "--oidc-providers-file", file.to_str().unwrap()]].concat())
        };
        let google = entry("Google", "https://accounts.google.com");
        let names: Vec<_> =
            with(std::slice::from_ref(&google)).unwrap().into_iter().map(|provider| provider.name).collect();
        assert_eq!(names, ["Okta", "Google"]);
        for again in [entry("okta", "https://other.example"), entry("Other", "https://acme.okta.com")] {
            assert!(with(&[google.clone(), again]).unwrap_err().starts_with("two providers"));
        }
        assert!(with(&["{}".to_owned()]).unwrap_err().contains("missing field `name`"));
    }
}
