//! Erases a former member's personal data from audit events, replacing it with an alias.
//!
//! Names and email addresses that Countersign wrote into events are replaced. Text that people wrote is kept, unless
//! the erasure includes the person's own reasons and comments.
//!
//! The strings in this module must match those in stored events, so they stay hard-coded.

use crate::ids::MemberId;
use crate::organization::people::{CodeHost, starter_name};
use crate::reporting::evidence;
use crate::support::letters::unaccented;
use crate::support::names::{key, same};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The replacement for text that the erased person wrote.
pub const ERASED_TEXT: &str = "Erased";

pub(crate) const ALIAS_PREFIX: &str = "Erased person ";

/// The email domain of erased people. It can't exist (RFC 2606), so no email is ever delivered to it.
const ERASED_EMAIL_DOMAIN: &str = "@erased.invalid";

/// Whether an email address belongs to an erased person.
pub fn is_erased(email: &str) -> bool {
    email.ends_with(ERASED_EMAIL_DOMAIN)
}

const MEMBER_SUBJECT_PREFIX: &str = "member ";

/// Prefixes of event subjects in which the rest is a member's name or email address.
const PERSON_SUBJECT_PREFIXES: [&str; 3] = [MEMBER_SUBJECT_PREFIX, "invitation for ", "break-glass session of "];

/// Prefixes of event subjects that can contain names among other words.
const FREE_TEXT_SUBJECT_PREFIXES: [&str; 2] = ["token ", "delegation from "];

/// Prefixes of settings events, whose details never name people and are never erased. Otherwise someone could hide a
/// settings change by naming a member after its text and erasing that member.
const SETTINGS_SUBJECT_PREFIXES: [&str; 3] = ["organization ", "org role ", "single sign-on"];

/// Detail fields with sentences that Countersign generated, which can name people.
const GENERATED_TEXT_FIELDS: [&str; 3] = ["change", "filter", "message"];

/// Detail fields with text that a user wrote.
const USER_TEXT_FIELDS: [&str; 9] =
    ["account", "because", "comment", "detail", "followUps", "justification", "note", "reason", "what"];

/// The words before and after the code host in a change of a username: "set their name at GitHub to octocat".
const ACCOUNT_CHANGES: [(&str, &str); 2] = [("set their name at ", " to "), ("removed their name at ", ", which was ")];

/// The prefix of an email address change: "… from bo@example.com to robert@example.com".
const EMAIL_CHANGE_PREFIX: &str = "changed the email address from ";

/// The phrases that follow the holder's name when Countersign ends a break-glass session.
const SESSION_END_PHRASES: [&str; 2] = [" was deactivated", " lost the permission "];

/// The detail field that identifies who started a CI job.
const TRIGGERED_BY_FIELD: &str = "triggeredBy";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub member: MemberId,
    /// The 1-based number in the person's alias, unique within the organization.
    pub number: u64,
    /// The person's current and former names.
    pub names: Vec<String>,
    /// The person's current and former email addresses, in lowercase.
    pub emails: Vec<String>,
    /// The person's current and former code host usernames, such as `github:octocat`.
    pub accounts: BTreeSet<String>,
    /// Other members' names, which must be preserved even if they contain this person's name.
    pub others: Vec<String>,
    /// Whether to also erase the reasons and comments that the person wrote.
    pub texts: bool,
}

impl Person {
    /// Returns the replacement name, such as "Erased person 17".
    pub fn alias(&self) -> String {
        format!("{ALIAS_PREFIX}{}", self.number)
    }

    /// Returns the replacement email address.
    pub fn alias_email(&self) -> String {
        format!("erased-{}{ERASED_EMAIL_DOMAIN}", self.number)
    }

    /// Collects a former name from the description of a member change. Pass changes newest first.
    pub fn collect_former_name(&mut self, change: &str) {
        let Some(renamed) = change.strip_prefix("renamed ") else { return };
        let before = self.names.iter().find_map(|name| {
            let (before, rest) = renamed.split_once(&format!(" to {name}"))?;
            (rest.is_empty() || rest.starts_with("; ")).then(|| before.to_owned())
        });
        self.names.extend(before.filter(|before| !self.names.contains(before)));
    }

    /// Collects code host usernames and former email addresses from a change that the person made. Pass changes newest
    /// first.
    pub fn collect_former_identities(&mut self, change: &str) {
        let set = |part| {
            let (host, name) = parse_account_change(part)?;
            CodeHost::ALL.into_iter().find(|at| at.title() == host).map(|at| format!("{}:{name}", at.into_str()))
        };
        self.accounts.extend(change.split("; ").filter_map(set));
        self.collect_former_email(change);
    }

    /// Collects a former email address from the description of a change. Pass changes newest first.
    pub fn collect_former_email(&mut self, change: &str) {
        let addresses = change.strip_prefix(EMAIL_CHANGE_PREFIX).and_then(|addresses| addresses.split_once(" to "));
        let before = addresses.filter(|(_, after)| self.emails.iter().any(|email| email == after));
        self.emails.extend(before.map(|(before, _)| before.to_owned()));
    }

