//! The list of break-glass sessions and their review status.

use governance::Permission;
use governance::ids::MemberId;
use governance::wire::Page;
use governance::wire::break_glass::SessionView;
use governance::wire::requests::RequestWithContext;
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, SessionFilter};
use service::page::PageRequest;
use words::view;

use super::filters::{SessionListQuery, field};
use super::table::SessionsTable;
use crate::components::break_glass::describe_initiators;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::row::RequestRow;
use crate::kit::{
    ActiveFilter, Card, Choice, EmptyState, FilterChips, FilterForm, Filters, Glyph, LinkButton, PageHeader,
    Pagination, Select, Variant,
};
use crate::moment::Moment;
use crate::pages::filters::{
    FilterChoices, choice_label, count_folded_filters, has_chip, ignored_filters_notice, period_menu,
};
use crate::session::{system, viewer};
use crate::{AppError, page};

struct SessionsPageData {
    query: SessionListQuery,
    results: Page<SessionView>,
    /// The number of sessions that need a review.
    unreviewed_count: u64,
    /// Requests to start a session that are waiting for approval.
    pending_requests: Vec<RequestWithContext>,
    choices: FilterChoices,
    me: MemberId,
    can_start: bool,
    can_record: bool,
    /// The members who can start a session, if the user can't.
    initiators: Option<Vec<String>>,
    moment: Moment,
}

/// `/break-glass`
#[component]
pub fn SessionsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let query = SessionListQuery::from_url();
            let (system, viewer) = (system()?, viewer().await?);
            let (caller, moment) = (&viewer.caller, viewer.moment);
            let seek = PageRequest { after: query.after.clone(), limit: None };
            let results = break_glass::list(&system, caller, &query.filter(moment.zone), &seek).await?;
            let unreviewed_count = break_glass::count(&system, caller, SessionFilter::Owing).await?;
            let mut waiting = Vec::new();
            for start in break_glass::pending_starts(&system, caller, false).await? {
                waiting.push(service::requests::show_with_context(&system, caller, start.id).await?);
            }
            let choices = FilterChoices::load(&system, caller).await?;
            let can_record = viewer.can(Permission::BreakGlassInitiate);
            let can_start = can_record && viewer.active_break_glass.mine.is_none();
            let initiators = if can_record { None } else { Some(break_glass::initiators(&system, caller).await?) };
            let me = caller.member;
            Ok::<_, AppError>(SessionsPageData {
                query,
                results,
                unreviewed_count,
                pending_requests: waiting,
                choices,
                me,
                can_start,
                can_record,
                initiators,
                moment,
            })
        },
        render_page,
    )
}

fn render_page(data: SessionsPageData) -> impl IntoView {
    let SessionsPageData {
        query,
        results,
        unreviewed_count,
        pending_requests: waiting,
        choices,
        me,
        can_start,
        can_record,
        initiators,
        moment,
    } = data;
    let start = can_start.then(|| {
        view! { <LinkButton href="/break-glass/start" variant=Variant::Primary icon=Glyph::Siren>{t!(break_glass.start)}</LinkButton> }
    });
    let record = can_record
        .then(|| view! { <LinkButton href="/break-glass/record">{t!(break_glass_record.button)}</LinkButton> });
    let export = view! { <LinkButton href=query.export_url(moment.zone) icon=Glyph::Download>{t!(break_glass.export)}</LinkButton> };
    let form = filter_form(&query, &choices, moment);
    let filters = active_filters(&query, &choices);
    let first = query.after.as_ref().map(|_| query.page_url(None));
    let next_url = results.next.as_deref().map(|next| query.page_url(Some(next)));
    let oldest_first = matches!(query.sessions, SessionFilter::Owing | SessionFilter::Overdue);
    let (to_newest, to_older) = if oldest_first {
        (t!(break_glass.page_oldest), t!(break_glass.page_newer))
    } else {
        (t!(break_glass.page_newest), t!(break_glass.page_older))
    };
    let summary = t!(break_glass.sessions, count = results.items.len());
    let announcement = summary.clone();
    let to_review = if query.sessions == SessionFilter::Owing { None } else { unreviewed_notice(unreviewed_count) };
    let list = if results.items.is_empty() {
        empty_state(&query, next_url.clone())
    } else {
        view! { <SessionsTable sessions=results.items moment /> }.into_any()
    };
    view! {
        <Title text=t!(break_glass.title) />
        <div class="page">
            <div id="sessions-head" data-live="">
                <PageHeader
                    title=t!(break_glass.title)
                    description=t!(break_glass.description, zone = moment.zone)
                    actions=view! { {export} {record} {start} }.into_any()
                />
            </div>
            {initiators.map(|names| view! { <p>{describe_initiators(&names)}</p> })}
            <div id="sessions-waiting" class="stack" data-live=""><PendingSessionRequests requests=waiting me moment /></div>
            <FilterForm parts="sessions-head sessions">{form}</FilterForm>
            <div id="sessions" class="stack" data-live="" data-live-sessions="" data-found=announcement>
                {ignored_filters_notice(&query.warnings, query.page_url(None))}
                <FilterChips filters clear="/break-glass" />
                {to_review}
                <Card flush=true class="hazard-topped">{list}</Card>
                <Pagination newest=first older=next_url to_newest to_older summary />
            </div>
        </div>
    }
}

