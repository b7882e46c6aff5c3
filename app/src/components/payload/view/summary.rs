//! The summary of a payload's changes, with its dangers first.

use governance::ids::RequestId;
use governance::payloads::change_summary::{ChangeSummary, Heading, PayloadFormat, SummaryLine, without_advice};
use governance::payloads::comparison::Comparison;
use governance::payloads::danger::{Danger, Doubt};
use governance::wire::requests::RequestWithContext;
use leptos::prelude::*;
use reader::LineKind;
use words::view;

use super::super::rendered::RenderedPayload;
use crate::components::plain_text::render_with_links;
use crate::components::requests::draft::KeepsDraft;
use crate::kit::{Badge, Glyph, Icon, Tone, VisuallyHidden};

/// Further dangers are folded, because they wouldn't fit on the screen of a phone.
const MAX_DANGER_LINES: usize = 12;
/// Ordinary changes fill the list up to this length.
const MIN_LINES: usize = 4;

/// A summary with the URL of each line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkedSummary {
    summary: ChangeSummary,
    /// The requests that have this summary, on a page that shows several: "#4, #5".
    requests: Option<String>,
    followers: VersionFollowers,
}

/// The labels and annotations that follow a release's new version.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct VersionFollowers {
    lines: Vec<SummaryLine>,
    count: usize,
}

impl VersionFollowers {
    pub fn render(&self, format: PayloadFormat) -> Option<AnyView> {
        let title = t!(release.followers, count = self.count);
        (self.count > 0).then(|| folded_lines(title, &Vec::from_iter(&self.lines), format))
    }
}

/// Links the lines of a stored summary to the payload. If that still reads as it did, they also get the values that only
/// the page can name, and the labels that follow the version are returned.
pub(super) fn link_summary(summary: &mut ChangeSummary, payload: &RenderedPayload) -> VersionFollowers {
    let is_current = payload.summary.as_ref().is_some_and(|current| current.lines == summary.lines);
    let mut followers = VersionFollowers::default();
    if is_current && let Some(page) = &payload.page_summary {
        summary.lines.clone_from(&page.summary.lines);
        summary.more = page.summary.more;
        followers = VersionFollowers { lines: page.followers.clone(), count: page.follower_count };
    }
    link_lines(&mut summary.lines, payload);
    link_lines(&mut followers.lines, payload);
    followers
}

impl LinkedSummary {
    pub fn new(mut summary: ChangeSummary, payload: &RenderedPayload) -> Self {
        let followers = link_summary(&mut summary, payload);
        Self { summary, requests: None, followers }
    }

    /// Returns the distinct summaries of several requests. Each links to the page of its first request.
    pub fn from_requests(requests: Vec<RequestWithContext>) -> Vec<Self> {
        let mut groups: Vec<(ChangeSummary, RequestId, Vec<String>)> = Vec::new();
        for RequestWithContext { view, context, .. } in requests {
            let (id, number) = (view.id, view.number);
            let compared = context.comparison.map(|comparison| {
                let summary = comparison.shown_summary();
                ChangeSummary { headline: format!("{} {}", comparison.heading(false), summary.headline), ..summary }
            });
            let Some(summary) = compared.or(view.payload.summary) else { continue };
            match groups.iter_mut().find(|(known, ..)| *known == summary) {
                Some((.., numbers)) => numbers.push(format!("#{number}")),
                None => groups.push((summary, id, vec![format!("#{number}")])),
            }
        }
        let link = |(mut summary, id, numbers): (ChangeSummary, RequestId, Vec<String>)| {
            summary.lines.iter_mut().for_each(|line| line.line = format!("/approvals/{id}?line={0}#{0}", line.line));
            Self { summary, requests: Some(numbers.join(", ")), followers: VersionFollowers::default() }
        };
        groups.into_iter().map(link).collect()
    }
}

pub(super) fn link_lines(lines: &mut [SummaryLine], payload: &RenderedPayload) {
    lines.iter_mut().for_each(|line| line.line = payload.link_to(&line.line));
}