    /// Whether this person started a CI job, according to the comma-separated `names` that the job reported.
    pub fn is_job_starter(&self, names: &str) -> bool {
        let refers_to_person = |text: &str| {
            let name = starter_name(text);
            let known = |account: &String| {
                let without_host = account.split_once(':').map_or("", |(_, name)| name);
                same(account, &name) || same(without_host, &name)
            };
            self.accounts.iter().any(known) || self.emails.iter().any(|email| same(email, &name))
        };
        names.split(',').any(refers_to_person) || self.redact_names(names) != names
    }

    /// Returns an event's subject and detail with the person's data replaced, or `None` if nothing changes. `by` is the
    /// event's actor.
    pub fn erase(&self, subject: &str, detail: &Value, by: Option<MemberId>) -> Option<(String, Value)> {
        // A pipeline acts on behalf of the member who started it.
        let started_by = detail.get(TRIGGERED_BY_FIELD).and_then(reference_id);
        let is_own_event = started_by.or(by) == Some(self.member);
        let mut erased = (self.redact_subject(subject), self.redact_value("", detail, is_own_event));
        let is_about_them =
            subject.strip_prefix(MEMBER_SUBJECT_PREFIX).is_some_and(|name_or_email| self.is_known_as(name_or_email));
        // The `name` field holds the name of the person, or of their passkey or authenticator app.
        if let Some(name) = erased.1.get_mut("name").filter(|_| is_about_them) {
            *name = self.alias().into();
        }
        if SETTINGS_SUBJECT_PREFIXES.iter().any(|start| subject.starts_with(start)) {
            erased.1.clone_from(detail);
        }
        if let Some(recorded) = detail.get(evidence::FIELD) {
            erased.1[evidence::FIELD] = self.redact_evidence(recorded.clone());
        }
        (erased.0 != subject || erased.1 != *detail).then_some(erased)
    }

    /// Replaces only names and addresses. IDs, digests and policy definitions must stay, or no approval can be checked.
    fn redact_evidence(&self, mut evidence: Value) -> Value {
        fn items(list: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
            list.and_then(Value::as_array_mut).into_iter().flatten()
        }
        let redact = |text: Option<&mut Value>| {
            if let Some(Value::String(text)) = text {
                *text = self.redact_generated_text(text, false);
            }
        };
        for member in items(evidence.get_mut("changes")).filter(|change| reference_id(change) == Some(self.member)) {
            member["name"] = self.alias().into();
        }
        let redact_policy_change = |change: &mut Value| {
            redact(change.get_mut("says"));
            for field in items(change.get_mut("fields")) {
                ["field", "was", "is"].into_iter().for_each(|part| redact(field.get_mut(part)));
            }
        };
        if let Some(summary) = evidence.get_mut("summary") {
            redact_policy_change(summary);
        }
        items(evidence.get_mut("proposed")).for_each(redact_policy_change);
        for (list, field) in [("/changes", "labels"), ("/gate/targets", "labels"), ("/gate/targets", "clusterLabels")] {
            for labels in items(evidence.pointer_mut(list)).filter_map(|one| one.get_mut(field)?.as_object_mut()) {
                let text = |text: &str| self.redact_generated_text(text, false);
                let redact = |(key, value): (&String, &Value)| Some((text(key), text(value.as_str()?).into()));
                *labels = labels.iter().filter_map(redact).collect();
            }
        }
        for side in ["/gate/before", "/gate/after"] {
            let Some(settings) = evidence.pointer_mut(side) else { continue };
            items(settings.get_mut("trustedUsers")).for_each(|name| redact(Some(name)));
            if let Some(Value::Object(users)) = settings.get_mut("users") {
                let redact = |(name, member): (String, Value)| (self.redact_generated_text(&name, false), member);
                *users = std::mem::take(users).into_iter().map(redact).collect();
            }
        }
        evidence
    }

    /// Replaces the person's names and email addresses in a short text, such as a token's name.
    pub fn redact_names(&self, text: &str) -> String {
        self.replace_names(text, strip_name)
    }

