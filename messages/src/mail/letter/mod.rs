//! Renders emails.
//!
//! Each email is first built as an [`EmailLayout`], and then rendered as text and as HTML with the same content. User
//! input is escaped in HTML and reduced to one line in the subject, so no one can inject a header or a link. Emails
//! load no remote content.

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

/// The recipient, organization and time that an email is rendered for.
#[derive(Clone, Copy, Debug)]
pub struct Post<'a> {
    pub organization: &'a OrganizationRef,
    pub member: MemberId,
    /// The organization's time zone.
    pub zone: Tz,
    /// The server's public URL, without a trailing slash.
    pub public_url: &'a str,
    pub now: Timestamp,
}

impl Post<'_> {
    /// Returns the URL of the recipient's notification settings.
    pub fn preferences(&self) -> String {
        format!("{}/account#notifications", self.public_url)
    }
}

/// The data for an email about one notification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct News {
    pub kind: NotificationKind,
    /// Whether the recipient no longer needs to act.
    pub handled: bool,
    /// The state change that the notification reports, as a phrase after the request's number: "was approved".
    pub fate: Option<&'static str>,
    /// The number of the newest request that supersedes this request, if any.
    pub superseded_by: Option<u64>,
    /// The notification's text: "El requested your approval", "Approved by Bo. No action needed".
    pub sentence: String,
    /// Explains why the recipient gets the email: "You can approve this: Deploys needs 1 more from SRE". `None` if
    /// `sentence` already does.
    pub why: Option<String>,
    /// Text to quote, such as a comment or a result's detail.
    pub text: Option<String>,
    /// The request's current state.
    pub request: Brief,
}

/// The data for an email about an alert.
#[derive(Clone, Debug, PartialEq)]
pub struct AlertNews {
    pub event: EventView,
    /// The break-glass session that the event belongs to.
    pub session: Option<SessionBrief>,
    /// The request whose approvals were bypassed, if the alert is about a bypass.
    pub bypassed: Option<Box<Brief>>,
}

/// The data for any email to a member of an organization.
#[derive(Clone, Debug, PartialEq)]
pub enum Tidings {
    News(News),
    /// Several notifications in one email, oldest first.
    Digest(Vec<News>),
    Alert(AlertNews),
    /// A test that checks whether email arrives.
    Test,
}

/// A rendered email, without its sender and recipient.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// Always a single line.
    pub subject: String,
    pub text: String,
    pub html: String,
    /// A key that groups one member's emails about the same request or break-glass session. Safe to use in a
    /// `Message-ID`.
    pub thread: Option<String>,
    /// The URL for turning these emails off. `None` if they can't be turned off.
    pub unsubscribe: Option<String>,
}

const SUBJECT_MOST: usize = 180;

/// The banner at the top of every email about break-glass.
const BREAK_GLASS: &str = t!(email.break_glass_banner);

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

/// Returns the subject, short enough for a phone. It's a single line, because a line break would start another header.
/// Mail clients only thread emails with equal subjects, so a request's subject omits the event, and the body starts
/// with it.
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

/// Returns a digest's title, which counts the waiting requests and the other updates.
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

fn happening(event: &EventView) -> &'static str {
    event.kind.map_or(t!(brief.unreadable_event), EventKind::title)
}

/// Returns whether the event is about a delegation. Those alerts get no warning banner.
fn is_of_delegation(event: &EventView) -> bool {
    event.kind.is_some_and(EventKind::is_of_delegation)
}

fn alert_word(event: &EventView) -> &'static str {
    if event.session.is_some() { BREAK_GLASS } else { t!(email.alert_banner) }
}

fn requests_wait(count: usize) -> String {
    t!(email.digest_waiting, count)
}

fn waits(news: &News) -> bool {
    news.kind == NotificationKind::Waiting && !news.handled
}

/// Returns a notification's title: "#42 needs your approval, superseded by #60".
fn title(news: &News) -> String {
    let newer = news.superseded_by.filter(|_| waits(news));
    let newer = newer.map(|newer| t!(email.superseded_by, number = newer)).unwrap_or_default();
    format!("#{} {}{newer}", news.request.number, happened(news))
}

/// Returns the phrase after the request's number. It describes the notification's event, not later changes to the
/// request.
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