#[component]
pub fn ChangeSummaryCard(
    summary: LinkedSummary,
    /// Whether the user is the requester, who gets advice on sending a better payload.
    #[prop(optional)]
    is_own: bool,
    /// The line below the headline, with the links to the commit and the run.
    #[prop(optional_no_strip)]
    source: Option<AnyView>,
    #[prop(optional_no_strip)] commits: Option<AnyView>,
    /// Why the release isn't compared with the last deployment. Only for a payload without `before`.
    #[prop(optional_no_strip)]
    not_compared: Option<String>,
) -> impl IntoView {
    let LinkedSummary { mut summary, requests, followers } = summary;
    if not_compared.is_some() {
        summary.remove_no_before_note();
    }
    let not_compared = not_compared.map(|reason| t!(payload.not_compared, reason));
    // Among several summaries, the headline also says what each is compared with.
    let heading = if requests.is_none() { summary.heading() } else { Heading::default() };
    let title = if requests.is_none() { heading.text.clone() } else { summary.headline.clone() };
    let object = heading_object(&heading);
    let source = (object.is_some() || source.is_some())
        .then(|| view! { <p class="row-meta changes-source">{object} {source}</p> });
    summary.lines.retain(|line| !heading.lines.contains(line));
    let id = requests.is_none().then_some("summary");
    let requests = requests.map(|numbers| view! { " " <span class="font-normal text-muted">{numbers}</span> });
    let notes = note_list(&summary, is_own);
    if summary.format == PayloadFormat::Text {
        return view! { <div id=id class="changes-unread">{source} {notes}</div> }.into_any();
    }
    view! {
        <section id=id class=card_class(&summary)>
            <h2><VisuallyHidden>{t!(payload.summary_label)}</VisuallyHidden> {title} {requests}</h2>
            {source}
            {change_list(&summary, MIN_LINES)}
            {not_compared.map(|text| note(text.into_any(), true))}
            {notes}
            {commits}
            {followers.render(summary.format)}
        </section>
    }
    .into_any()
}

/// Renders the object whose changes the heading names.
pub(super) fn heading_object(heading: &Heading) -> Option<AnyView> {
    let object = heading.object.clone()?;
    Some(view! { <span><bdi>{object}</bdi></span> }.into_any())
}

pub(super) const fn card_class(summary: &ChangeSummary) -> &'static str {
    if summary.dangers.is_empty() { "changes" } else { "changes changes-dangerous" }
}

/// A note with advice is about a usual payload that Countersign can't judge, so it's no warning.
pub(super) fn note_list(summary: &ChangeSummary, is_own: bool) -> Vec<AnyView> {
    let render = |text: &String| match without_advice(text) {
        Some(_) if is_own => note(render_with_links(text).into_any(), false),
        Some(reason) => note(t!(payload.not_checked, reason).into_any(), false),
        None => note(render_with_links(text).into_any(), summary.doubt == Some(Doubt::Unreadable)),
    };
    summary.notes.iter().map(render).collect()
}

fn note(text: AnyView, is_warning: bool) -> AnyView {
    let (class, glyph) =
        if is_warning { ("changes-note changes-warning", Glyph::CircleAlert) } else { ("changes-note", Glyph::Info) };
    view! { <p class=class><Icon glyph /><span class="min-w-0 wrap-anywhere">{text}</span></p> }.into_any()
}

/// Lists the dangers, fills the list up to `min_lines` with other changes, and folds the rest.
pub(super) fn change_list(summary: &ChangeSummary, min_lines: usize) -> AnyView {
    let dangerous = summary.lines.iter().filter(|line| !line.dangers.is_empty()).count();
    // A fold would take as much room as a single line.
    let min_lines = if summary.lines.len() == min_lines + 1 && summary.more == 0 { min_lines + 1 } else { min_lines };
    let (first, rest) = summary.split_lines(dangerous.clamp(min_lines, MAX_DANGER_LINES));
    let unlisted =
        (summary.more > 0).then(|| view! { <p class="changes-note">{t!(payload.and_more, count = summary.more)}</p> });
    let more = if rest.is_empty() {
        unlisted.into_any()
    } else {
        let warning = (dangerous > MAX_DANGER_LINES).then_some(t!(payload.more_dangerous));
        view! {
            <details>
                <summary><Icon glyph=Glyph::ChevronRight /><span>{describe_rest(summary, &rest)} {warning}</span></summary>
                {line_list(&rest, summary.format)}
                {unlisted}
            </details>
        }
        .into_any()
    };
    view! { {line_list(&first, summary.format)} {more} }.into_any()
}

pub(super) fn folded_lines(title: String, lines: &[&SummaryLine], format: PayloadFormat) -> AnyView {
    view! {
        <details>
            <summary><Icon glyph=Glyph::ChevronRight /><span>{title}</span></summary>
            {line_list(lines, format)}
        </details>
    }
    .into_any()
}

/// Counts the folded lines. The headline counts objects, so fields are called that.
fn describe_rest(summary: &ChangeSummary, rest: &[&SummaryLine]) -> String {
    let is_object = |line: &&&SummaryLine| LineKind::of(line, summary.format) == LineKind::Object;
    let count = summary.more + rest.iter().map(|line| line.count).sum::<usize>();
    let objects = rest.iter().filter(is_object).map(|line| line.count).sum::<usize>();
    let fields = t!(payload.changed_fields, count = count - objects);
    match summary.format {
        PayloadFormat::Sql => t!(payload.more_statements, count),
        // The lines that were left out can be about either.
        _ if summary.is_cut() => t!(payload.more_changes, count),
        _ if objects == 0 => fields,
        _ if objects == count => t!(payload.more_objects, count),
        _ => t!(payload.objects_and_fields, objects = t!(payload.more_objects, count = objects), fields),
    }
}

