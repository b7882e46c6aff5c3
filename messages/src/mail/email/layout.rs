//! Builds an email's content, independent of its rendering as text or HTML.

use super::{
    AlertEmail, BREAK_GLASS_BANNER, EmailContext, MemberEmail, NotificationEmail, alert_banner, alert_title,
    digest_title, is_delegation_event, notification_title,
};
use crate::brief::{PayloadBrief, RequestBrief, format_timestamp};
use crate::outgoing::cloud_event::page_url;
use governance::evaluation::GroupedNeed;
use governance::event::to_plain_text;
use governance::request::StateName;
use governance::support::visible::{cut, one_line, sanitize};

/// The sender's name for emails that don't belong to an organization.
pub(super) const PRODUCT_NAME: &str = "Countersign";

/// The limit for quoted reasons and comments. The linked page shows the full text.
const MAX_QUOTE_CHARS: usize = 1_500;

const MAX_DIGEST_ITEMS: usize = 40;

/// The limit for a reason or comment in a digest.
const MAX_EXCERPT_CHARS: usize = 140;

/// The limit for a list line or a detail value.
pub(super) const MAX_LINE_CHARS: usize = 300;

const MAX_POLICY_CHANGES: usize = 10;

pub(super) const REASON_LABEL: &str = t!(email.reason);

