//! Erasing the personal data of someone who left: what they are called from then on, and which words of the audit log
//! are theirs.
//!
//! Countersign wrote their name and address into events, and those are replaced. What people wrote themselves stays as it
//! is, unless the person's own reasons and comments are to go, too.
//!
//! The words here must match those in stored events, so they stay in the code.

use crate::ids::MemberId;
use crate::letters::unaccented;
use crate::names::{key, same};
use crate::people::{CodeHost, starter_name};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// What stands in place of a text that they wrote.
pub const ERASED_TEXT: &str = "Erased";

/// Where the addresses of erased people are. No such domain can exist (RFC 2606), so nothing is ever sent there.
const DOMAIN: &str = "@erased.invalid";

/// Whether an address is that of an erased person.
pub fn is_erased(email: &str) -> bool {
    email.ends_with(DOMAIN)
}

/// What the subject of an event about a member begins with.
const MEMBER: &str = "member ";

/// What the subjects begin with that end with the name or address of a member.
const ABOUT_SOMEONE: [&str; 3] = [MEMBER, "invitation for ", "break-glass session of "];

/// What the subjects begin with that name people among other words.
const NAMING: [&str; 2] = ["token ", "delegation from "];

/// What the subjects of settings begin with. No change of them names people, so none can be hidden by giving a member its
/// words for a name and erasing them.
const SETTINGS: [&str; 3] = ["organization ", "org role ", "single sign-on"];

/// The fields in which Countersign itself names people in a sentence.
const TOLD: [&str; 3] = ["change", "filter", "message"];

/// The fields that hold what somebody wrote.
const WRITTEN: [&str; 9] =
    ["account", "because", "comment", "detail", "followUps", "justification", "note", "reason", "what"];

/// What a change begins with in which someone set their name at a code host: "set their name at GitHub to octocat".
const ACCOUNT_SET: &str = "set their name at ";

/// What a change begins with in which someone got another email address: "… from bo@example.com to robert@example.com".
const ADDRESS_CHANGED: &str = "changed the email address from ";

/// What Countersign says of the holder of a break-glass session that it ended.
const ENDED: [&str; 2] = [" was deactivated", " lost the permission "];

/// The field that says who started a job.
const STARTED_BY: &str = "triggeredBy";

/// Someone whose personal data is erased.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub member: MemberId,
    /// Which erased person of the organization they are, from 1.
    pub number: u64,
    /// Their name, and those that they had before.
    pub names: Vec<String>,
    /// Their email address, and those that they had before, in lower case.
    pub emails: Vec<String>,
    /// The names that they have at code hosts, and those that they had before: `github:octocat`.
    pub accounts: BTreeSet<String>,
    /// The names of other members, which can contain theirs.
    pub others: Vec<String>,
    /// Whether the reasons and comments that they wrote are erased, too.
    pub texts: bool,
}

impl Person {
    /// What they are called from now on: "Erased person 17".
    pub fn alias(&self) -> String {
        format!("Erased person {}", self.number)
    }

    /// What replaces their address.
    pub fn address(&self) -> String {
        format!("erased-{}{DOMAIN}", self.number)
    }

    /// Learns a name that they had before from a change of a member. The newest change comes first.
    pub fn learn(&mut self, change: &str) {
        let Some(renamed) = change.strip_prefix("renamed ") else { return };
        let before = self.names.iter().find_map(|name| {
            let (before, rest) = renamed.split_once(&format!(" to {name}"))?;
            (rest.is_empty() || rest.starts_with("; ")).then(|| before.to_owned())
        });
        self.names.extend(before.filter(|before| !self.names.contains(before)));
    }

    /// Learns what else they were known by from a change that they made themselves: names at code hosts, and email addresses.
    /// The newest change comes first.
    pub fn learn_own(&mut self, change: &str) {
        let set = |part| {
            let (host, name) = account_in(part)?;
            CodeHost::ALL.into_iter().find(|at| at.title() == host).map(|at| format!("{}:{name}", at.word()))
        };
        self.accounts.extend(change.split("; ").filter_map(set));
        self.learn_address(change);
    }

    /// Learns an email address that they had before. The newest change comes first.
    pub fn learn_address(&mut self, change: &str) {
        let addresses = change.strip_prefix(ADDRESS_CHANGED).and_then(|addresses| addresses.split_once(" to "));
        let before = addresses.filter(|(_, after)| self.emails.iter().any(|email| email == after));
        self.emails.extend(before.map(|(before, _)| before.to_owned()));
    }

    /// Whether a job that gives these names for who started it means them.
    pub fn started(&self, names: &str) -> bool {
        let means_them = |text: &str| {
            let name = starter_name(text);
            let known = |account: &String| {
                let without_host = account.split_once(':').map_or("", |(_, name)| name);
                same(account, &name) || same(without_host, &name)
            };
            self.accounts.iter().any(known) || self.emails.iter().any(|email| same(email, &name))
        };
        names.split(',').any(means_them) || self.line(names) != names
    }

    /// The words of an event without their personal data; `None` where there is none. `by` is who did it.
    pub fn erase(&self, subject: &str, detail: &Value, by: Option<MemberId>) -> Option<(String, Value)> {
        // A pipeline asks for who started it.
        let started_by = detail.get(STARTED_BY).and_then(id_in);
        let own = started_by.or(by) == Some(self.member);
        let mut erased = (self.subject(subject), self.value("", detail, own));
        let is_about_them = subject.strip_prefix(MEMBER).is_some_and(|whom| self.is_called(whom));
        // It names them, or a passkey or an authenticator app of theirs.
        if let Some(name) = erased.1.get_mut("name").filter(|_| is_about_them) {
            *name = self.alias().into();
        }
        if SETTINGS.iter().any(|start| subject.starts_with(start)) {
            erased.1.clone_from(detail);
        }
        (erased.0 != subject || erased.1 != *detail).then_some(erased)
    }