    fn replace_names(&self, text: &str, strip_name: for<'a> fn(&'a str, &str) -> Option<&'a str>) -> String {
        let is_own_name = self.names.iter().chain(&self.emails).map(|name| (name, true));
        let mut known: Vec<(&String, bool)> = is_own_name.chain(self.others.iter().map(|name| (name, false))).collect();
        known.retain(|(name, _)| !name.is_empty());
        // Try longer names first, so that "Ana" doesn't match inside "Ana Ruiz".
        known.sort_by_key(|(name, _)| Reverse(name.len()));
        let (mut out, mut rest) = (String::new(), text);
        while !rest.is_empty() {
            let at_word_start = !out.ends_with(char::is_alphanumeric);
            let found = known.iter().filter(|_| at_word_start).find_map(|(name, is_own_name)| {
                let after = strip_name(rest, name).filter(|after| !after.starts_with(char::is_alphanumeric))?;
                Some((if *is_own_name { self.alias() } else { rest[..rest.len() - after.len()].to_owned() }, after))
            });
            if let Some((name, after)) = found {
                out.push_str(&name);
                rest = after;
            } else {
                let mut letters = rest.chars();
                out.extend(letters.next());
                rest = letters.as_str();
            }
        }
        out
    }

    /// Replaces the person's name in a generated reason for ending a break-glass session, such as "Bo was deactivated".
    pub fn redact_session_end_reason(&self, because: &str) -> String {
        let ended = |name: &String| {
            because
                .strip_prefix(name.as_str())
                .filter(|why| SESSION_END_PHRASES.iter().any(|ended| why.starts_with(ended)))
        };
        let why = self.names.iter().find_map(ended);
        why.map_or_else(|| because.to_owned(), |why| format!("{}{why}", self.alias()))
    }

    /// Whether a text is one of the person's current or former names or email addresses.
    fn is_known_as(&self, text: &str) -> bool {
        self.names.iter().chain(&self.emails).any(|name| name == text)
    }

    fn redact_subject(&self, subject: &str) -> String {
        if FREE_TEXT_SUBJECT_PREFIXES.iter().any(|start| subject.starts_with(start)) {
            return self.redact_names(subject);
        }
        let is_person = |text: &str| self.is_known_as(text);
        let about = PERSON_SUBJECT_PREFIXES.iter().find(|start| subject.strip_prefix(**start).is_some_and(is_person));
        about.map_or_else(|| subject.to_owned(), |start| format!("{start}{}", self.alias()))
    }

    /// Redacts a sentence that Countersign generated. In the person's own events, also replaces their code host
    /// usernames.
    fn redact_generated_text(&self, text: &str, is_own_event: bool) -> String {
        // A one-word name such as Max can also be an ordinary word, so match it case-sensitively.
        let text = self.replace_names(text, |text, name| {
            if name.contains([' ', '@']) { strip_name(text, name) } else { text.strip_prefix(name) }
        });
        if !is_own_event {
            return text;
        }
        let part = |part: &str| match parse_account_change(part) {
            Some((_, name)) => format!("{}{}", &part[..part.len() - name.len()], self.alias()),
            None => part.to_owned(),
        };
        text.split("; ").map(part).collect::<Vec<_>>().join("; ")
    }

    /// Recursively redacts the value of a detail field. `is_own_event` is true if the person caused the event.
    fn redact_value(&self, field: &str, value: &Value, is_own_event: bool) -> Value {
        match value {
            Value::String(text) if USER_TEXT_FIELDS.contains(&field) => {
                if is_own_event && self.texts && !text.is_empty() {
                    ERASED_TEXT.into()
                } else if field == "because" {
                    self.redact_session_end_reason(text).into()
                } else {
                    value.clone()
                }
            }
            Value::String(text) if GENERATED_TEXT_FIELDS.contains(&field) => {
                self.redact_generated_text(text, is_own_event).into()
            }
            Value::Array(items) => items.iter().map(|item| self.redact_value(field, item, is_own_event)).collect(),
            Value::Object(members) => {
                let id = reference_id(value);
                // A job can name the person even if the name wasn't linked to a member at the time.
                let started = |value: &Value| {
                    field == TRIGGERED_BY_FIELD && value.as_str().is_some_and(|name| self.is_job_starter(name))
                };
                let named = |name: &str, value: &Value| {
                    name == "name" && (id == Some(self.member) || id.is_none() && started(value))
                };
                let erased = members.iter().map(|(name, value)| {
                    let value = if named(name, value) {
                        self.alias().into()
                    } else {
                        self.redact_value(name, value, is_own_event)
                    };
                    (name.clone(), value)
                });
                Value::Object(erased.collect())
            }
            Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => value.clone(),
        }
    }
}

/// Returns the rest of `text` if it starts with `name`, ignoring case and the Unicode form of accents.
fn strip_name<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    if text.starts_with(char::is_whitespace) {
        return None;
    }
    let name = key(name);
    let first = unaccented(&name).chars().next();
    if unaccented(&key(&text[..text.ceil_char_boundary(1)])).chars().next() != first {
        return None;
    }
    // Bound the search: a letter has at most a few combining accents.
    let ends = text.char_indices().map(|(start, letter)| start + letter.len_utf8()).take(3 * name.chars().count());
    ends.into_iter().find(|end| key(&text[..*end]) == name).map(|end| &text[end..])
}

/// Returns the `id` of a JSON reference as a member id. The reference can also be to something else.
fn reference_id(reference: &Value) -> Option<MemberId> {
    reference.get("id").and_then(Value::as_str).and_then(|id| id.parse().ok())
}

/// Parses the code host and the username from a username change.
fn parse_account_change(change: &str) -> Option<(&str, &str)> {
    ACCOUNT_CHANGES.iter().find_map(|(before, after)| change.strip_prefix(before)?.split_once(after))
}
