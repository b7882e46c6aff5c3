//! A user's OpenID Connect claims. They come from the ID token, and missing ones come from the user info endpoint.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::SignOnError;

/// Google's issuer URL. Google reports an email address as verified even after the address changes owners.
pub(super) const GOOGLE_ISSUER: &str = "https://accounts.google.com";

/// The fields that can hold a group's name, if the provider sends groups as objects.
const GROUP_NAME_FIELDS: [&str; 5] = ["name", "displayName", "display", "value", "id"];

/// A user's claims, by name.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct UserClaims {
    by_name: Map<String, Value>,
}

impl From<Map<String, Value>> for UserClaims {
    fn from(all: Map<String, Value>) -> Self {
        Self { by_name: all }
    }
}

impl UserClaims {
    pub(super) fn subject(&self) -> Option<String> {
        identifier_to_string(self.by_name.get("sub")?).filter(|subject| !subject.is_empty() && !subject.contains('\0'))
    }

    /// Returns whether the claims cover the email address and the groups, so that no user info call is needed.
    pub(super) fn is_complete(&self, group_claim: Option<&str>) -> bool {
        self.has_email_and_status()
            && group_claim
                .is_none_or(|claim| find_claim(&self.by_name, claim) != Ok(None) || self.are_groups_omitted(claim))
    }

    /// Returns whether the claims include both an email address and its verification status.
    fn has_email_and_status(&self) -> bool {
        self.has_claim("email") && (self.has_claim("email_verified") || self.has_claim("xms_edov"))
    }

    /// Fills in missing claims from `others`. The email and its verification status always come from one source.
    #[must_use]
    pub(super) fn merge(mut self, others: Self) -> Self {
        if others.has_claim("email") && !self.has_email_and_status() {
            for name in ["email", "email_verified", "xms_edov"] {
                self.by_name.remove(name);
            }
        }
        fill_missing(&mut self.by_name, others.by_name);
        self
    }

    /// Returns a string claim, or an empty string if the claim is missing.
    pub(super) fn text(&self, name: &str) -> String {
        self.by_name.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
    }

    /// Returns the email address and whether it's verified. Addresses in `verified_domains` always count as verified.
    pub(super) fn email(&self, issuer: &str, verified_domains: &[String]) -> (String, bool) {
        let is_vouched_for = |email: &str| {
            email.rsplit_once('@').is_some_and(|(_, domain)| verified_domains.contains(&domain.trim().to_lowercase()))
        };
        // Entra ID, recognized by `tid`, sends no email for users without a mailbox. Their username is an email address
        // that only admins can set.
        let (email, user_name) = (self.text("email"), self.text("preferred_username"));
        if email.is_empty() && self.has_claim("tid") && is_vouched_for(&user_name) {
            return (user_name, true);
        }
        let is_verified = self.has_verified_email(issuer) || is_vouched_for(&email);
        (email, is_verified)
    }

    /// Returns whether the provider has verified that the user owns the email address. Entra ID uses its own claim,
    /// `xms_edov`, which means that the domain's owner vouches for the address. Google is only trusted for Gmail
    /// addresses and for organizations that it hosts (`hd`).
    fn has_verified_email(&self, issuer: &str) -> bool {
        let vouches = issuer != GOOGLE_ISSUER
            || self.has_claim("hd")
            || self.text("email").to_lowercase().ends_with("@gmail.com");
        let is_true = |name: &str| match self.by_name.get(name) {
            Some(Value::Bool(is)) => *is,
            Some(Value::Number(number)) => number.as_u64() == Some(1),
            Some(Value::String(text)) => text.eq_ignore_ascii_case("true") || text == "1",
            _ => false,
        };
        vouches && (is_true("email_verified") || is_true("xms_edov"))
    }

    /// Returns the groups in `claim`, which can be a list, an object keyed by group, or a single name. A missing claim
    /// means no groups.
    ///
    /// Fails if the provider omitted the groups because there are too many, or if they can't be parsed. Returning no
    /// groups instead would remove the user from their teams.
    pub(super) fn groups(&self, claim: &str) -> Result<BTreeSet<String>, SignOnError> {
        let unreadable = || SignOnError::UnreadableGroups(claim.to_owned());
        let names = |group: &Value| {
            let names: Vec<String> = match group {
                Value::Object(fields) => {
                    GROUP_NAME_FIELDS.iter().filter_map(|field| identifier_to_string(fields.get(*field)?)).collect()
                }
                other => identifier_to_string(other).into_iter().collect(),
            };
            if names.is_empty() { Err(unreadable()) } else { Ok(names) }
        };
        match find_claim(&self.by_name, claim).map_err(|()| unreadable())? {
            None if self.are_groups_omitted(claim) => Err(SignOnError::TooManyGroups),
            None => Ok(BTreeSet::new()),
            Some(Value::Array(groups)) => {
                Ok(groups.iter().map(names).collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect())
            }
            // Nested lists, such as Keycloak's `{ "roles": […] }`, mean that the configured path is too short.
            Some(Value::Object(groups))
                if groups.values().any(|inner| inner.is_array() || inner["roles"].is_array()) =>
            {
                Err(unreadable())
            }
            Some(Value::Object(groups)) => Ok(groups
                .iter()
                .filter(|(_, has)| !has.is_null() && **has != false)
                .map(|(name, _)| name.clone())
                .collect()),
            Some(Value::String(group)) => Ok(BTreeSet::from([group.clone()])),
            Some(_) => Err(unreadable()),
        }
    }

