//! Builds an email's content, independent of its rendering as text or HTML.

use super::{AlertNews, BREAK_GLASS, News, Post, Tidings, alert_word, happening, is_of_delegation, title, together};
use crate::brief::{Brief, PayloadBrief, instant_in_words};
use crate::outgoing::cloud_event::page;
use governance::evaluation::Need;
use governance::event::written;
use governance::request::StateName;
use governance::visible::{one_line, shown};

/// The sender's name for emails that don't belong to an organization.
pub(super) const PRODUCT: &str = "Countersign";

/// The limit for quoted reasons and comments. The linked page shows the full text.
const QUOTED: usize = 1_500;

const LISTED: usize = 40;

/// The limit for a reason or comment in a digest.
const GLIMPSED: usize = 140;

/// The limit for a list line or a detail value.
pub(super) const LINE: usize = 300;

const CHANGES: usize = 10;

pub(super) const REASON: &str = t!(email.reason);

/// An email's content, ready to render as text or HTML.
pub(super) struct Sheet {
    /// The organization's name, if the email belongs to one.
    pub(super) from: Option<String>,
    /// A warning banner at the top, for emails that must not look routine.
    pub(super) hazard: Option<&'static str>,
    pub(super) title: String,
    /// A sentence that describes the event.
    pub(super) says: String,
    /// Explains how the event concerns the recipient.
    pub(super) why: Option<String>,
    /// Text that a user wrote, such as a comment.
    pub(super) quote: Option<String>,
    /// Label and value pairs, shown as a table.
    pub(super) facts: Vec<(&'static str, String)>,
    /// The entries of a digest.
    pub(super) items: Vec<Item>,
    /// The number of digest entries that were left out.
    pub(super) more: usize,
    /// The label and URL of the main link.
    pub(super) link: (&'static str, String),
    /// Explains why the recipient gets the email, and that it can't be used to decide.
    pub(super) because: String,
    /// The label and URL of the notification settings.
    pub(super) settings: Option<(&'static str, String)>,
}

pub(super) struct Item {
    pub(super) title: String,
    pub(super) says: String,
    /// Details about the request, one per line.
    pub(super) lines: Vec<String>,
    pub(super) url: String,
}

/// The footer sentence that says that requests can't be decided by email.
const NO_DECISION: &str = t!(email.no_decision);

impl Sheet {
    pub(super) fn of(tidings: &Tidings, post: &Post<'_>) -> Self {
        let sheet = Self {
            from: Some(one_line(&post.organization.name, LINE)),
            hazard: None,
            title: String::new(),
            says: String::new(),
            why: None,
            quote: None,
            facts: Vec::new(),
            items: Vec::new(),
            more: 0,
            link: (t!(brief.open_product), post.public_url.to_owned()),
            because: String::new(),
            settings: Some((t!(email.notification_settings), post.preferences())),
        };
        match tidings {
            Tidings::News(news) => sheet.news(news, post),
            Tidings::Digest(all) => sheet.digest(all, post),
            Tidings::Alert(alert) => sheet.alert(alert, post),
            Tidings::Test => Self {
                title: t!(email.test_title).to_owned(),
                says: t!(email.test_text).to_owned(),
                because: t!(email.test_footer).to_owned(),
                ..sheet
            },
        }
    }

    fn news(self, news: &News, post: &Post<'_>) -> Self {
        Self {
            hazard: news.request.asks_for_session().then_some(BREAK_GLASS),
            title: title(news),
            says: sentence(&news.sentence),
            why: news.why.as_deref().map(sentence),
            quote: news.text.as_deref().and_then(quoted).or_else(|| rejection(&news.request)),
            facts: facts(&news.request, post),
            link: (t!(brief.open_request), news.request.url.clone()),
            because: t!(email.request_footer, setting = news.kind.title(), no_decision = NO_DECISION),
            ..self
        }
    }

    fn digest(self, all: &[News], post: &Post<'_>) -> Self {
        let item = |news: &News| Item {
            title: one_line(&format!("#{} {}", news.request.number, news.request.headline()), LINE),
            says: one_line(&sentence(&news.sentence), LINE),
            lines: glimpse(news, post),
            url: news.request.url.clone(),
        };
        Self {
            title: together(all),
            says: t!(email.digest_text).to_owned(),
            items: all.iter().take(LISTED).map(item).collect(),
            more: all.len().saturating_sub(LISTED),
            link: (t!(email.digest_button), format!("{}/approvals", post.public_url)),
            because: t!(email.digest_footer, no_decision = NO_DECISION),
            ..self
        }
    }

    fn alert(self, AlertNews { event, session, bypassed }: &AlertNews, post: &Post<'_>) -> Self {
        let token = event.token.as_deref().map(|token| (t!(email.through), t!(email.through_token, token)));
        let about = (event.request.is_some() || session.is_none()).then(|| (t!(brief.about), event.subject.clone()));
        let when = (t!(email.when), instant_in_words(event.at, post.zone));
        let of_session = session.iter().flat_map(|session| session.facts(post.zone));
        // A bypassed request and its session each have their own reason.
        let text = event.text.as_deref().and_then(|text| quoted(&written(event.kind, text)));
        let (quote, of_request, why) = match bypassed {
            Some(request) => (None, quoted(&request.reason), text),
            None => (text, None, None),
        };
        let of_request = of_request.map(|reason| (t!(email.request_reason), reason));
        let why = why.map(|reason| (t!(email.session_reason), reason));
        let facts = about.into_iter().chain(of_request).chain(of_session).chain(why).chain(token).chain([when]);
        let link = match page(event, post.public_url) {
            Some(url) if event.request.is_some() => (t!(brief.open_request), url),
            Some(url) => (t!(brief.open_session), url),
            None => (t!(email.open_alerts), format!("{}/notifications/alerts", post.public_url)),
        };
        let because = if is_of_delegation(event) { t!(email.delegation_footer) } else { t!(email.alert_footer) };
        Self {
            hazard: Some(alert_word(event)).filter(|_| !is_of_delegation(event)),
            title: happening(event).to_owned(),
            says: sentence(&event.headline()),
            quote,
            facts: facts.map(short).collect(),
            link,
            because: because.to_owned(),
            ..self
        }
    }
}

/// Returns a request's details: reason, changes, missing approvals, approvers, requester, action, target, risk and time
/// left.
fn facts(request: &Brief, post: &Post<'_>) -> Vec<(&'static str, String)> {
    let missing = (!request.missing.is_empty()).then(|| Need::in_words(&request.missing).join(" · "));
    let approved = (!request.approved_by.is_empty()).then(|| request.approved_by.join(", "));
    let fact = |label: &'static str, fact: String| (label, one_line(&fact, LINE));
    let facts = [
        quoted(&request.reason).map(|reason| (REASON, reason)),
        request.payload.as_ref().map(payload),
        missing.map(|missing| (t!(email.still_needed), one_line(&missing, 4 * LINE))),
        approved.map(|by| fact(t!(brief.approved_by), by)),
        Some(fact(t!(brief.requested_by), request.who())),
        Some(fact(t!(brief.action), format!("{} ({})", request.action_name, request.action.key()))),
        Some(fact(t!(brief.target), request.target.clone())),
        Some(fact(t!(brief.risk), request.risk.word().to_owned())),
        request.time_left(post.now, post.zone).map(|left| fact(t!(email.time_left), left)),
    ];
    facts.into_iter().flatten().collect()
}

/// Returns the label and text for a requested session, or for a list of changes with one per line.
fn payload(payload: &PayloadBrief) -> (&'static str, String) {
    match payload {
        PayloadBrief::Session(session) => (t!(brief.session), one_line(&session.in_words(), 2 * LINE)),
        PayloadBrief::Changes(lines) => {
            let told = lines.iter().take(CHANGES).map(|line| one_line(line, 2 * LINE));
            let more = lines.len().saturating_sub(CHANGES);
            let more = (more > 0).then(|| t!(email.and_more, count = more));
            (t!(email.changes), told.chain(more).collect::<Vec<_>>().join("\n"))
        }
        PayloadBrief::Difference(lines) => {
            (t!(email.changes), lines.iter().map(|line| one_line(line, LINE)).collect::<Vec<_>>().join("\n"))
        }
    }
}

/// Shortens a detail to one line. Reasons are left as they are, because they're already formatted as quotes.
fn short((label, fact): (&'static str, String)) -> (&'static str, String) {
    let is_reason = [t!(email.request_reason), t!(email.session_reason)].contains(&label);
    if is_reason { (label, fact) } else { (label, one_line(&fact, LINE)) }
}

/// Returns the lines of a digest entry: the explanation, a comment, the payload summary, the reason, the risk and the
/// time left.
fn glimpse(news: &News, post: &Post<'_>) -> Vec<String> {
    let request = &news.request;
    let begins = |label: &str, text: &str| {
        let first = text.lines().map(|line| one_line(line, GLIMPSED)).find(|line| !line.is_empty());
        first.map(|line| format!("{label}: {line}"))
    };
    let said = news.text.clone().or_else(|| rejection(request)).and_then(|text| begins(t!(email.digest_said), &text));
    let risk = t!(email.digest_risk, risk = request.risk.word());
    let left = request.time_left(post.now, post.zone).map(|left| t!(email.digest_time_left, left));
    let risk = one_line(&format!("{risk}{}", left.unwrap_or_default()), LINE);
    let payload = request.payload.iter().flat_map(|asked| {
        let (label, told) = payload(asked);
        let told = if matches!(asked, PayloadBrief::Difference(_)) { told.replace('\n', "; ") } else { told };
        told.lines().map(|line| one_line(&format!("{label}: {line}"), LINE)).collect::<Vec<_>>()
    });
    let why = news.why.iter().map(|why| one_line(&sentence(why), LINE));
    why.chain(said).chain(payload).chain(begins(REASON, &request.reason)).chain([risk]).collect()
}

/// Returns the reviewer's comment if the request was rejected.
fn rejection(request: &Brief) -> Option<String> {
    Some(&request.rejection).filter(|_| request.state == StateName::Rejected).and_then(|text| quoted(text))
}

/// Capitalizes the text, and adds a full stop if needed.
fn sentence(text: &str) -> String {
    let text = one_line(text, QUOTED);
    let mut chars = text.chars();
    let first = chars.next().map(|c| c.to_uppercase().collect::<String>()).unwrap_or_default();
    let stop = if text.ends_with(['.', '!', '?', '…']) { "" } else { "." };
    format!("{first}{}{stop}", chars.as_str())
}

/// Truncates user text for quoting. Returns `None` if it's blank.
fn quoted(text: &str) -> Option<String> {
    let lines = text.lines().map(kept_line);
    let text = lines.take(40).collect::<Vec<_>>().join("\n");
    let cut = text.char_indices().nth(QUOTED).map(|(at, _)| format!("{}…", &text[..at]));
    Some(cut.unwrap_or(text)).filter(|text| !text.trim().is_empty())
}

/// Sanitizes a line but keeps its indentation, which quoted code needs.
fn kept_line(line: &str) -> String {
    shown(line).trim_end().to_owned()
}
