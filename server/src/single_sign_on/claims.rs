//! A user's OpenID Connect claims. They come from the ID token, and missing ones come from the user info endpoint.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::Failure;

/// Google is a special case, because it reports an email address as verified even after the address changes owners.
pub(super) const GOOGLE: &str = "https://accounts.google.com";

/// The fields that can hold a group's name, if the provider sends groups as objects.
const GROUP_NAMES: [&str; 5] = ["name", "displayName", "display", "value", "id"];

/// A user's claims, by name.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Claims {
    all: Map<String, Value>,
}

impl From<Map<String, Value>> for Claims {
    fn from(all: Map<String, Value>) -> Self {
        Self { all }
    }
}

impl Claims {
    pub(super) fn subject(&self) -> Option<String> {
        name(self.all.get("sub")?).filter(|subject| !subject.is_empty() && !subject.contains('\0'))
    }

    /// Returns whether the claims cover the email address and the groups, so that no user info call is needed.
    pub(super) fn are_complete(&self, group_claim: Option<&str>) -> bool {
        self.has_address()
            && group_claim.is_none_or(|claim| find(&self.all, claim) != Ok(None) || self.leaves_out(claim))
    }

    /// Returns whether the claims include both an email address and its verification status.
    fn has_address(&self) -> bool {
        self.has("email") && (self.has("email_verified") || self.has("xms_edov"))
    }

    /// Fills in missing claims from `others`. The email and its verification status always come from one source.
    #[must_use]
    pub(super) fn with(mut self, others: Self) -> Self {
        if others.has("email") && !self.has_address() {
            for name in ["email", "email_verified", "xms_edov"] {
                self.all.remove(name);
            }
        }
        fill(&mut self.all, others.all);
        self
    }

    /// Returns a string claim, or an empty string if the claim is missing.
    pub(super) fn text(&self, name: &str) -> String {
        self.all.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
    }

    /// Returns the email address and whether it's verified. Addresses in `verified_domains` always count as verified.
    pub(super) fn email(&self, issuer: &str, verified_domains: &[String]) -> (String, bool) {
        let is_vouched_for = |email: &str| {
            email.rsplit_once('@').is_some_and(|(_, domain)| verified_domains.contains(&domain.trim().to_lowercase()))
        };
        // Entra ID, recognized by `tid`, sends no email for users without a mailbox. Their username is an email address
        // that only admins can set.
        let (email, user_name) = (self.text("email"), self.text("preferred_username"));
        if email.is_empty() && self.has("tid") && is_vouched_for(&user_name) {
            return (user_name, true);
        }
        let is_verified = self.has_verified_email(issuer) || is_vouched_for(&email);
        (email, is_verified)
    }

    /// Returns whether the provider has verified that the user owns the email address. Entra ID uses its own claim,
    /// `xms_edov`, which means that the domain's owner vouches for the address. Google is only trusted for Gmail
    /// addresses and for organizations that it hosts (`hd`).
    fn has_verified_email(&self, issuer: &str) -> bool {
        let vouches = issuer != GOOGLE || self.has("hd") || self.text("email").to_lowercase().ends_with("@gmail.com");
        let says = |name: &str| match self.all.get(name) {
            Some(Value::Bool(is)) => *is,
            Some(Value::Number(number)) => number.as_u64() == Some(1),
            Some(Value::String(text)) => text.eq_ignore_ascii_case("true") || text == "1",
            _ => false,
        };
        vouches && (says("email_verified") || says("xms_edov"))
    }