    /// Returns whether the groups are a distributed claim (OpenID Connect Core 5.6.2), or Entra ID omitted them.
    fn are_groups_omitted(&self, claim: &str) -> bool {
        self.by_name.get("_claim_names").is_some_and(|names| names.get(claim).is_some())
            || claim == "groups" && self.by_name.get("hasgroups").is_some_and(|has| has == true || has == "true")
    }

    fn has_claim(&self, name: &str) -> bool {
        self.by_name.get(name).is_some_and(|value| !value.is_null())
    }
}

/// Copies claims from `others` that are missing or `null` in `claims`, including inside nested objects.
fn fill_missing(claims: &mut Map<String, Value>, others: Map<String, Value>) {
    for (name, other) in others {
        match (claims.entry(name).or_insert(Value::Null), other) {
            (Value::Object(own), Value::Object(other)) => fill_missing(own, other),
            (own @ Value::Null, other) => *own = other,
            _ => {}
        }
    }
}

/// Converts a name or id to a string. Some providers send ids as numbers.
fn identifier_to_string(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}

/// Finds a claim by its name, or else by a dotted path. A name can contain dots, too. Fails if the path passes through
/// a value that isn't an object.
fn find_claim<'a>(claims: &'a Map<String, Value>, path: &str) -> Result<Option<&'a Value>, ()> {
    let get = |name: &str| claims.get(name).filter(|value| !value.is_null());
    if let Some(value) = get(path) {
        return Ok(Some(value));
    }
    let step = path.rmatch_indices('.').find_map(|(dot, _)| Some((get(&path[..dot])?, &path[dot + 1..])));
    step.map_or(Ok(None), |(inner, rest)| find_claim(inner.as_object().ok_or(())?, rest))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn claims(value: Value) -> UserClaims {
        UserClaims { by_name: serde_json::from_value(value).unwrap() }
    }

    #[test]
    fn email_is_verified_only_if_the_provider_says_so() {
        for (raw_claims, verified) in [
            (json!({ "email_verified": true }), true),
            (json!({ "email_verified": "true" }), true),
            (json!({ "xms_edov": true }), true),
            (json!({ "xms_edov": "1" }), true),
            (json!({ "xms_edov": 1 }), true),
            (json!({ "email_verified": false }), false),
            (json!({ "email_verified": "false", "xms_edov": 0 }), false),
            (json!({ "email": "ana@example.com" }), false),
        ] {
            assert_eq!(
                claims(raw_claims.clone()).has_verified_email("https://acme.okta.com"),
                verified,
                "{raw_claims}"
            );
        }
    }

    #[test]
    fn google_email_is_verified_only_if_google_hosts_it() {
        let verified = |email: &str, hosted: Value| {
            claims(json!({ "email": email, "email_verified": true, "hd": hosted })).has_verified_email(GOOGLE_ISSUER)
        };
        assert!(verified("ana@acme.com", json!("acme.com")));
        assert!(verified("ana@gmail.com", Value::Null));
        assert!(!verified("ana@acme.com", Value::Null));
    }

    #[test]
    fn groups_parse_from_list_or_string_and_fail_if_omitted_for_size() {
        let groups = |value| claims(value).groups("groups").map(|groups| groups.into_iter().collect::<Vec<_>>());
        assert_eq!(groups(json!({ "groups": ["sre", "dev"] })).unwrap(), ["dev", "sre"]);
        assert_eq!(groups(json!({ "groups": "sre" })).unwrap(), ["sre"]);
        assert!(groups(json!({})).unwrap().is_empty());
        let too_many = json!({ "_claim_names": { "groups": "src1" }, "_claim_sources": {} });
        assert_eq!(groups(too_many), Err(SignOnError::TooManyGroups));
    }

    #[test]
    fn group_claim_path_allows_dotted_names_and_must_end_at_the_groups() {
        let token = claims(json!({
            "https://acme.example/groups": ["a"], "resource_access": { "sign.acme.example": { "roles": ["b"] } },
            "realm_access": { "roles": ["c"] }, "flags": { "d": true, "e": false }, "name": "Di"
        }));
        let groups = |claim| token.groups(claim).ok().map(|groups| Vec::from_iter(groups).join(","));
        for (claim, found) in [
            ("https://acme.example/groups", Some("a")),
            ("resource_access.sign.acme.example.roles", Some("b")),
            ("resource_access.other.roles", Some("")),
            ("flags", Some("d")),
            ("realm_access", None),
            ("resource_access", None),
            ("name.groups", None),
        ] {
            assert_eq!(groups(claim).as_deref(), found, "{claim}");
        }
    }

    #[test]
    fn user_info_only_fills_claims_missing_from_the_id_token() {
        let token = claims(json!({ "email": "ana@example.com", "email_verified": true }));
        assert!(token.is_complete(None) && !token.is_complete(Some("groups")));
        let both = token.merge(claims(json!({ "email": "other@example.com", "groups": ["sre"] })));
        assert!(both.is_complete(Some("groups")));
        assert_eq!(both.text("email"), "ana@example.com");
        let info = || claims(json!({ "groups": ["sre"], "realm": { "roles": ["sre"] } }));
        for (token, claim) in [(json!({ "groups": null }), "groups"), (json!({ "realm": {} }), "realm.roles")] {
            assert!(claims(token).merge(info()).groups(claim).unwrap().contains("sre"));
        }
        let unverified = claims(json!({ "email": "ana@example.com" }));
        let both = unverified.merge(claims(json!({ "email": "other@example.com", "email_verified": true })));
        assert_eq!(both.text("email"), "other@example.com");
    }
}
