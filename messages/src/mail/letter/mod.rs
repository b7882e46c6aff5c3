//! Letters: what somebody reads in their mail.
//!
//! A letter is first a [`Sheet`], which says what stands in it, and then text and HTML, which say the same. Everything
//! that people wrote is escaped in HTML and kept to one line in the subject, so that no letter has a header or a
//! link that somebody slipped in. Nothing is loaded from elsewhere.

mod account;
mod html;
mod sheet;
mod text;

use crate::brief::{Brief, SessionBrief};
use governance::Timestamp;
use governance::event::{EventKind, NotificationKind};
use governance::ids::MemberId;
use governance::request::StateName;
use governance::visible::one_line;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use governance::zone::Tz;
use sheet::Sheet;
use uuid::Uuid;

pub use account::{AccountNews, account_letter};

/// What a letter is composed with.
#[derive(Clone, Copy, Debug)]
pub struct Post<'a> {
    pub organization: &'a OrganizationRef,
    pub member: MemberId,
    /// The time zone of the organization.
    pub zone: Tz,
    /// The address at which people reach this server, without a slash at the end.
    pub public_url: &'a str,
    pub now: Timestamp,
}

impl Post<'_> {
    /// Where the reader chooses what they are told.
    pub fn preferences(&self) -> String {
        format!("{}/account#notifications", self.public_url)
    }
}

/// A notification as mail tells of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct News {
    pub kind: NotificationKind,
    /// Whether nothing is expected of the reader any more.
    pub handled: bool,
    /// What became of the request by what is told, to follow its number: "was approved".
    pub fate: Option<&'static str>,
    /// The number of the newest request that supersedes it, if one does.
    pub superseded_by: Option<u64>,
    /// "El requested your approval", "Approved by Bo. No action needed".
    pub sentence: String,
    /// Why the reader gets it: "You can approve this: Deploys needs 1 more from SRE". `None` where the sentence says it.
    pub why: Option<String>,
    /// What was written or reported with it, as it is quoted: a comment, the detail of a result.
    pub text: Option<String>,
    /// The request as it is now.
    pub request: Brief,
}

/// An alert as mail tells of it.
#[derive(Clone, Debug, PartialEq)]
pub struct AlertNews {
    pub event: EventView,
    /// The break-glass session that it belongs to.
    pub session: Option<SessionBrief>,
    /// The request for which approvals were bypassed, where it tells of that.
    pub bypassed: Option<Box<Brief>>,
}

/// What a letter tells.
#[derive(Clone, Debug, PartialEq)]
pub enum Tidings {
    News(News),
    /// More than a few at once, the oldest first.
    Digest(Vec<News>),
    Alert(AlertNews),
    /// That mail arrives.
    Test,
}

/// A letter, but for its addresses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// One line.
    pub subject: String,
    pub text: String,
    pub html: String,
    /// Letters with the same belong together: all about one request, or one break-glass session, to one member. Safe to
    /// stand in a message's id.
    pub thread: Option<String>,
    /// Where the reader chooses not to be told; `None` for what cannot be switched off.
    pub unsubscribe: Option<String>,
}

/// The longest subject, in characters.
const SUBJECT_MOST: usize = 180;

/// What stands above everything about break-glass.
const BREAK_GLASS: &str = t!(email.break_glass_banner);

/// Composes a letter.
pub fn letter(tidings: &Tidings, post: &Post<'_>) -> Letter {
    let sheet = Sheet::of(tidings, post);
    let thread = |about: &str, id: Uuid| format!("{about}.{}.{}", id.simple(), post.member.0.simple());
    Letter {
        subject: subject(tidings),
        text: text::render(&sheet),
        html: html::render(&sheet),
        thread: match tidings {
            Tidings::News(news) => Some(thread("request", news.request.id.0)),
            Tidings::Alert(alert) => alert.event.session.as_ref().map(|session| thread("session", session.id.0)),
            Tidings::Digest(_) | Tidings::Test => None,
        },
        unsubscribe: matches!(tidings, Tidings::News(_) | Tidings::Digest(_)).then(|| post.preferences()),
    }
}

/// What a letter is about, on one line: a line break would begin another header. It's short, so that a phone shows all of
/// it. Mail programs show letters together only if they have the same subject, so that of a request says nothing of what
/// happened: the letter begins with that.
fn subject(tidings: &Tidings) -> String {
    let (about, number) = match tidings {
        Tidings::News(news) => (news.request.headline(), format!(" (#{})", news.request.number)),
        Tidings::Digest(all) => (together(all), String::new()),
        Tidings::Alert(AlertNews { event, session, .. }) => {
            let about = session.as_ref().map_or_else(|| happening(event).to_owned(), |session| session.subject(event));
            (about, String::new())
        }
        Tidings::Test => (t!(email.test_subject).to_owned(), String::new()),
    };
    let about = one_line(&about, SUBJECT_MOST - number.len());
    format!("{about}{number}")
}

/// What a digest tells, counted.
fn together(all: &[News]) -> String {
    let waiting = all.iter().filter(|news| waits(news)).count();
    let superseded = all.iter().filter(|news| waits(news) && news.superseded_by.is_some()).count();
    let wait = match superseded {
        0 => requests_wait(waiting),
        superseded => t!(email.digest_superseded, waiting = requests_wait(waiting), count = superseded),
    };
    match (waiting, all.len() - waiting) {
        (0, others) => t!(email.digest_updates, count = others),
        (_, 0) => wait,
        (_, others) => t!(email.digest_waiting_and_updates, waiting = wait, count = others),
    }
}

/// What an alert tells of, in a few words.
fn happening(event: &EventView) -> &'static str {
    event.kind.map_or(t!(brief.unreadable_event), EventKind::title)
}

/// Whether it tells of a delegation, which is no danger.
fn is_of_delegation(event: &EventView) -> bool {
    event.kind.is_some_and(EventKind::is_of_delegation)
}

/// What to call an alert.
fn alert_word(event: &EventView) -> &'static str {
    if event.session.is_some() { BREAK_GLASS } else { t!(email.alert_banner) }
}

fn requests_wait(count: usize) -> String {
    t!(email.digest_waiting, count)
}

/// Whether the reader is still waited for.
fn waits(news: &News) -> bool {
    news.kind == NotificationKind::Waiting && !news.handled
}

/// What the letter tells of, after the request's number: "#42 needs your approval, superseded by #60".
fn title(news: &News) -> String {
    let newer = news.superseded_by.filter(|_| waits(news));
    let newer = newer.map(|newer| t!(email.superseded_by, number = newer)).unwrap_or_default();
    format!("#{} {}{newer}", news.request.number, happened(news))
}

/// What happened, to follow the request's number: what the letter tells of, and not what came of it since.
fn happened(news: &News) -> &'static str {
    if let Some(fate) = news.fate {
        return fate;
    }
    let pending = news.request.state == StateName::Pending;
    match news.kind {
        NotificationKind::Waiting if !news.handled => t!(email.needs_you),
        NotificationKind::Waiting => t!(email.no_longer_needs_you),
        NotificationKind::Escalated if news.handled => t!(email.no_longer_needs_approval),
        NotificationKind::Escalated if pending => t!(email.still_not_approved),
        NotificationKind::Expiring if pending => t!(email.expires_soon),
        NotificationKind::Lapsed if pending => t!(email.needs_approval_again),
        NotificationKind::Commented => t!(email.new_comment),
        NotificationKind::Escalated
        | NotificationKind::Expiring
        | NotificationKind::Lapsed
        | NotificationKind::Decided => news.request.fate(),
    }
}
