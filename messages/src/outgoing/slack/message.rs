//! Builds the Slack messages for events and test deliveries.

use super::super::Chat;
use super::super::cloud_event::page;
use super::rocket_chat::unescaped;
use super::text::{LOOKALIKES, QUOTED_LINES, fitted, line, quote};
use crate::brief::{Brief, PayloadBrief, SessionBrief, instant_in_words};
use governance::Timestamp;
use governance::evaluation::Need;
use governance::event::{EventKind, written};
use governance::request::StateName;
use governance::visible::{cut, one_line, shown};
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use governance::zone::Tz;
use serde_json::{Value, json};

/// Slack's limits for a header, a section and a section field (Block Kit reference).
const HEADER: usize = 150;
const SECTION: usize = 3_000;
const FIELD: usize = 2_000;

/// The limit for the fallback text, which notifications and Mattermost show instead of blocks.
const PLAIN: usize = 500;

/// The limit for quoted reasons and comments. The linked page shows the full text.
const QUOTED: usize = 600;

const CHANGES: usize = 8;
const CHANGE: usize = 300;

/// The limit for the line that lists one policy's missing approvals.
const NEED: usize = 600;

/// Builds the message for an event. `request` and `session` are the current state of the event's request and session.
/// If the channel doesn't subscribe to rejections, pass an empty `rejection_comment`, so that the review's message
/// quotes it instead. `public_url` has no trailing slash.
pub fn message(
    event: &EventView,
    request: Option<&Brief>,
    session: Option<&SessionBrief>,
    organization: &OrganizationRef,
    zone: Tz,
    public_url: &str,
    chat: Chat,
) -> Value {
    let title = title(event, request, session, zone);
    let said = said(event, request).filter(|said| !said.trim().is_empty());
    let said = said.as_deref();
    let mut blocks = vec![header(&title), section(&says(event))];
    blocks.extend(said.into_iter().flat_map(|said| quoted(None, said)));
    let reason = request.map(|request| request.reason.as_str()).filter(|reason| !reason.is_empty());
    blocks.extend(reason.into_iter().flat_map(|reason| quoted(Some(t!(chat.reason)), reason)));
    blocks.extend(request.and_then(changes));
    if let Some(request) = request.filter(|request| !request.missing.is_empty()) {
        let missing = listed(Need::in_words(&request.missing).into_iter(), NEED);
        blocks.push(section(&t!(chat.still_needed, approvals = cut(&missing, SECTION - 20))));
    }
    blocks.extend(request.map(of_request));
    blocks.extend(session.map(|session| fields(session.facts(zone))));
    if request.is_none() && session.is_none() && !event.subject.is_empty() {
        blocks.push(section(&field(t!(brief.about), &event.subject)));
    }
    blocks.push(context(event.at, request, organization, zone));
    let words = if request.is_some() { t!(brief.open_request) } else { t!(brief.open_session) };
    let link = page(event, public_url).map(|url| link(words, &url));
    blocks.extend(link.as_deref().map(section));
    let more = Some(in_short(event, request, said)).filter(|more| !more.is_empty());
    let plain = line(&[Some(title), more].into_iter().flatten().collect::<Vec<_>>().join(": "), PLAIN);
    posted(chat, &plain, link.as_deref(), blocks)
}

/// Builds the message for a test delivery.
pub fn test_message(webhook: &str, organization: &OrganizationRef, public_url: &str, chat: Chat) -> Value {
    let text = line(&t!(chat.test_text, organization = organization.name, webhook), PLAIN);
    let link = link(t!(brief.open_product), public_url);
    let blocks = vec![header(t!(chat.test_title)), section(&t!(chat.test_body, text)), section(&link)];
    posted(chat, &text, Some(&link), blocks)
}