    /// Returns the groups in `claim`, which can be a list, an object keyed by group, or a single name. A missing claim
    /// means no groups.
    ///
    /// Fails if the provider omitted the groups because there are too many, or if they can't be parsed. Returning no
    /// groups instead would remove the user from their teams.
    pub(super) fn groups(&self, claim: &str) -> Result<BTreeSet<String>, Failure> {
        let unreadable = || Failure::UnreadableGroups(claim.to_owned());
        let names = |group: &Value| {
            let names: Vec<String> = match group {
                Value::Object(fields) => GROUP_NAMES.iter().filter_map(|field| name(fields.get(*field)?)).collect(),
                other => name(other).into_iter().collect(),
            };
            if names.is_empty() { Err(unreadable()) } else { Ok(names) }
        };
        match find(&self.all, claim).map_err(|()| unreadable())? {
            None if self.leaves_out(claim) => Err(Failure::TooManyGroups),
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
    fn leaves_out(&self, claim: &str) -> bool {
        self.all.get("_claim_names").is_some_and(|names| names.get(claim).is_some())
            || claim == "groups" && self.all.get("hasgroups").is_some_and(|has| has == true || has == "true")
    }

    fn has(&self, name: &str) -> bool {
        self.all.get(name).is_some_and(|value| !value.is_null())
    }
}

/// Copies claims from `others` that are missing or `null` in `claims`, including inside nested objects.
fn fill(claims: &mut Map<String, Value>, others: Map<String, Value>) {
    for (name, other) in others {
        match (claims.entry(name).or_insert(Value::Null), other) {
            (Value::Object(own), Value::Object(other)) => fill(own, other),
            (own @ Value::Null, other) => *own = other,
            _ => {}
        }
    }
}

/// Converts a name or id to a string. Some providers send ids as numbers.
fn name(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}

/// Finds a claim by its name, or else by a dotted path. A name can contain dots, too. Fails if the path passes through
/// a value that isn't an object.
fn find<'a>(claims: &'a Map<String, Value>, path: &str) -> Result<Option<&'a Value>, ()> {
    let get = |name: &str| claims.get(name).filter(|value| !value.is_null());
    if let Some(value) = get(path) {
        return Ok(Some(value));
    }
    let step = path.rmatch_indices('.').find_map(|(dot, _)| Some((get(&path[..dot])?, &path[dot + 1..])));
    step.map_or(Ok(None), |(inner, rest)| find(inner.as_object().ok_or(())?, rest))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn claims(value: Value) -> Claims {
        Claims { all: serde_json::from_value(value).unwrap() }
    }

    #[test]
    fn an_address_is_verified_only_where_the_provider_says_so() {
        for (said, verified) in [
            (json!({ "email_verified": true }), true),
            (json!({ "email_verified": "true" }), true),
            (json!({ "xms_edov": true }), true),
            (json!({ "xms_edov": "1" }), true),
            (json!({ "xms_edov": 1 }), true),
            (json!({ "email_verified": false }), false),
            (json!({ "email_verified": "false", "xms_edov": 0 }), false),
            (json!({ "email": "ana@example.com" }), false),
        ] {
            assert_eq!(claims(said.clone()).has_verified_email("https://acme.okta.com"), verified, "{said}");
        }
    }

    #[test]
    fn google_vouches_only_for_addresses_that_it_hosts() {
        let verified = |email: &str, hosted: Value| {
            claims(json!({ "email": email, "email_verified": true, "hd": hosted })).has_verified_email(GOOGLE)
        };
        assert!(verified("ana@acme.com", json!("acme.com")));
        assert!(verified("ana@gmail.com", Value::Null));
        assert!(!verified("ana@acme.com", Value::Null));
    }

    #[test]
    fn groups_are_a_list_or_one_text_and_never_silently_none() {
        let groups = |value| claims(value).groups("groups").map(|groups| groups.into_iter().collect::<Vec<_>>());
        assert_eq!(groups(json!({ "groups": ["sre", "dev"] })).unwrap(), ["dev", "sre"]);
        assert_eq!(groups(json!({ "groups": "sre" })).unwrap(), ["sre"]);
        assert!(groups(json!({})).unwrap().is_empty());
        let too_many = json!({ "_claim_names": { "groups": "src1" }, "_claim_sources": {} });
        assert_eq!(groups(too_many), Err(Failure::TooManyGroups));
    }

    #[test]
    fn a_path_can_lead_through_names_with_dots_but_must_end_at_the_groups() {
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
    fn the_user_info_is_asked_only_for_what_the_token_lacks() {
        let token = claims(json!({ "email": "ana@example.com", "email_verified": true }));
        assert!(token.are_complete(None) && !token.are_complete(Some("groups")));
        let both = token.with(claims(json!({ "email": "other@example.com", "groups": ["sre"] })));
        assert!(both.are_complete(Some("groups")));
        assert_eq!(both.text("email"), "ana@example.com");
        let info = || claims(json!({ "groups": ["sre"], "realm": { "roles": ["sre"] } }));
        for (token, claim) in [(json!({ "groups": null }), "groups"), (json!({ "realm": {} }), "realm.roles")] {
            assert!(claims(token).with(info()).groups(claim).unwrap().contains("sre"));
        }
        let unverified = claims(json!({ "email": "ana@example.com" }));
        let both = unverified.with(claims(json!({ "email": "other@example.com", "email_verified": true })));
        assert_eq!(both.text("email"), "other@example.com");
    }
}
