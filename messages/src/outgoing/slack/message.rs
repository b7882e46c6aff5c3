//! Builds the Slack messages for events and test deliveries.

use super::super::cloud_event::page_url;
use super::super::event_text::{change_lines, event_comment, title};
use super::super::{Chat, EventMessage};
use super::rocket_chat::unescape;
use super::text::{LOOKALIKES, break_mentions, escape, escape_line, escape_quote, first_lines};
use crate::brief::{PayloadBrief, RequestBrief, format_timestamp};
use governance::Timestamp;
use governance::evaluation::GroupedNeed;
use governance::event::EventKind;
use governance::support::visible::{cut, one_line, sanitize};
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use serde_json::{Value, json};

/// Slack's limits for a header, a section and a section field (Block Kit reference).
pub(crate) const MAX_HEADER_CHARS: usize = 150;
pub(crate) const MAX_SECTION_CHARS: usize = 3_000;
const MAX_FIELD_CHARS: usize = 2_000;

/// Slack's limit for one section.
pub(crate) const MAX_FIELDS: usize = 10;

/// The limit for the fallback text, which notifications and Mattermost show instead of blocks.
const MAX_FALLBACK_CHARS: usize = 500;

/// The limit for quoted reasons and comments. The linked page shows the full text.
const MAX_QUOTE_CHARS: usize = 600;

const MAX_CHANGES: usize = 8;
const MAX_CHANGE_CHARS: usize = 300;

/// The limit for the line that lists one policy's missing approvals.
const MAX_REQUIREMENT_CHARS: usize = 600;

impl EventMessage<'_> {
    pub fn for_slack(&self, chat: Chat) -> Value {
        let Self { event, request, session, organization, zone, public_url, .. } = *self;
        let title = title(self);
        let said = event_comment(event, request).filter(|said| !said.trim().is_empty());
        let said = said.as_deref();
        let mut blocks = vec![header(&title), section(&actor_sentence(event))];
        blocks.extend(said.into_iter().flat_map(|said| quote_blocks(None, said)));
        let reason = request.map(|request| request.reason.as_str()).filter(|reason| !reason.is_empty());
        blocks.extend(reason.into_iter().flat_map(|reason| quote_blocks(Some(t!(chat.reason)), reason)));
        blocks.extend(request.and_then(changes_section));
        if let Some(request) = request.filter(|request| !request.missing.is_empty()) {
            let missing = bullet_list(GroupedNeed::format_lines(&request.missing).into_iter(), MAX_REQUIREMENT_CHARS);
            blocks.push(section(&t!(chat.still_needed, approvals = cut(&missing, MAX_SECTION_CHARS - 20))));
        }
        blocks.extend(request.map(|request| fields_section(request.details())));
        let timing: Vec<_> = self.timing.details().map(|(label, text)| (label, cut(&text, MAX_CHANGE_CHARS))).collect();
        blocks.extend(timing.chunks(MAX_FIELDS).map(|pairs| fields_section(pairs.to_vec())));
        blocks.extend(session.map(|session| fields_section(session.details(zone))));
        if request.is_none() && session.is_none() && !event.subject.is_empty() {
            blocks.push(section(&field(t!(brief.about), &event.subject)));
        }
        blocks.push(context_block(event.at, request, organization, zone));
        let link_label =
            if request.is_some() || event.session.is_none() { t!(brief.open_request) } else { t!(brief.open_session) };
        let link = page_url(event, public_url).map(|url| link(link_label, &url));
        blocks.extend(link.as_deref().map(section));
        let summary = Some(fallback_summary(event, request, said)).filter(|summary| !summary.is_empty());
        let fallback = escape_line(
            &[Some(title), summary].into_iter().flatten().collect::<Vec<_>>().join(": "),
            MAX_FALLBACK_CHARS,
        );
        build_body(chat, &fallback, link.as_deref(), blocks)
    }
}

pub fn test_message(webhook: &str, organization: &OrganizationRef, public_url: &str, chat: Chat) -> Value {
    let text = escape_line(&t!(chat.test_text, organization = organization.name, webhook), MAX_FALLBACK_CHARS);
    let link = link(t!(brief.open_product), public_url);
    let blocks = vec![header(t!(chat.test_title)), section(&t!(chat.test_body, text)), section(&link)];
    build_body(chat, &text, Some(&link), blocks)
}

/// Returns a sentence with the actor and their action.
fn actor_sentence(event: &EventView) -> String {
    let actor = escape_line(&event.actor_name(), 200);
    let label = match &event.token {
        Some(token) => t!(chat.actor_with_token, name = actor, token = escape_line(token, 200)),
        None => format!("*{actor}*"),
    };
    format!("{label} {}", escape(&event.sentence, MAX_SECTION_CHARS - 500))
}