/// Returns a title that identifies the event and its subject: "#42 needs approval: Deploy api / production".
fn title(event: &EventView, request: Option<&Brief>, session: Option<&SessionBrief>, zone: Tz) -> String {
    let Some(kind) = event.kind else { return t!(chat.unreadable_event, subject = event.subject) };
    // Break-glass must stand out, even to someone who only reads the title.
    let asked = request.is_some_and(Brief::asks_for_session);
    let hazard = if event.session.is_some() || asked { t!(chat.break_glass_prefix) } else { "" };
    let Some(request) = request else {
        return match session {
            Some(session) => format!("{hazard}{}", session.headline(event, zone)),
            None => format!("{hazard}{}: {}", kind.title(), event.subject),
        };
    };
    let did = match kind {
        // "Bo approved #42: Deploy api", "Bo approved for Ana, confirmed with a code: #42 Deploy api".
        EventKind::RequestReviewed => {
            let says_more = ["onBehalfOf", "confirmed"].iter().any(|name| event.detail.get(name).is_some());
            let joints = if says_more { (":", "") } else { ("", ":") };
            let (who, number, what) = (event.headline(), request.number, request.headline());
            return format!("{hazard}{who}{} #{number}{} {what}", joints.0, joints.1);
        }
        EventKind::RequestOpened if request.missing.is_empty() => t!(chat.opened).to_owned(),
        EventKind::RequestOpened => t!(chat.needs_approval).to_owned(),
        EventKind::RequestReopened => t!(chat.needs_approval_again).to_owned(),
        EventKind::RequestEscalated => t!(chat.escalated).to_owned(),
        EventKind::RequestNudged | EventKind::RequestReminded => t!(chat.still_needs_approval).to_owned(),
        other => match other.brings() {
            Some(state) => state.phrase().to_owned(),
            None => format!("({})", other.title().to_lowercase()),
        },
    };
    format!("{hazard}#{} {did}: {}", request.number, request.headline())
}

/// Returns the comment or result detail to quote. Omits a request's reason, which has its own block, and a rejecting
/// review's comment, which the rejection's message quotes.
fn said(event: &EventView, request: Option<&Brief>) -> Option<String> {
    let text = event.text.as_deref().map(|text| written(event.kind, text));
    match (event.kind, request) {
        (Some(EventKind::RequestOpened), _) => None,
        (Some(EventKind::RequestRejected), Some(request)) => Some(request.rejection.clone()),
        (Some(EventKind::RequestReviewed), Some(request)) => {
            text.filter(|text| request.state != StateName::Rejected || *text != request.rejection)
        }
        _ => text,
    }
}

/// Returns a sentence with the actor and their action.
fn says(event: &EventView) -> String {
    let who = line(&event.who(), 200);
    let by = match &event.token {
        Some(token) => t!(chat.actor_with_token, name = who, token = line(token, 200)),
        None => format!("*{who}*"),
    };
    format!("{by} {}", fitted(&event.sentence, SECTION - 500))
}

/// Returns the text after the title in the fallback line.
fn in_short(event: &EventView, request: Option<&Brief>, said: Option<&str>) -> String {
    match (event.kind, request) {
        (Some(EventKind::RequestOpened), Some(request)) => {
            let (who, risk, reason) = (request.who(), request.risk.word(), &request.reason);
            match &request.payload {
                Some(PayloadBrief::Session(session)) => {
                    t!(
                        chat.short_session,
                        actions = session.actions,
                        duration = session.length,
                        requester = who,
                        risk,
                        reason
                    )
                }
                Some(PayloadBrief::Changes(lines) | PayloadBrief::Difference(lines)) => {
                    let lines = lines.iter().map(|line| cut(line, CHANGE)).collect::<Vec<_>>().join("; ");
                    let reason = if reason.is_empty() { String::new() } else { t!(chat.short_reason, reason) };
                    t!(chat.short_changes, requester = who, risk, changes = lines, reason)
                }
                None => t!(chat.short_request, requester = who, risk, reason),
            }
        }
        (Some(EventKind::RequestApproved), Some(request)) if !request.approved_by.is_empty() => {
            t!(chat.short_approved, approvers = request.approved_by.join(", "))
        }
        // The title already names the reviewer and the verdict.
        (Some(EventKind::RequestReviewed), Some(_)) => said.unwrap_or_default().to_owned(),
        (_, None) if event.session.is_some() => said.unwrap_or_default().to_owned(),
        _ => [Some(event.headline().as_str()), said].into_iter().flatten().collect::<Vec<_>>().join(": "),
    }
}

/// Builds the JSON body: the fallback line with its link, plus the blocks except for Rocket.Chat.
fn posted(chat: Chat, line: &str, link: Option<&str>, blocks: Vec<Value>) -> Value {
    let with_link = |line: &str| link.map_or_else(|| line.to_owned(), |link| format!("{line} {link}"));
    match chat {
        Chat::RocketChat => json!({ "text": with_link(&unescaped(line)) }),
        Chat::Auto | Chat::Slack => json!({ "text": with_link(line), "blocks": blocks }),
    }
}

