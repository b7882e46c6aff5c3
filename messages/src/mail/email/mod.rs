//! Renders emails.
//!
//! Each email is first built as an [`EmailLayout`], and then rendered as text and as HTML with the same content. User
//! input is escaped in HTML and reduced to one line in the subject, so no one can inject a header or a link. Emails
//! load no remote content.

mod account;
mod html;
mod layout;
mod text;

use crate::brief::{RequestBrief, SessionBrief};
use governance::Timestamp;
use governance::event::{EventKind, NotificationKind};
use governance::ids::MemberId;
use governance::request::StateName;
use governance::support::visible::one_line;
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use layout::EmailLayout;
use uuid::Uuid;

pub use account::{AccountEmail, render_account_email};

/// The recipient, organization and time that an email is rendered for.
#[derive(Clone, Copy, Debug)]
pub struct EmailContext<'a> {
    pub organization: &'a OrganizationRef,
    pub member: MemberId,
    /// The organization's time zone.
    pub zone: Tz,
    /// The server's public URL, without a trailing slash.
    pub public_url: &'a str,
    pub now: Timestamp,
}

impl EmailContext<'_> {
    pub fn preferences_url(&self) -> String {
        format!("{}/account#notifications", self.public_url)
    }
}

/// The data for an email about one notification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotificationEmail {
    pub kind: NotificationKind,
    /// Whether the recipient no longer needs to act.
    pub handled: bool,
    /// The state change that the notification reports, as a phrase after the request's number: "was approved".
    pub state_phrase: Option<&'static str>,
    /// The number of the newest request that supersedes this request, if any.
    pub superseded_by: Option<u64>,
    /// The notification's text: "El requested your approval", "Approved by Bo. No action needed".
    pub sentence: String,
    /// Explains why the recipient gets the email: "You can approve this: Deploys needs 1 more from SRE". `None` if
    /// `sentence` already does.
    pub explanation: Option<String>,
    /// Text to quote, such as a comment or a result's detail.
    pub text: Option<String>,
    /// The request's current state.
    pub request: RequestBrief,
}

/// The data for an email about an alert.
#[derive(Clone, Debug, PartialEq)]
pub struct AlertEmail {
    pub event: EventView,
    /// The break-glass session that the event belongs to.
    pub session: Option<SessionBrief>,
    /// The request whose approvals were bypassed, if the alert is about a bypass.
    pub bypassed: Option<Box<RequestBrief>>,
}

/// The data for any email to a member of an organization.
#[derive(Clone, Debug, PartialEq)]
pub enum MemberEmail {
    Notification(NotificationEmail),
    /// Several notifications in one email, oldest first.
    Digest(Vec<NotificationEmail>),
    Alert(AlertEmail),
    /// A test that checks whether email arrives.
    Test,
}

/// A rendered email, without its sender and recipient.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenderedEmail {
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

const MAX_SUBJECT_CHARS: usize = 180;

/// The banner at the top of every email about break-glass.
const BREAK_GLASS_BANNER: &str = t!(email.break_glass_banner);

pub fn render_email(content: &MemberEmail, context: &EmailContext<'_>) -> RenderedEmail {
    let layout = EmailLayout::new(content, context);
    let thread = |kind: &str, id: Uuid| format!("{kind}.{}.{}", id.simple(), context.member.0.simple());
    RenderedEmail {
        subject: subject(content),
        text: text::render(&layout),
        html: html::render(&layout),
        thread: match content {
            MemberEmail::Notification(notification) => Some(thread("request", notification.request.id.0)),
            MemberEmail::Alert(alert) => alert.event.session.as_ref().map(|session| thread("session", session.id.0)),
            MemberEmail::Digest(_) | MemberEmail::Test => None,
        },
        unsubscribe: matches!(content, MemberEmail::Notification(_) | MemberEmail::Digest(_))
            .then(|| context.preferences_url()),
    }
}

