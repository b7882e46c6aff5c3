//! What stands in a letter, whatever its form.

use super::{AlertNews, BREAK_GLASS, News, Post, Tidings, alert_word, happening, is_of_delegation, title, together};
use crate::brief::{Brief, PayloadBrief, instant_in_words};
use crate::outgoing::cloud_event::page;
use governance::evaluation::Need;
use governance::event::written;
use governance::request::StateName;
use governance::visible::{one_line, shown};

/// Who writes what belongs to no organization.
pub(super) const PRODUCT: &str = "Countersign";

/// How much of a reason, a comment or a justification is quoted, in characters: the page shows the whole.
const QUOTED: usize = 1_500;

/// How many requests a digest lists.
const LISTED: usize = 40;

/// How much of a reason stands in a digest, in characters.
const GLIMPSED: usize = 140;

/// The longest line of a list or a fact, in characters.
pub(super) const LINE: usize = 300;

/// How many changes of policies are told.
const CHANGES: usize = 10;

/// The label of why a request was opened.
pub(super) const REASON: &str = t!(email.reason);

/// A letter without form.
pub(super) struct Sheet {
    /// The organization, if it belongs to one.
    pub(super) from: Option<String>,
    /// A word above everything, for what must not be taken for something usual.
    pub(super) hazard: Option<&'static str>,
    /// What it is about.
    pub(super) title: String,
    /// What happened, as a sentence.
    pub(super) says: String,
    /// What the reader has to do with it.
    pub(super) why: Option<String>,
    /// What somebody wrote.
    pub(super) quote: Option<String>,
    pub(super) facts: Vec<(&'static str, String)>,
    /// The lines of a digest.
    pub(super) items: Vec<Item>,
    /// How many lines are left out.
    pub(super) more: usize,
    /// Where to go: the words, and the address.
    pub(super) link: (&'static str, String),
    /// Why the reader gets it, and what it can't do.
    pub(super) because: String,
    /// Where they choose what they are told: the words, and the address.
    pub(super) settings: Option<(&'static str, String)>,
}

/// A request in a digest.
pub(super) struct Item {
    pub(super) title: String,
    pub(super) says: String,
    /// What there is to know of it, a line each.
    pub(super) lines: Vec<String>,
    pub(super) url: String,
}

/// No decision is made by mail.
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
        // A request and the session under which it was let through each have their own.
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

/// Why, what changes and what is still needed, then who, what, where and until when.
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

/// What is asked for besides: the session, or the changes, a line each.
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

/// A fact on one line of bounded length, but for reasons, which are quoted.
fn short((label, fact): (&'static str, String)) -> (&'static str, String) {
    let is_reason = [t!(email.request_reason), t!(email.session_reason)].contains(&label);
    if is_reason { (label, fact) } else { (label, one_line(&fact, LINE)) }
}

/// What a digest tells of a request besides: why the reader hears of it, what was said of its end or the reason that it
/// was asked with, the session or the changes that it asks for, how risky it is, and how long there is.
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

/// Why it was rejected, where it was.
fn rejection(request: &Brief) -> Option<String> {
    Some(&request.rejection).filter(|_| request.state == StateName::Rejected).and_then(|text| quoted(text))
}

/// With a capital and a full stop.
fn sentence(text: &str) -> String {
    let text = one_line(text, QUOTED);
    let mut chars = text.chars();
    let first = chars.next().map(|c| c.to_uppercase().collect::<String>()).unwrap_or_default();
    let stop = if text.ends_with(['.', '!', '?', '…']) { "" } else { "." };
    format!("{first}{}{stop}", chars.as_str())
}

/// The beginning of what somebody wrote; `None` where it is empty.
fn quoted(text: &str) -> Option<String> {
    let lines = text.lines().map(kept_line);
    let text = lines.take(40).collect::<Vec<_>>().join("\n");
    let cut = text.char_indices().nth(QUOTED).map(|(at, _)| format!("{}…", &text[..at]));
    Some(cut.unwrap_or(text)).filter(|text| !text.trim().is_empty())
}

/// A line of a text with its indentation, which code needs.
fn kept_line(line: &str) -> String {
    shown(line).trim_end().to_owned()
}