/// Returns the text after the title in the fallback line.
fn fallback_summary(event: &EventView, request: Option<&RequestBrief>, comment: Option<&str>) -> String {
    match (event.kind, request) {
        (Some(EventKind::RequestOpened), Some(request)) => {
            let (who, risk, reason) = (request.requester_label(), request.risk.into_str(), &request.reason);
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
                Some(payload) => {
                    let (lines, _) = payload.split_lines();
                    let lines = lines.iter().map(|line| cut(line, MAX_CHANGE_CHARS)).collect::<Vec<_>>().join("; ");
                    let (lines, reason) = match reason.is_empty() {
                        true => (&*lines, String::new()),
                        false => (lines.strip_suffix('.').unwrap_or(&lines), t!(chat.short_reason, reason)),
                    };
                    t!(chat.short_changes, requester = who, risk, changes = lines, reason)
                }
                None => t!(chat.short_request, requester = who, risk, reason),
            }
        }
        (Some(EventKind::RequestApproved), Some(request)) if !request.approved_by.is_empty() => {
            t!(chat.short_approved, approvers = request.approved_by.join(", "))
        }
        // The title already names the reviewer and the verdict.
        (Some(EventKind::RequestReviewed), Some(_)) => comment.unwrap_or_default().to_owned(),
        (_, None) if event.session.is_some() => comment.unwrap_or_default().to_owned(),
        _ => [Some(event.headline().as_str()), comment].into_iter().flatten().collect::<Vec<_>>().join(": "),
    }
}

/// Builds the JSON body: the fallback line with its link, plus the blocks except for Rocket.Chat.
fn build_body(chat: Chat, line: &str, link: Option<&str>, blocks: Vec<Value>) -> Value {
    let with_link = |line: &str| link.map_or_else(|| line.to_owned(), |link| format!("{line} {link}"));
    match chat {
        Chat::RocketChat => json!({ "text": with_link(&unescape(line)) }),
        Chat::Auto | Chat::Slack => json!({ "text": with_link(line), "blocks": blocks }),
    }
}

/// Builds the section that lists the requested changes.
fn changes_section(request: &RequestBrief) -> Option<Value> {
    let list = bullet_list(change_lines(request, MAX_CHANGES)?.into_iter(), MAX_CHANGE_CHARS);
    Some(section(&t!(chat.changes, changes = cut(&list, MAX_SECTION_CHARS - 20))))
}

/// Formats a bullet list, and truncates each line to `max_chars`.
fn bullet_list(lines: impl Iterator<Item = String>, max_chars: usize) -> String {
    lines.map(|item| format!("• {}", escape_line(&item, max_chars))).collect::<Vec<_>>().join("\n")
}

fn fields_section(pairs: impl IntoIterator<Item = (&'static str, String)>) -> Value {
    let field = |(label, text): (&str, String)| json!({ "type": "mrkdwn", "text": field(label, &text) });
    json!({ "type": "section", "fields": pairs.into_iter().map(field).collect::<Vec<_>>() })
}

fn field(label: &str, text: &str) -> String {
    format!("*{label}*\n{}", escape_line(text, MAX_FIELD_CHARS - 50))
}

/// Builds the footer with the organization, the event's time and the request's deadline.
fn context_block(at: Timestamp, request: Option<&RequestBrief>, organization: &OrganizationRef, zone: Tz) -> Value {
    let mut parts = vec![escape_line(&organization.name, 200), format_timestamp(at, zone)];
    if let Some(ends) = request.and_then(|request| request.ends_at) {
        parts.push(t!(chat.expires_on, when = format_timestamp(ends, zone)));
    }
    json!({ "type": "context", "elements": [{ "type": "mrkdwn", "text": parts.join("  ·  ") }] })
}

/// Builds a header block. Its text is plain, so it needs no escaping.
fn header(text: &str) -> Value {
    json!({ "type": "header", "text": { "type": "plain_text", "text": one_line(text, MAX_HEADER_CHARS) } })
}

/// Builds the blocks that quote user text below a label. Slack can't escape formatting characters, so text that
/// contains any is sent as plain text instead of a quote.
fn quote_blocks(label: Option<&str>, text: &str) -> Vec<Value> {
    let marked = escape_quote(text, MAX_QUOTE_CHARS);
    if !marked.contains(LOOKALIKES) {
        let label = label.map(|label| format!("{label}\n")).unwrap_or_default();
        return vec![section(&format!("{label}{marked}"))];
    }
    let lines: Vec<_> = first_lines(text.trim_start_matches('\n')).map(sanitize).collect();
    let plain = break_mentions(&cut(&lines.join("\n"), MAX_QUOTE_CHARS));
    let plain = json!({ "type": "section", "text": { "type": "plain_text", "text": plain, "emoji": false } });
    label.map(section).into_iter().chain([plain]).collect()
}

fn section(mrkdwn: &str) -> Value {
    json!({ "type": "section", "text": { "type": "mrkdwn", "text": mrkdwn } })
}

/// Formats a link for Slack and Mattermost. Avoids buttons, because Slack can show a warning on any button if the app
/// doesn't handle interactions.
pub(crate) fn link(label: &str, url: &str) -> String {
    format!("<{}|{label}>", url.replace('&', "&amp;").replace('<', "%3C").replace('>', "%3E").replace('|', "%7C"))
}