/// An email's content, ready to render as text or HTML.
pub(super) struct EmailLayout {
    /// The organization's name, if the email belongs to one.
    pub(super) from: Option<String>,
    /// A warning banner at the top, for emails that must not look routine.
    pub(super) banner: Option<&'static str>,
    pub(super) title: String,
    /// A sentence that describes the event.
    pub(super) summary: String,
    /// Explains how the event concerns the recipient.
    pub(super) explanation: Option<String>,
    /// Text that a user wrote, such as a comment.
    pub(super) quote: Option<String>,
    /// Label and value pairs, shown as a table.
    pub(super) details: Vec<(&'static str, String)>,
    /// The entries of a digest.
    pub(super) items: Vec<DigestItem>,
    /// The number of digest entries that were left out.
    pub(super) omitted_count: usize,
    /// The label and URL of the main link.
    pub(super) link: (&'static str, String),
    /// Explains why the recipient gets the email, and that requests can't be decided by email.
    pub(super) footer: String,
    /// The label and URL of the notification settings.
    pub(super) settings: Option<(&'static str, String)>,
}

pub(super) struct DigestItem {
    pub(super) title: String,
    pub(super) summary: String,
    /// Details about the request, one per line.
    pub(super) lines: Vec<String>,
    pub(super) url: String,
}

/// The footer sentence that says that requests can't be decided by email.
const NO_DECISION_NOTE: &str = t!(email.no_decision);

impl EmailLayout {
    pub(super) fn new(content: &MemberEmail, context: &EmailContext<'_>) -> Self {
        let defaults = Self {
            from: Some(one_line(&context.organization.name, MAX_LINE_CHARS)),
            banner: None,
            title: String::new(),
            summary: String::new(),
            explanation: None,
            quote: None,
            details: Vec::new(),
            items: Vec::new(),
            omitted_count: 0,
            link: (t!(brief.open_product), context.public_url.to_owned()),
            footer: String::new(),
            settings: Some((t!(email.notification_settings), context.preferences_url())),
        };
        match content {
            MemberEmail::Notification(notification) => defaults.with_notification(notification, context),
            MemberEmail::Digest(notifications) => defaults.with_digest(notifications, context),
            MemberEmail::Alert(alert) => defaults.with_alert(alert, context),
            MemberEmail::Test => Self {
                title: t!(email.test_title).to_owned(),
                summary: t!(email.test_text).to_owned(),
                footer: t!(email.test_footer).to_owned(),
                ..defaults
            },
        }
    }

    fn with_notification(self, notification: &NotificationEmail, context: &EmailContext<'_>) -> Self {
        Self {
            banner: notification.request.is_break_glass_request().then_some(BREAK_GLASS_BANNER),
            title: notification_title(notification),
            summary: to_sentence(&notification.sentence),
            explanation: notification.explanation.as_deref().map(to_sentence),
            quote: notification.text.as_deref().and_then(to_quote).or_else(|| rejection_quote(&notification.request)),
            details: request_details(&notification.request, context),
            link: (t!(brief.open_request), notification.request.url.clone()),
            footer: t!(email.request_footer, setting = notification.kind.title(), no_decision = NO_DECISION_NOTE),
            ..self
        }
    }

    fn with_digest(self, notifications: &[NotificationEmail], context: &EmailContext<'_>) -> Self {
        let item = |notification: &NotificationEmail| DigestItem {
            title: one_line(
                &format!("#{} {}", notification.request.number, notification.request.headline()),
                MAX_LINE_CHARS,
            ),
            summary: one_line(&to_sentence(&notification.sentence), MAX_LINE_CHARS),
            lines: digest_lines(notification, context),
            url: notification.request.url.clone(),
        };
        Self {
            title: digest_title(notifications),
            summary: t!(email.digest_text).to_owned(),
            items: notifications.iter().take(MAX_DIGEST_ITEMS).map(item).collect(),
            omitted_count: notifications.len().saturating_sub(MAX_DIGEST_ITEMS),
            link: (t!(email.digest_button), format!("{}/approvals", context.public_url)),
            footer: t!(email.digest_footer, no_decision = NO_DECISION_NOTE),
            ..self
        }
    }

    fn with_alert(self, AlertEmail { event, session, bypassed }: &AlertEmail, context: &EmailContext<'_>) -> Self {
        let token = event.token.as_deref().map(|token| (t!(email.through), t!(email.through_token, token)));
        let about = (event.request.is_some() || session.is_none()).then(|| (t!(brief.about), event.subject.clone()));
        let when = (t!(email.when), format_timestamp(event.at, context.zone));
        let session_details = session.iter().flat_map(|session| session.details(context.zone));
        // A bypassed request and its session each have their own reason.
        let text = event.text.as_deref().and_then(|text| to_quote(&to_plain_text(event.kind, text)));
        let (quote, request_reason, session_reason) = match bypassed {
            Some(request) => (None, to_quote(&request.reason), text),
            None => (text, None, None),
        };
        let request_reason = request_reason.map(|reason| (t!(email.request_reason), reason));
        let session_reason = session_reason.map(|reason| (t!(email.session_reason), reason));
        let details = about
            .into_iter()
            .chain(request_reason)
            .chain(session_details)
            .chain(session_reason)
            .chain(token)
            .chain([when]);
        let link = match page_url(event, context.public_url) {
            Some(url) if event.request.is_some() => (t!(brief.open_request), url),
            Some(url) => (t!(brief.open_session), url),
            None => (t!(email.open_alerts), format!("{}/notifications/alerts", context.public_url)),
        };
        let footer = if is_delegation_event(event) { t!(email.delegation_footer) } else { t!(email.alert_footer) };
        Self {
            banner: (!is_delegation_event(event)).then_some(alert_banner(event)),
            title: alert_title(event).to_owned(),
            summary: to_sentence(&event.headline()),
            quote,
            details: details.map(shorten_detail).collect(),
            link,
            footer: footer.to_owned(),
            ..self
        }
    }
}

/// Returns a request's details: reason, changes, missing approvals, approvers, requester, action, target, risk and time
/// left.
fn request_details(request: &RequestBrief, context: &EmailContext<'_>) -> Vec<(&'static str, String)> {
    let missing = (!request.missing.is_empty()).then(|| GroupedNeed::format_lines(&request.missing).join(" · "));
    let approved = (!request.approved_by.is_empty()).then(|| request.approved_by.join(", "));
    let fact = |label: &'static str, fact: String| (label, one_line(&fact, MAX_LINE_CHARS));
    let rows = [
        to_quote(&request.reason).map(|reason| (REASON_LABEL, reason)),
        request.payload.as_ref().map(payload_detail),
        missing.map(|missing| (t!(email.still_needed), one_line(&missing, 4 * MAX_LINE_CHARS))),
        approved.map(|by| fact(t!(brief.approved_by), by)),
        Some(fact(t!(brief.requested_by), request.requester_label())),
        Some(fact(t!(brief.action), format!("{} ({})", request.action_name, request.action.key()))),
        Some(fact(t!(brief.target), request.target.clone())),
        Some(fact(t!(brief.risk), request.risk.into_str().to_owned())),
        request.time_left(context.now, context.zone).map(|left| fact(t!(email.time_left), left)),
    ];
    rows.into_iter().flatten().collect()
}

/// Returns the label and text for a requested session, or for a list of changes with one per line.
fn payload_detail(payload: &PayloadBrief) -> (&'static str, String) {
    match payload {
        PayloadBrief::Session(session) => (t!(brief.session), one_line(&session.describe(), 2 * MAX_LINE_CHARS)),
        PayloadBrief::Changes(lines) => {
            let listed = lines.iter().take(MAX_POLICY_CHANGES).map(|line| one_line(line, 2 * MAX_LINE_CHARS));
            let more = lines.len().saturating_sub(MAX_POLICY_CHANGES);
            let more = (more > 0).then(|| t!(email.and_more, count = more));
            (t!(email.changes), listed.chain(more).collect::<Vec<_>>().join("\n"))
        }
        PayloadBrief::Difference(lines) => {
            (t!(email.changes), lines.iter().map(|line| one_line(line, MAX_LINE_CHARS)).collect::<Vec<_>>().join("\n"))
        }
    }
}

/// Shortens a detail to one line. Reasons are left as they are, because they're already formatted as quotes.
fn shorten_detail((label, value): (&'static str, String)) -> (&'static str, String) {
    let is_reason = [t!(email.request_reason), t!(email.session_reason)].contains(&label);
    if is_reason { (label, value) } else { (label, one_line(&value, MAX_LINE_CHARS)) }
}

/// Returns the lines of a digest entry: the explanation, a comment, the payload summary, the reason, the risk and the
/// time left.
fn digest_lines(notification: &NotificationEmail, context: &EmailContext<'_>) -> Vec<String> {
    let request = &notification.request;
    let excerpt = |label: &str, text: &str| {
        let first = text.lines().map(|line| one_line(line, MAX_EXCERPT_CHARS)).find(|line| !line.is_empty());
        first.map(|line| format!("{label}: {line}"))
    };
    let comment = notification
        .text
        .clone()
        .or_else(|| rejection_quote(request))
        .and_then(|text| excerpt(t!(email.digest_said), &text));
    let risk = t!(email.digest_risk, risk = request.risk.into_str());
    let left = request.time_left(context.now, context.zone).map(|left| t!(email.digest_time_left, left));
    let risk = one_line(&format!("{risk}{}", left.unwrap_or_default()), MAX_LINE_CHARS);
    let payload = request.payload.iter().flat_map(|payload_brief| {
        let (label, detail) = payload_detail(payload_brief);
        let detail = match payload_brief {
            // One line has no room for the commits.
            PayloadBrief::Difference(_) => one_line(&payload_brief.split_lines().0.join("; "), MAX_LINE_CHARS),
            PayloadBrief::Session(_) | PayloadBrief::Changes(_) => detail,
        };
        detail.lines().map(|line| one_line(&format!("{label}: {line}"), MAX_LINE_CHARS)).collect::<Vec<_>>()
    });
    let explanation =
        notification.explanation.iter().map(|explanation| one_line(&to_sentence(explanation), MAX_LINE_CHARS));
    explanation.chain(comment).chain(payload).chain(excerpt(REASON_LABEL, &request.reason)).chain([risk]).collect()
}

/// Returns the reviewer's comment if the request was rejected.
fn rejection_quote(request: &RequestBrief) -> Option<String> {
    (request.state == StateName::Rejected).then_some(&request.rejection_comment).and_then(|text| to_quote(text))
}

/// Capitalizes the text, and adds a full stop if needed.
fn to_sentence(text: &str) -> String {
    let text = one_line(text, MAX_QUOTE_CHARS);
    let mut chars = text.chars();
    let first = chars.next().map(|c| c.to_uppercase().collect::<String>()).unwrap_or_default();
    let stop = if text.ends_with(['.', '!', '?', '…']) { "" } else { "." };
    format!("{first}{}{stop}", chars.as_str())
}

/// Truncates user text for quoting. Returns `None` if it's blank.
fn to_quote(text: &str) -> Option<String> {
    let lines = text.lines().map(sanitize_line);
    let text = lines.take(40).collect::<Vec<_>>().join("\n");
    Some(cut(&text, MAX_QUOTE_CHARS)).filter(|text| !text.trim().is_empty())
}

/// Sanitizes a line but keeps its indentation, which quoted code needs.
fn sanitize_line(line: &str) -> String {
    sanitize(line).trim_end().to_owned()
}
