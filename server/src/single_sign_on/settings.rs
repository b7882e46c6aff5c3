//! Loads and validates the provider settings. Flags configure one provider, and a JSON file can list any number.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use openidconnect::{ClientId, ClientSecret, IssuerUrl, Scope};
use secrecy::ExposeSecret;
use serde::Deserialize;

use crate::config::SingleSignOnConfig;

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

#[derive(Debug, thiserror::Error)]
pub enum SignOnConfigError {
    /// An issuer is set, but the named setting is missing.
    #[error("{}", t!(settings.issuer_needs, setting = .0))]
    MissingSetting(&'static str),
    /// The named setting is set, but the issuer is missing.
    #[error("{}", t!(settings.needs_issuer, setting = .0))]
    NoIssuer(&'static str),
    #[error("{}", t!(settings.issuer_not_a_url, error = .0))]
    InvalidIssuerUrl(String),
    /// The providers file or the client secret file can't be read or parsed.
    #[error("{}", t!(settings.provider_file_unusable, file = .file.display(), why = .why))]
    UnusableFile { file: PathBuf, why: String },
    /// Two providers have the same name or issuer.
    #[error("{}", t!(settings.provider_twice, name = .0))]
    DuplicateProvider(String),
    /// One of several providers could log in as the people of the others.
    #[error("{}", t!(settings.provider_without_domains, name = .0))]
    NoEmailDomains(String),
    /// A provider's name has no characters that can be used in its login URL.
    #[error("{}", t!(settings.provider_without_name))]
    InvalidName,
    /// Passwords are disabled and no provider is configured, so no one could log in.
    #[error("{}", t!(settings.passwords_needed))]
    NoLoginMethod,
}

/// Loads, normalizes and validates the providers from the flags and the providers file.
pub(super) fn load_providers(settings: &SingleSignOnConfig) -> Result<Vec<ProviderSettings>, SignOnConfigError> {
    let mut providers: Vec<_> = provider_from_flags(settings)?.into_iter().collect();
    if let Some(file) = &settings.oidc_providers_file {
        let read: Vec<ProviderSettings> = serde_json::from_str(&read_file(file)?)
            .map_err(|error| SignOnConfigError::UnusableFile { file: file.clone(), why: error.to_string() })?;
        providers.extend(read);
    }
    let mut seen = BTreeSet::new();
    for provider in &mut providers {
        provider.name = provider.name.trim().to_owned();
        for domains in [&mut provider.email_domains, &mut provider.verified_domains] {
            *domains = domains.iter().filter_map(|domain| normalize_domain(domain)).collect();
        }
        provider.group_claim = provider.group_claim.take().filter(|claim| !claim.trim().is_empty());
        let key = provider.describe().key();
        if key.is_empty() {
            return Err(SignOnConfigError::InvalidName);
        }
        if !seen.insert(key) || !seen.insert(provider.issuer.as_str().to_owned()) {
            return Err(SignOnConfigError::DuplicateProvider(provider.name.clone()));
        }
    }

    match providers.iter().find(|provider| providers.len() > 1 && provider.email_domains.is_empty()) {
        Some(provider) => Err(SignOnConfigError::NoEmailDomains(provider.name.clone())),
        None => Ok(providers),
    }
}

fn provider_from_flags(settings: &SingleSignOnConfig) -> Result<Option<ProviderSettings>, SignOnConfigError> {
    let secret = match &settings.oidc_client_secret_file {
        Some(file) => Some(read_file(file)?.trim_end_matches(['\r', '\n']).to_owned()),
        None => settings.oidc_client_secret.as_ref().map(|secret| secret.expose_secret().to_owned()),
    };
    let (issuer, id, secret) =
        (non_blank(&settings.oidc_issuer), non_blank(&settings.oidc_client_id), non_blank(&secret));
    let Some(issuer) = issuer else {
        let client_settings = [(id, "COUNTERSIGN_OIDC_CLIENT_ID"), (secret, "COUNTERSIGN_OIDC_CLIENT_SECRET")];
        return match client_settings.into_iter().find(|(value, _)| value.is_some()) {
            Some((_, name)) => Err(SignOnConfigError::NoIssuer(name)),
            None => Ok(None),
        };
    };
    let issuer = IssuerUrl::new(issuer).map_err(|error| SignOnConfigError::InvalidIssuerUrl(error.to_string()))?;
    let host = issuer.url().host_str().unwrap_or_default().to_owned();
    Ok(Some(ProviderSettings {
        name: non_blank(&settings.oidc_name).unwrap_or(host),
        issuer,
        client_id: ClientId::new(id.ok_or(SignOnConfigError::MissingSetting("COUNTERSIGN_OIDC_CLIENT_ID"))?),
        client_secret: ClientSecret::new(
            secret.ok_or(SignOnConfigError::MissingSetting("COUNTERSIGN_OIDC_CLIENT_SECRET"))?,
        ),
        email_domains: settings.oidc_email_domains.clone(),
        verified_domains: settings.oidc_verified_domains.clone(),
        group_claim: settings.oidc_group_claim.clone(),
        scopes: settings.oidc_scopes.iter().filter(|scope| !scope.is_empty()).cloned().map(Scope::new).collect(),
    }))
}

/// Returns the trimmed setting unless it's blank. Scripts and Compose files often pass unset values as blanks.
fn non_blank(text: &Option<String>) -> Option<String> {
    text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned)
}

fn normalize_domain(text: &str) -> Option<String> {
    let domain = text.trim().trim_start_matches('@').to_lowercase();
    (!domain.is_empty()).then_some(domain)
}

fn read_file(file: &Path) -> Result<String, SignOnConfigError> {
    std::fs::read_to_string(file)
        .map_err(|error| SignOnConfigError::UnusableFile { file: file.to_owned(), why: error.to_string() })
}

impl ProviderSettings {
    /// Returns the provider description that service operations need.
    pub(super) fn describe(&self) -> service::accounts::providers::Provider {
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

    const PROVIDER_FLAGS: [&str; 6] =
        ["--oidc-issuer", "https://acme.okta.com", "--oidc-client-id", "id", "--oidc-client-secret", "secret"];

    fn load_with_flags(flags: &[&str]) -> Result<Vec<ProviderSettings>, String> {
        let flags = ["server"].iter().chain(flags);
        load_providers(&Cli::parse_from(flags).config.single_sign_on).map_err(|error| error.to_string())
    }

    #[test]
    fn provider_needs_issuer_id_and_secret_and_is_named_after_its_host() {
        assert!(load_with_flags(&[]).unwrap().is_empty());
        let one = load_with_flags(&PROVIDER_FLAGS).unwrap();
        assert_eq!((one[0].name.as_str(), one[0].describe().key().as_str()), ("acme.okta.com", "acme-okta-com"));
        assert!(!one[0].describe().sends_groups);
        assert_eq!(
            load_with_flags(&PROVIDER_FLAGS[..4]).unwrap_err(),
            "COUNTERSIGN_OIDC_ISSUER needs COUNTERSIGN_OIDC_CLIENT_SECRET"
        );
        assert!(
            load_with_flags(&PROVIDER_FLAGS[2..])
                .unwrap_err()
                .starts_with("COUNTERSIGN_OIDC_CLIENT_ID needs COUNTERSIGN_OIDC_ISSUER")
        );
        assert!(
            load_with_flags(&["--oidc-issuer", "", "--oidc-client-id", "", "--oidc-client-secret", ""])
                .unwrap()
                .is_empty()
        );
        let other =
            load_with_flags(&[&["--oidc-issuer", "acme.okta.com"][..], &PROVIDER_FLAGS[2..]].concat()).unwrap_err();
        assert!(other.contains("must be a URL such as https://acme.okta.com"), "{other}");
    }

    #[test]
    fn email_domains_are_normalized_and_blank_settings_ignored() {
        let flags = ["--oidc-email-domains", "@Acme.com, acme.example,", "--oidc-group-claim", ""];
        let one = load_with_flags(&[&PROVIDER_FLAGS[..], &flags[..]].concat()).unwrap().remove(0);
        assert_eq!(one.email_domains, ["acme.com", "acme.example"]);
        assert_eq!(one.group_claim, None);
    }

    #[test]
    fn providers_file_adds_providers_and_rejects_duplicates() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("providers.json");
        let entry = |name: &str, issuer: &str| {
            format!(
                r#"{{ "name": "{name}", "issuer": "{issuer}", "clientId": "id", "clientSecret": "secret", "emailDomains": ["b.example"] }}"#
            )
        };
        let with = |entries: &[String]| {
            std::fs::write(&file, format!("[{}]", entries.join(","))).unwrap();
            load_with_flags(
                &[
                    &PROVIDER_FLAGS[..],
                    &[
                        "--oidc-name",
                        "Okta",
                        "--oidc-email-domains",
                        "acme.com",
                        "--oidc-providers-file",
                        file.to_str().unwrap(),
                    ],
                ]
                .concat(),
            )
        };
        let google = entry("Google", "https://accounts.google.com");
        let names: Vec<_> =
            with(std::slice::from_ref(&google)).unwrap().into_iter().map(|provider| provider.name).collect();
        assert_eq!(names, ["Okta", "Google"]);
        for again in [entry("okta", "https://other.example"), entry("Other", "https://acme.okta.com")] {
            assert!(with(&[google.clone(), again]).unwrap_err().starts_with("two providers"));
        }
        let unlimited = google.replace(r#"["b.example"]"#, "[]");
        assert!(with(&[unlimited]).unwrap_err().starts_with("Google could log in as the people"));
        assert!(with(&["{}".to_owned()]).unwrap_err().contains("missing field `name`"));
    }
}
