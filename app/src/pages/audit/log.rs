//! The audit log page, with its filters, exports and verification status.

use std::collections::BTreeSet;

use governance::wire::Page;
use governance::wire::audit::VerificationView;
use governance::wire::break_glass::SessionView;
use governance::wire::events::EventView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use service::{Caller, System, audit, break_glass};
use words::view;

use super::days::EventDays;
use super::filter_form::{active_filters, export_menu, filter_form};
use super::filters::AuditQuery;
use super::fold::{MAX_FOLDED_EVENTS, cut_requests, page_length};
use super::tabs::{LOG_PATH, audit_tabs};
use crate::components::audit_status::AuditStatus;
use crate::components::shell::Shortcuts;
use crate::islands::audit_timeline::{AuditTimeline, EVENT_LIST_ID, TimelinePage};
use crate::kit::{Card, EmptyState, FilterChips, FilterForm, Glyph, LinkButton, PageHeader};
use crate::moment::Moment;
use crate::pages::filters::{FilterChoices, ignored_filters_notice};
use crate::session::{caller, system};
use crate::{AppError, page};

struct AuditPageData {
    query: AuditQuery,
    results: Page<EventView>,
    folded: bool,
    steps: Vec<EventView>,
    sessions: Vec<SessionView>,
    choices: FilterChoices,
    verification: VerificationView,
    moment: Moment,
}

/// `/audit`. Responds with 403 without the `audit.read` permission.
#[component]
pub fn AuditPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let query = AuditQuery::from_url();
            let (system, caller) = (system()?, caller().await?);
            let moment = Moment::load().await?;
            let (results, folded) = load_events(&system, &caller, &query, moment).await?;
            let cut = cut_requests(&results.items);
            let steps = if cut.is_empty() { Vec::new() } else { audit::request_steps(&system, &caller, &cut).await? };
            let sessions = load_sessions(&system, &caller, &results.items).await?;
            let history = audit::target_history(&system, &caller).await?;
            let selected = query.resource.iter().map(|resource| resource.name_or_id.as_str());
            let choices = FilterChoices::load(&system, &caller).await?.with_deleted(&history, selected, moment);
            let verification = audit::verification(&system, &caller).await?;
            Ok::<_, AppError>(AuditPageData { query, results, folded, steps, sessions, choices, verification, moment })
        },
        render_page,
    )
}

/// Returns a page of events, and whether to fold them.
async fn load_events(
    system: &System,
    caller: &Caller,
    query: &AuditQuery,
    moment: Moment,
) -> Result<(Page<EventView>, bool), AppError> {
    let filter = query.filter(moment.zone);
    let list = async |limit| {
        audit::list_shortened(system, caller, &filter, &PageRequest { after: query.after.clone(), limit }).await
    };
    // These filters ask for single events.
    if filter.request.is_some()
        || filter.prominent
        || !query.kinds.is_empty()
        || filter.text.is_some()
        || filter.actor.is_some()
    {
        return Ok((list(None).await?, false));
    }
    let mut results = list(Some(MAX_FOLDED_EVENTS)).await?;
    let length = page_length(&results.items, results.next.is_some());
    if length < results.items.len() {
        results.items.truncate(length);
        results.next = results.items.last().map(|event| filter.cursor_after(event));
    }
    Ok((results, true))
}

async fn load_sessions(system: &System, caller: &Caller, events: &[EventView]) -> Result<Vec<SessionView>, AppError> {
    let ids = BTreeSet::from_iter(events.iter().filter_map(|event| Some(event.session.as_ref()?.id)));
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    Ok(break_glass::show_all(system, caller, &ids).await?)
}

fn render_page(data: AuditPageData) -> impl IntoView {
    let AuditPageData { query, results, folded, steps, sessions, choices, verification, moment } = data;
    let newest = query.after.as_ref().map(|_| query.page_url(None));
    let older = results.next.as_deref().map(|next| query.page_url(Some(next)));
    let (count, is_search) = (results.items.len(), query.text.is_some());
    let has_shortcuts = use_context::<Shortcuts>().unwrap_or_default() == Shortcuts::On;
    let form = filter_form(&query, &choices, moment);
    let filters = active_filters(&query, &choices);
    let export = export_menu(&query, &verification, moment);
    let announcement = t!(audit.events, count);
    let list = match (results.items.is_empty(), older.clone()) {
        (false, _) => view! { <EventDays events=results.items moment folded steps sessions /> }.into_any(),
        (true, Some(older)) => view! {
            <EmptyState icon=Glyph::Search title=t!(audit.search_paused_title) text=t!(audit.search_paused_text)>
                <LinkButton href=older>{t!(audit.search_older)}</LinkButton>
            </EmptyState>
        }
        .into_any(),
        (true, None) if query.session.is_some() => view! {
            <EmptyState icon=Glyph::ScrollText title=t!(audit.no_session_events_title) text=t!(audit.no_session_events_text)>
                <LinkButton href="/break-glass">{t!(audit.all_sessions)}</LinkButton>
            </EmptyState>
        }
        .into_any(),
        (true, None) => view! {
            <EmptyState icon=Glyph::ScrollText title=t!(audit.no_matches_title) text=t!(audit.no_matches_text)>
                <LinkButton href="/audit">{t!(audit.all_events)}</LinkButton>
            </EmptyState>
        }
        .into_any(),
    };
    view! {
        <Title text=t!(audit.title) />
        <div class="page">
            <PageHeader
                title=t!(audit.title)
                badges=audit_tabs(LOG_PATH, query.days)
                actions=view! { <div id="audit-export">{export}</div> }.into_any()
            />
            <AuditStatus verification moment />
            <FilterForm parts="audit-export audit-tabs audit-found">{form}</FilterForm>
            <div id="audit-found" class="stack" data-found=announcement>
                {ignored_filters_notice(&query.warnings, query.page_url(None))}
                <FilterChips filters clear="/audit" />
                <AuditTimeline page={TimelinePage { count, older, newest, is_search, has_shortcuts }}>
                    <Card flush=true><div id=EVENT_LIST_ID>{list}</div></Card>
                </AuditTimeline>
            </div>
        </div>
    }
}
