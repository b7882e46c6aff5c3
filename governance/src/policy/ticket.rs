//! The condition `requireTicket`: a reference such as `CHG-1234` (docs/reference/timing.md, "Tickets").

use crate::support::fields::FieldErrors;
use crate::support::list::join_with_conjunction;
use serde::{Deserialize, Serialize};

const MAX_PREFIXES: usize = 20;
const MAX_PREFIX_CHARS: usize = 30;
const MAX_LINK_CHARS: usize = 500;
pub(crate) const MAX_TICKET_CHARS: usize = 64;

const PLACEHOLDER: &str = "{ticket}";

/// The tickets that a policy accepts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TicketRule {
    /// A ticket is one of these, followed by digits. Capitals make no difference.
    pub prefixes: Vec<String>,
    /// The URL of a ticket, with `{ticket}` in its place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link: Option<String>,
}

/// Whether a character can be part of a ticket. All of them are safe in a URL.
pub(crate) const fn is_ticket_char(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_')
}

/// Whether a character is a Latin letter or a digit. Chinese, Japanese and Korean put no space around a ticket.
fn continues_word(letter: char) -> bool {
    let is_latin = matches!(letter, '\0'..='\u{24f}' | '\u{1e00}'..='\u{1eff}');
    (is_latin && letter.is_alphabetic()) || letter.is_numeric()
}

impl TicketRule {
    /// Validates the rule, and returns it with sorted prefixes in capitals.
    pub(super) fn check(&self, errors: &mut FieldErrors) -> Self {
        let mut prefixes: Vec<String> = self.prefixes.iter().map(|text| text.trim().to_ascii_uppercase()).collect();
        prefixes.sort();
        prefixes.dedup();
        let is_valid = |prefix: &String| {
            prefix.starts_with(|first: char| first.is_ascii_alphabetic())
                && prefix.len() <= MAX_PREFIX_CHARS
                && prefix.chars().all(is_ticket_char)
                && prefix.rsplit_once('-').is_none_or(|(_, end)| end.parse::<u64>().is_err())
        };
        if !(1..=MAX_PREFIXES).contains(&prefixes.len()) || !prefixes.iter().all(is_valid) {
            let message = t!(timing.prefixes_invalid, most = MAX_PREFIXES, longest = MAX_PREFIX_CHARS);
            errors.add("conditions.requireTicket.prefixes", message);
        }
        let link = self.link.as_deref().map(str::trim).filter(|link| !link.is_empty());
        if link.is_some_and(|link| !is_link(link)) {
            errors.add("conditions.requireTicket.link", t!(timing.link_invalid));
        }
        Self { prefixes, link: link.map(str::to_owned) }
    }

    /// Returns the first ticket that is a whole word of the text, in capitals.
    pub fn find_in(&self, text: &str) -> Option<String> {
        let text = text.to_ascii_uppercase();
        let at = |start: usize, prefix: &String| {
            let digits = text[start..].strip_prefix(prefix.as_str())?;
            let rest = digits.trim_start_matches(|letter: char| letter.is_ascii_digit());
            let ticket = &text[start..text.len() - rest.len()];
            let is_whole = !text[..start].ends_with(continues_word) && !rest.starts_with(continues_word);
            (is_whole && rest.len() < digits.len() && ticket.len() <= MAX_TICKET_CHARS).then(|| ticket.to_owned())
        };
        text.char_indices().find_map(|(start, _)| self.prefixes.iter().find_map(|prefix| at(start, prefix)))
    }

    /// Returns the ticket's URL, if the rule accepts the ticket and has a link.
    pub fn url(&self, ticket: &str) -> Option<String> {
        let link = self.link.as_ref().filter(|_| self.find_in(ticket).is_some_and(|found| found == ticket))?;
        Some(link.replace(PLACEHOLDER, ticket))
    }

    /// Returns an example for each prefix: "CHG1234 or OPS-1234".
    pub fn examples(&self) -> String {
        let examples: Vec<String> = self.prefixes.iter().map(|prefix| format!("{prefix}1234")).collect();
        join_with_conjunction(&examples, t!(policy.or))
    }
}

/// Whether a link is a web address with the placeholder after its host, so that a ticket can't choose the host.
fn is_link(link: &str) -> bool {
    let address = link.strip_prefix("https://").or_else(|| link.strip_prefix("http://"));
    let parts = address.and_then(|address| address.split_once(['/', '?', '#']));
    link.len() <= MAX_LINK_CHARS
        && !link.contains(|letter: char| letter.is_whitespace() || letter.is_control())
        && parts.is_some_and(|(host, rest)| !host.is_empty() && !host.contains('{') && rest.contains(PLACEHOLDER))
}