fn of_request(request: &Brief) -> Value {
    let approved = (!request.approved_by.is_empty()).then(|| (t!(brief.approved_by), request.approved_by.join(", ")));
    let each = [
        (t!(brief.requested_by), request.who()),
        (t!(brief.action), format!("{} ({})", request.action_name, request.action.key())),
        (t!(brief.target), request.target.clone()),
        (t!(brief.risk), request.risk.word().to_owned()),
    ];
    let session = match &request.payload {
        Some(PayloadBrief::Session(session)) => Some((t!(brief.session), session.in_words())),
        _ => None,
    };
    fields(each.into_iter().chain(session).chain(approved))
}

/// Builds the section that lists the requested changes.
fn changes(request: &Brief) -> Option<Value> {
    let Some(PayloadBrief::Changes(lines) | PayloadBrief::Difference(lines)) = &request.payload else { return None };
    let more = lines.len().saturating_sub(CHANGES);
    let more = (more > 0).then(|| t!(chat.and_more, count = more));
    let told = listed(lines.iter().take(CHANGES).cloned().chain(more), CHANGE);
    Some(section(&t!(chat.changes, changes = told)))
}

/// Formats a bullet list, and truncates each line to `max_chars`.
fn listed(lines: impl Iterator<Item = String>, most: usize) -> String {
    lines.map(|each| format!("• {}", line(&each, most))).collect::<Vec<_>>().join("\n")
}

fn fields(each: impl IntoIterator<Item = (&'static str, String)>) -> Value {
    let field = |(label, text): (&str, String)| json!({ "type": "mrkdwn", "text": field(label, &text) });
    json!({ "type": "section", "fields": each.into_iter().map(field).collect::<Vec<_>>() })
}

fn field(label: &str, text: &str) -> String {
    format!("*{label}*\n{}", line(text, FIELD - 50))
}

/// Builds the footer with the organization, the event's time and the request's deadline.
fn context(at: Timestamp, request: Option<&Brief>, organization: &OrganizationRef, zone: Tz) -> Value {
    let mut says = vec![line(&organization.name, 200), instant_in_words(at, zone)];
    if let Some(ends) = request.and_then(|request| request.ends_at) {
        says.push(t!(chat.expires_on, when = instant_in_words(ends, zone)));
    }
    json!({ "type": "context", "elements": [{ "type": "mrkdwn", "text": says.join("  ·  ") }] })
}

/// Builds a header block. Its text is plain, so it needs no escaping.
fn header(text: &str) -> Value {
    json!({ "type": "header", "text": { "type": "plain_text", "text": one_line(text, HEADER) } })
}

/// Builds the blocks that quote user text below a label. Slack can't escape formatting characters, so text that
/// contains any is sent as plain text instead of a quote.
fn quoted(label: Option<&str>, text: &str) -> Vec<Value> {
    let marked = quote(text, QUOTED);
    if !marked.contains(LOOKALIKES) {
        let label = label.map(|label| format!("{label}\n")).unwrap_or_default();
        return vec![section(&format!("{label}{marked}"))];
    }
    let lines: Vec<_> = text.trim_start_matches('\n').lines().take(QUOTED_LINES).map(shown).collect();
    // Slack doesn't parse mentions in plain text. The zero-width space is a second safeguard.
    let plain = cut(&lines.join("\n"), QUOTED).replace("<!", "<\u{200b}!").replace("<@", "<\u{200b}@");
    let plain = json!({ "type": "section", "text": { "type": "plain_text", "text": plain, "emoji": false } });
    label.map(section).into_iter().chain([plain]).collect()
}

fn section(mrkdwn: &str) -> Value {
    json!({ "type": "section", "text": { "type": "mrkdwn", "text": mrkdwn } })
}

/// Formats a link for Slack and Mattermost. Avoids buttons, because Slack can show a warning on any button if the app
/// doesn't handle interactions.
fn link(words: &str, url: &str) -> String {
    format!("<{}|{words}>", url.replace('&', "&amp;").replace('<', "%3C").replace('>', "%3E").replace('|', "%7C"))
}