    /// A text in which people are only named, such as the name of a token, without their name and address.
    pub fn line(&self, text: &str) -> String {
        self.replace_names(text, strip_name)
    }

    fn replace_names(&self, text: &str, strip_name: for<'a> fn(&'a str, &str) -> Option<&'a str>) -> String {
        let theirs = self.names.iter().chain(&self.emails).map(|name| (name, true));
        let mut known: Vec<(&String, bool)> = theirs.chain(self.others.iter().map(|name| (name, false))).collect();
        known.retain(|(name, _)| !name.is_empty());
        // Ana Ruiz is somebody else than Ana.
        known.sort_by_key(|(name, _)| Reverse(name.len()));
        let (mut out, mut rest) = (String::new(), text);
        while !rest.is_empty() {
            let begins = !out.ends_with(char::is_alphanumeric);
            let found = known.iter().filter(|_| begins).find_map(|(name, theirs)| {
                let after = strip_name(rest, name).filter(|after| !after.starts_with(char::is_alphanumeric))?;
                Some((if *theirs { self.alias() } else { rest[..rest.len() - after.len()].to_owned() }, after))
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

    /// Why a break-glass session of theirs ended. What Countersign wrote names them: "Bo was deactivated".
    pub fn end(&self, because: &str) -> String {
        let ended = |name: &String| {
            because.strip_prefix(name.as_str()).filter(|why| ENDED.iter().any(|ended| why.starts_with(ended)))
        };
        let why = self.names.iter().find_map(ended);
        why.map_or_else(|| because.to_owned(), |why| format!("{}{why}", self.alias()))
    }

    /// Whether this is their name or their address, or was.
    fn is_called(&self, whom: &str) -> bool {
        self.names.iter().chain(&self.emails).any(|name| name == whom)
    }

    fn subject(&self, subject: &str) -> String {
        if NAMING.iter().any(|start| subject.starts_with(start)) {
            return self.line(subject);
        }
        let theirs = |whom: &str| self.is_called(whom);
        let about = ABOUT_SOMEONE.iter().find(|start| subject.strip_prefix(**start).is_some_and(theirs));
        about.map_or_else(|| subject.to_owned(), |start| format!("{start}{}", self.alias()))
    }

    /// What Countersign wrote about a change. In one of their own, their names at code hosts can stand, too.
    fn told(&self, text: &str, own: bool) -> String {
        // In a sentence, a name of one word, such as Max, can also be an ordinary word. So its capitals must match.
        let text = self.replace_names(text, |text, name| {
            if name.contains([' ', '@']) { strip_name(text, name) } else { text.strip_prefix(name) }
        });
        if !own {
            return text;
        }
        let part = |part: &str| match account_in(part) {
            Some((host, _)) => format!("{ACCOUNT_SET}{host} to {}", self.alias()),
            None => part.to_owned(),
        };
        text.split("; ").map(part).collect::<Vec<_>>().join("; ")
    }

    /// The value of a field; `own` where the event is theirs.
    fn value(&self, field: &str, value: &Value, own: bool) -> Value {
        match value {
            Value::String(text) if WRITTEN.contains(&field) => {
                if own && self.texts && !text.is_empty() {
                    ERASED_TEXT.into()
                } else if field == "because" {
                    self.end(text).into()
                } else {
                    value.clone()
                }
            }
            Value::String(text) if TOLD.contains(&field) => self.told(text, own).into(),
            Value::Array(items) => items.iter().map(|item| self.value(field, item, own)).collect(),
            Value::Object(members) => {
                let id = id_in(value);
                // A job can name them though no one knew then whom it meant.
                let started =
                    |value: &Value| field == STARTED_BY && value.as_str().is_some_and(|name| self.started(name));
                let named = |name: &str, value: &Value| {
                    name == "name" && (id == Some(self.member) || id.is_none() && started(value))
                };
                let erased = members.iter().map(|(name, value)| {
                    let value = if named(name, value) { self.alias().into() } else { self.value(name, value, own) };
                    (name.clone(), value)
                });
                Value::Object(erased.collect())
            }
            Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => value.clone(),
        }
    }
}

/// Returns the rest of a text that starts with a name, in any capitals and however its accents were typed.
fn strip_name<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    if text.starts_with(char::is_whitespace) {
        return None;
    }
    let name = key(name);
    let first = unaccented(&name).chars().next();
    if unaccented(&key(&text[..text.ceil_char_boundary(1)])).chars().next() != first {
        return None;
    }
    // A letter has at most a few accents.
    let ends = text.char_indices().map(|(start, letter)| start + letter.len_utf8()).take(3 * name.chars().count());
    ends.into_iter().find(|end| key(&text[..*end]) == name).map(|end| &text[end..])
}

/// The id that a reference to a member, or to anything else, has.
fn id_in(reference: &Value) -> Option<MemberId> {
    reference.get("id").and_then(Value::as_str).and_then(|id| id.parse().ok())
}

/// The code host and the name that someone set there in a change.
fn account_in(change: &str) -> Option<(&str, &str)> {
    change.strip_prefix(ACCOUNT_SET)?.split_once(" to ")
}
