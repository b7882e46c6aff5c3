//! Messages for a channel of Microsoft Teams, as Adaptive Cards for a workflow's webhook.
//!
//! All text is in `TextRun` elements, which Teams shows without Markdown, so it can't hide a link. A card mentions
//! only the people that it lists separately, and these list no one.

use super::EventMessage;
use super::cloud_event::page_url;
use super::event_text::{change_lines, event_comment, shorten_list, title};
use crate::brief::format_timestamp;
use governance::evaluation::GroupedNeed;
use governance::request::StateName;
use governance::support::visible::one_line;
use governance::wire::accounts::OrganizationRef;
use serde_json::{Value, json};

// Together, these limits keep a card below the 28 KB that Teams accepts.
const MAX_LINE_CHARS: usize = 200;
const MAX_QUOTE_CHARS: usize = 500;
const MAX_LIST_LINES: usize = 8;

impl EventMessage<'_> {
    pub fn for_teams(&self) -> Value {
        let Self { event, request, session, organization, zone, public_url, .. } = *self;
        let mut body = vec![heading(&title(self)), paragraph(&event.headline(), MAX_QUOTE_CHARS)];
        let comment = event_comment(event, request).filter(|comment| !comment.trim().is_empty());
        body.extend(comment.map(|comment| paragraph(&t!(teams.quote, comment), MAX_QUOTE_CHARS)));
        let mut footer = vec![organization.name.clone(), format_timestamp(event.at, zone)];
        if let Some(request) = request {
            body.extend(
                (!request.reason.is_empty()).then(|| detail(t!(teams.reason), &request.reason, MAX_QUOTE_CHARS)),
            );
            body.extend(change_lines(request, MAX_LIST_LINES).map(|lines| list(t!(teams.changes), lines.iter())));
            if !request.missing.is_empty() {
                let lines = GroupedNeed::format_lines(&request.missing);
                let (shown, more) = shorten_list(&lines, MAX_LIST_LINES);
                body.push(list(t!(teams.still_needed), shown.iter().chain(&more)));
            }
            body.push(details(request.details().into_iter().chain(self.timing.details())));
            footer.extend(request.ends_at.map(|ends| t!(chat.expires_on, when = format_timestamp(ends, zone))));
        } else if session.is_none() && !event.subject.is_empty() {
            body.push(detail(t!(brief.about), &event.subject, MAX_LINE_CHARS));
        }
        body.extend(session.map(|session| details(session.details(zone))));
        body.push(block([styled(run(&footer.join(" · "), MAX_LINE_CHARS), "isSubtle", true.into())]));
        let label = match request {
            Some(request) if request.state == StateName::Pending => t!(teams.decide),
            Some(_) => t!(brief.open_request),
            None => t!(brief.open_session),
        };
        message(&body, page_url(event, public_url).as_deref().map(|url| (label, url)))
    }
}

pub fn test_message(webhook: &str, organization: &OrganizationRef, public_url: &str) -> Value {
    let text = t!(chat.test_body, text = t!(chat.test_text, organization = organization.name, webhook));
    let body = [heading(t!(chat.test_title)), paragraph(&text, MAX_QUOTE_CHARS)];
    message(&body, Some((t!(brief.open_product), public_url)))
}

fn message(body: &[Value], link: Option<(&str, &str)>) -> Value {
    let action = |(title, url): (&str, &str)| json!({ "type": "Action.OpenUrl", "title": title, "url": url });
    let card = json!({
        "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
        "type": "AdaptiveCard",
        "version": "1.4",
        "msteams": { "width": "Full" },
        "body": body,
        "actions": link.into_iter().map(action).collect::<Vec<_>>(),
    });
    json!({
        "type": "message",
        "attachments": [{ "contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": null, "content": card }],
    })
}

/// Builds one line of text. A zero-width space disables `{{DATE(…)}}`, the only markup that applies here.
fn run(text: &str, max_chars: usize) -> Value {
    json!({ "type": "TextRun", "text": one_line(text, max_chars).replace("{{", "{\u{200b}{") })
}

fn styled(mut element: Value, property: &str, value: Value) -> Value {
    element[property] = value;
    element
}

fn bold(text: &str) -> Value {
    json!({ "type": "TextRun", "text": text, "weight": "Bolder" })
}

fn block(runs: impl IntoIterator<Item = Value>) -> Value {
    json!({ "type": "RichTextBlock", "inlines": runs.into_iter().collect::<Vec<_>>() })
}

fn heading(text: &str) -> Value {
    block([styled(styled(run(text, MAX_LINE_CHARS), "weight", "Bolder".into()), "size", "Medium".into())])
}

fn paragraph(text: &str, max_chars: usize) -> Value {
    block([run(text, max_chars)])
}

fn detail(label: &str, text: &str, max_chars: usize) -> Value {
    block([bold(&format!("{label}: ")), run(text, max_chars)])
}

/// Stacks blocks without space between them.
fn group(blocks: impl Iterator<Item = Value>) -> Value {
    let items: Vec<_> = blocks.map(|block| styled(block, "spacing", "None".into())).collect();
    json!({ "type": "Container", "items": items })
}

fn details(pairs: impl IntoIterator<Item = (&'static str, String)>) -> Value {
    group(pairs.into_iter().map(|(label, text)| detail(label, &text, MAX_LINE_CHARS)))
}

fn list<'a>(label: &str, lines: impl Iterator<Item = &'a String>) -> Value {
    let lines = lines.map(|line| paragraph(&format!("• {line}"), MAX_LINE_CHARS));
    group(std::iter::once(block([bold(label)])).chain(lines))
}