/// Says how many sessions need a review, and links to them.
fn unreviewed_notice(unreviewed_count: u64) -> Option<AnyView> {
    let text = match unreviewed_count {
        0 => return None,
        count => t!(break_glass.need_review, count),
    };
    let href = SessionListQuery { sessions: SessionFilter::Owing, ..SessionListQuery::default() }.page_url(None);
    Some(view! { <p>{text} <a class="link" href=href>{t!(break_glass.show_need_review)}</a></p> }.into_any())
}

/// Renders the empty state that replaces the table.
fn empty_state(query: &SessionListQuery, next_url: Option<String>) -> AnyView {
    let params = query.active_params();
    let has_only_date_filters = !params.is_empty() && params.iter().all(|(name, _)| !has_chip(name));
    if let Some(next_url) = next_url {
        view! {
            <EmptyState icon=Glyph::Search title=t!(break_glass.search_paused_title) text=t!(break_glass.search_paused_text)>
                <LinkButton href=next_url>{t!(break_glass.search_on)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    } else if has_only_date_filters {
        view! {
            <EmptyState icon=Glyph::Siren title=t!(break_glass.quiet_period_title) text=t!(break_glass.quiet_period_text)>
                <LinkButton href="/break-glass">{t!(break_glass.all_sessions)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    } else if !params.is_empty() || query.after.is_some() {
        view! {
            <EmptyState icon=Glyph::Siren title=t!(break_glass.no_matches_title) text=t!(break_glass.no_matches_text)>
                <LinkButton href="/break-glass">{t!(break_glass.all_sessions)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    } else {
        view! {
            <EmptyState
                icon=Glyph::Siren
                title=t!(break_glass.never_used_title)
                text=t!(break_glass.never_used_text)
            >
                <LinkButton href="/settings/org-roles">{t!(break_glass.see_permission)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    }
}

/// The options of the status filter, with their labels.
const STATUS_OPTIONS: [(SessionFilter, &str); 7] = [
    (SessionFilter::Active, t!(break_glass.filter_active)),
    (SessionFilter::Over, t!(break_glass.filter_ended)),
    (SessionFilter::Owing, t!(break_glass.needs_review)),
    (SessionFilter::Overdue, t!(break_glass.review_overdue)),
    (SessionFilter::Reviewed, t!(break_glass.reviewed)),
    (SessionFilter::Justified, t!(break_glass.justified)),
    (SessionFilter::Unjustified, t!(break_glass.not_justified)),
];

fn filter_form(query: &SessionListQuery, choices: &FilterChoices, moment: Moment) -> AnyView {
    let value = |name: &str| query.value(name);
    let (text, holder, resource) = (value(field::TEXT), value(field::HOLDER), value(field::RESOURCE));
    let (members, resources) = (choices.members(&holder), choices.resources(&resource));
    let reviews = STATUS_OPTIONS.map(|(sessions, label)| Choice::new(sessions.key(), label)).to_vec();
    let review = query.sessions.key();
    let period = Some(period_menu(query.days, moment, |days| query.url_for_days(days)));
    let active = count_folded_filters(&query.active_params());
    view! {
        <Filters label=t!(break_glass.filters_label) search=t!(break_glass.search_placeholder) searched=text active period>
            <Select name=field::HOLDER label=t!(break_glass.person_label) blank=t!(break_glass.anyone) choices=members selected=holder />
            <Select name=field::RESOURCE label=t!(break_glass.where_label) blank=t!(break_glass.anywhere) choices=resources selected=resource />
            <Select name=field::SESSIONS label=t!(break_glass.review_label) blank=t!(break_glass.any_review) choices=reviews selected=review />
        </Filters>
    }
    .into_any()
}

/// Returns a removable chip for each active filter.
fn active_filters(query: &SessionListQuery, choices: &FilterChoices) -> Vec<ActiveFilter> {
    let filter = |(name, value): (&'static str, String)| {
        let label = match name {
            field::TEXT => t!(break_glass.active_search, text = reveal_hidden(&value).0),
            field::HOLDER => t!(break_glass.active_person, name = choice_label(&choices.members(&value), &value)),
            field::RESOURCE => {
                t!(break_glass.active_where, resource = choice_label(&choices.resources(&value), &value))
            }
            field::SESSIONS => {
                let review = STATUS_OPTIONS.into_iter().find(|(sessions, _)| *sessions == query.sessions);
                review.map_or(value, |(_, label)| label.to_owned())
            }
            _ => value,
        };
        ActiveFilter::new(label, query.url_without(name))
    };
    query.active_params().into_iter().filter(|(name, _)| has_chip(name)).map(filter).collect()
}

/// Lists the requests to start a session that are waiting for approval. Renders nothing if there are none.
#[component]
fn PendingSessionRequests(requests: Vec<RequestWithContext>, me: MemberId, moment: Moment) -> impl IntoView {
    if requests.is_empty() {
        return None;
    }
    let counted = t!(break_glass.requests, count = requests.len());
    let rows = requests.into_iter().map(move |request| view! { <RequestRow request me moment /> });
    Some(view! {
        <Card
            title=t!(break_glass.waiting_title)
            description=t!(break_glass.waiting_text)
            flush=true
            actions=view! { <span class="text-muted">{counted}</span> }.into_any()
        >
            <ul class="rows">{rows.collect_view()}</ul>
        </Card>
    })
}