/// Returns the subject, short enough for a phone. It's a single line, because a line break would start another header.
/// Mail clients only thread emails with equal subjects, so a request's subject omits the event, and the body starts
/// with it.
fn subject(content: &MemberEmail) -> String {
    let (topic, number) = match content {
        MemberEmail::Notification(notification) => {
            (notification.request.headline(), format!(" (#{})", notification.request.number))
        }
        MemberEmail::Digest(all) => (digest_title(all), String::new()),
        MemberEmail::Alert(AlertEmail { event, session, .. }) => {
            let topic =
                session.as_ref().map_or_else(|| alert_title(event).to_owned(), |session| session.subject(event));
            (topic, String::new())
        }
        MemberEmail::Test => (t!(email.test_subject).to_owned(), String::new()),
    };
    let topic = one_line(&topic, MAX_SUBJECT_CHARS - number.len());
    format!("{topic}{number}")
}

/// Returns a digest's title, which counts the waiting requests and the other updates.
fn digest_title(notifications: &[NotificationEmail]) -> String {
    let waiting = notifications.iter().filter(|item| needs_recipient_approval(item)).count();
    let superseded =
        notifications.iter().filter(|item| needs_recipient_approval(item) && item.superseded_by.is_some()).count();
    let waiting_text = match superseded {
        0 => format_waiting_count(waiting),
        superseded => t!(email.digest_superseded, waiting = format_waiting_count(waiting), count = superseded),
    };
    match (waiting, notifications.len() - waiting) {
        (0, others) => t!(email.digest_updates, count = others),
        (_, 0) => waiting_text,
        (_, others) => t!(email.digest_waiting_and_updates, waiting = waiting_text, count = others),
    }
}

fn alert_title(event: &EventView) -> &'static str {
    event.title().unwrap_or(t!(brief.unreadable_event))
}

/// Returns whether the event is about a delegation. Those alerts get no warning banner.
fn is_delegation_event(event: &EventView) -> bool {
    event.kind.is_some_and(EventKind::is_delegation_event)
}

fn alert_banner(event: &EventView) -> &'static str {
    if event.session.is_some() { BREAK_GLASS_BANNER } else { t!(email.alert_banner) }
}

fn format_waiting_count(count: usize) -> String {
    t!(email.digest_waiting, count)
}

fn needs_recipient_approval(notification: &NotificationEmail) -> bool {
    notification.kind == NotificationKind::Waiting && !notification.handled
}

/// Returns a notification's title: "#42 needs your approval, superseded by #60".
fn notification_title(notification: &NotificationEmail) -> String {
    let newer = notification.superseded_by.filter(|_| needs_recipient_approval(notification));
    let newer = newer.map(|newer| t!(email.superseded_by, number = newer)).unwrap_or_default();
    format!("#{} {}{newer}", notification.request.number, event_phrase(notification))
}

/// Returns the phrase after the request's number. It describes the notification's event, not later changes to the
/// request.
fn event_phrase(notification: &NotificationEmail) -> &'static str {
    if let Some(phrase) = notification.state_phrase {
        return phrase;
    }
    let pending = notification.request.state == StateName::Pending;
    match notification.kind {
        NotificationKind::Waiting if !notification.handled => t!(email.needs_you),
        NotificationKind::Waiting => t!(email.no_longer_needs_you),
        NotificationKind::Escalated if notification.handled => t!(email.no_longer_needs_approval),
        NotificationKind::Escalated if pending => t!(email.still_not_approved),
        NotificationKind::Expiring if pending => t!(email.expires_soon),
        NotificationKind::Lapsed if pending => t!(email.needs_approval_again),
        NotificationKind::Commented => t!(email.new_comment),
        NotificationKind::Escalated
        | NotificationKind::Expiring
        | NotificationKind::Lapsed
        | NotificationKind::Decided => notification.request.state_phrase(),
    }
}