/// Only what the headline counts as destroyed is labelled so.
fn danger_label(danger: Danger, line: &SummaryLine, format: PayloadFormat) -> &'static str {
    match (danger, LineKind::of(line, format)) {
        (Danger::Destroy, LineKind::Stop) => t!(payload.stop),
        (Danger::Destroy, LineKind::Fields) => t!(payload.data_risk),
        _ => danger.title(),
    }
}

fn line_list(lines: &[&SummaryLine], format: PayloadFormat) -> Option<impl IntoView + use<>> {
    let item = |line: &&SummaryLine| {
        let label = |danger: Danger| danger_mark(danger, danger_label(danger, line, format));
        let labels: Vec<_> = line.dangers.iter().map(label).collect();
        // The label "Destroy" serves as the verb of "Destroy aws_s3_bucket.reports".
        let after_label = line.text.strip_prefix(Danger::Destroy.title()).and_then(|rest| rest.strip_prefix(' '));
        let text = after_label.filter(|_| line.dangers == Danger::Destroy.into()).unwrap_or(&line.text).to_owned();
        let link = view! { <a href=line.line.clone()>{labels} <bdi>{emphasize_change(text, format)}</bdi></a> };
        match line.line.starts_with('#') {
            true => view! { <li>{link}</li> }.into_any(),
            false => view! { <li><KeepsDraft href=line.line.clone() label=line.text.clone()>{link}</KeepsDraft></li> }
                .into_any(),
        }
    };
    let items: Vec<_> = lines.iter().map(item).collect();
    (!items.is_empty()).then(|| view! { <ul>{items}</ul> })
}

/// Sets an object's name back, so that its changes stand out: "Deployment api: replicas 2 → 3".
fn emphasize_change(text: String, format: PayloadFormat) -> AnyView {
    let names_object = !matches!(format, PayloadFormat::Values | PayloadFormat::Sql);
    match text.split_once(": ") {
        Some((object, changes)) if names_object => {
            view! { <span class="changes-object">{format!("{object}: ")}</span> {changes.to_owned()} }.into_any()
        }
        _ => text.into_any(),
    }
}

/// Renders the mark that stands before a dangerous change.
pub fn danger_mark(danger: Danger, label: &'static str) -> impl IntoView {
    view! { <span class=format!("changes-danger {}", danger_look(danger).0.class())>{label}</span> " " }
}

const fn danger_look(danger: Danger) -> (Tone, Glyph) {
    match danger {
        Danger::Destroy => (Tone::Danger, Glyph::Trash2),
        Danger::Privilege => (Tone::Warn, Glyph::ShieldCheck),
        Danger::Exposure => (Tone::Warn, Glyph::Eye),
        Danger::Secret => (Tone::Info, Glyph::KeyRound),
    }
}

/// Renders the badges of a row in a list. One names a single danger or counts several, and one marks a doubt that
/// made a policy apply.
pub fn danger_badge(request: &RequestWithContext) -> Option<AnyView> {
    let doubt = (request.context.unclear)
        .then(|| view! { <Badge icon=Glyph::CircleQuestionMark>{t!(payload.doubt)}</Badge> }.into_any());
    let compared = request.context.comparison.as_ref().map(Comparison::shown_summary);
    let dangers = compared.as_ref().map_or(request.payload.dangers, |summary| summary.dangers);
    let Some(first) = dangers.first() else { return doubt };
    let (tone, icon) = danger_look(first);
    let summary = compared.as_ref().or(request.payload.summary.as_ref());
    let kinds = Vec::from_iter(dangers.iter().map(Danger::title));
    let lines =
        Vec::from_iter(summary.iter().flat_map(|summary| &summary.lines).filter(|line| !line.dangers.is_empty()));
    let text = match (summary, &lines[..]) {
        (Some(summary), [only]) if kinds.len() == 1 => danger_label(first, only, summary.format).to_owned(),
        (Some(summary), _) if summary.is_cut() && lines.len() == summary.lines.len() => {
            t!(payload.at_least_dangers, count = lines.len())
        }
        (_, [_, _, ..]) => t!(payload.dangers, count = lines.len()),
        _ if kinds.len() == 1 => first.title().to_owned(),
        _ => t!(payload.first_of_dangers, first = first.title()),
    };
    let names = (lines.len() > 1 || kinds.len() > 1)
        .then(|| view! { <VisuallyHidden>{format!(": {}", kinds.join(", "))}</VisuallyHidden> });
    Some(view! { <Badge tone icon>{text} {names}</Badge> {doubt} }.into_any())
}
