//! The list of break-glass sessions and their review status.

use governance::Permission;
use governance::ids::MemberId;
use governance::wire::Page;
use governance::wire::break_glass::SessionView;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, SessionFilter};
use service::page::Seek;
use words::view;

use super::filters::{Wanted, field};
use super::table::SessionsTable;
use crate::components::requests::row::RequestRow;
use crate::components::requests::visible::visible;
use crate::kit::{
    ActiveFilter, Card, Choice, EmptyState, FilterChips, FilterForm, Filters, Glyph, LinkButton, PageHeader,
    Pagination, Select, Tabs, Variant,
};
use crate::moment::Moment;
use crate::pages::filters::{Choices, DayFields, FROM, Period, UNTIL, day_in_words, label_of, period_tabs, strange};
use crate::session::{system, viewer};
use crate::{Refused, page};

/// The date range shortcuts above the list.
const PERIODS: [Period; 4] = [Period::ThisWeek, Period::LastWeek, Period::LastMonth, Period::LastQuarter];

struct Sessions {
    wanted: Wanted,
    found: Page<SessionView>,
    /// The number of sessions that need a review.
    owing: u64,
    /// Requests to start a session that are waiting for approval.
    waiting: Vec<RequestView>,
    choices: Choices,
    me: MemberId,
    may_start: bool,
    moment: Moment,
}

/// `/break-glass`
#[component]
pub fn SessionsPage() -> impl IntoView {
    page::inside(
        async {
            let wanted = Wanted::read();
            let (system, viewer) = (system()?, viewer().await?);
            let (caller, moment) = (&viewer.caller, viewer.moment);
            let seek = Seek { after: wanted.after.clone(), limit: None };
            let found = break_glass::find(&system, caller, &wanted.filter(moment.zone), &seek).await?;
            let owing = break_glass::count(&system, caller, SessionFilter::Owing).await?;
            let waiting = break_glass::waiting(&system, caller, false).await?;
            let choices = Choices::load(&system, caller).await?;
            let may_start = viewer.may(Permission::BreakGlassInitiate) && viewer.running.mine.is_none();
            let me = caller.member;
            Ok::<_, Refused>(Sessions { wanted, found, owing, waiting, choices, me, may_start, moment })
        },
        show,
    )
}

fn show(data: Sessions) -> impl IntoView {
    let Sessions { wanted, found, owing, waiting, choices, me, may_start, moment } = data;
    let start = may_start.then(|| {
        view! { <LinkButton href="/break-glass/start" variant=Variant::Primary icon=Glyph::Siren>{t!(break_glass.start)}</LinkButton> }
    });
    let export = view! { <LinkButton href=wanted.export(moment.zone) icon=Glyph::Download>{t!(break_glass.export)}</LinkButton> };
    let today = moment.local(moment.now).date_naive();
    let tabs = period_tabs(&PERIODS, wanted.days, today, |days| wanted.within(days));
    let (form, filters) = (filter_form(&wanted, &choices), active_filters(&wanted, &choices));
    let first = wanted.after.as_ref().map(|_| wanted.at(None));
    let further = found.next.as_deref().map(|next| wanted.at(Some(next)));
    let oldest_first = matches!(wanted.sessions, SessionFilter::Owing | SessionFilter::Overdue);
    let (to_newest, to_older) = if oldest_first {
        (t!(break_glass.page_oldest), t!(break_glass.page_newer))
    } else {
        (t!(break_glass.page_newest), t!(break_glass.page_older))
    };
    let summary = t!(break_glass.sessions, count = found.items.len());
    let says = summary.clone();
    let to_review = if wanted.sessions == SessionFilter::Owing { None } else { to_review(owing) };
    let list = if found.items.is_empty() {
        nothing(&wanted, further.clone())
    } else {
        view! { <SessionsTable sessions=found.items moment /> }.into_any()
    };
    view! {
        <Title text=t!(break_glass.title) />
        <div class="page">
            <div id="sessions-head" data-live="">
                <PageHeader
                    title=t!(break_glass.title)
                    description=t!(break_glass.description, zone = moment.zone)
                    actions=view! { {export} {start} }.into_any()
                />
            </div>
            <div id="sessions-waiting" class="stack" data-live=""><Waiting requests=waiting me moment /></div>
            <div id="sessions-time"><Tabs label=t!(break_glass.time_label) tabs=tabs /></div>
            <FilterForm parts="sessions-head sessions-time sessions">{form}</FilterForm>
            <div id="sessions" class="stack" data-live="" data-live-sessions="" data-found=says>
                {strange(&wanted.strange, wanted.at(None))}
                <FilterChips filters clear="/break-glass" />
                {to_review}
                <Card flush=true class="hazard-topped">{list}</Card>
                <Pagination newest=first older=further to_newest to_older summary />
            </div>
        </div>
    }
}

/// Says how many sessions need a review, and links to them.
fn to_review(owing: u64) -> Option<AnyView> {
    let says = match owing {
        0 => return None,
        count => t!(break_glass.need_review, count),
    };
    let href = Wanted { sessions: SessionFilter::Owing, ..Wanted::default() }.at(None);
    Some(view! { <p>{says} <a class="link" href=href>{t!(break_glass.show_need_review)}</a></p> }.into_any())
}

/// Renders the empty state that replaces the table.
fn nothing(wanted: &Wanted, further: Option<String>) -> AnyView {
    let given = wanted.given();
    let in_time = !given.is_empty() && given.iter().all(|(name, _)| [FROM, UNTIL].contains(name));
    if let Some(further) = further {
        view! {
            <EmptyState icon=Glyph::Search title=t!(break_glass.search_paused_title) text=t!(break_glass.search_paused_text)>
                <LinkButton href=further>{t!(break_glass.search_on)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    } else if in_time {
        view! {
            <EmptyState icon=Glyph::Siren title=t!(break_glass.quiet_period_title) text=t!(break_glass.quiet_period_text)>
                <LinkButton href="/break-glass">{t!(break_glass.all_sessions)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    } else if !given.is_empty() || wanted.after.is_some() {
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
const REVIEWS: [(SessionFilter, &str); 7] = [
    (SessionFilter::Active, t!(break_glass.filter_active)),
    (SessionFilter::Over, t!(break_glass.filter_ended)),
    (SessionFilter::Owing, t!(break_glass.needs_review)),
    (SessionFilter::Overdue, t!(break_glass.review_overdue)),
    (SessionFilter::Reviewed, t!(break_glass.reviewed)),
    (SessionFilter::Justified, t!(break_glass.justified)),
    (SessionFilter::Unjustified, t!(break_glass.not_justified)),
];

fn filter_form(wanted: &Wanted, choices: &Choices) -> AnyView {
    let value = |name: &str| wanted.value(name);
    let (text, holder, resource) = (value(field::TEXT), value(field::HOLDER), value(field::RESOURCE));
    let (members, resources) = (choices.members(&holder), choices.resources(&resource));
    let reviews = REVIEWS.map(|(sessions, label)| Choice::new(sessions.word(), label)).to_vec();
    let (days, review) = (wanted.days, wanted.sessions.word());
    let active = wanted.given().iter().filter(|(name, _)| *name != field::TEXT).count() as u64;
    view! {
        <Filters label=t!(break_glass.filters_label) search=t!(break_glass.search_placeholder) searched=text active>
            <Select name=field::HOLDER label=t!(break_glass.person_label) blank=t!(break_glass.anyone) choices=members selected=holder />
            <Select name=field::RESOURCE label=t!(break_glass.where_label) blank=t!(break_glass.anywhere) choices=resources selected=resource />
            <Select name=field::SESSIONS label=t!(break_glass.review_label) blank=t!(break_glass.any_review) choices=reviews selected=review />
            <DayFields days />
        </Filters>
    }
    .into_any()
}

/// Returns a removable chip for each active filter.
fn active_filters(wanted: &Wanted, choices: &Choices) -> Vec<ActiveFilter> {
    let filter = |(name, value): (&'static str, String)| {
        let label = match name {
            field::TEXT => t!(break_glass.active_search, text = visible(&value).0),
            field::HOLDER => t!(break_glass.active_person, name = label_of(&choices.members(&value), &value)),
            field::RESOURCE => t!(break_glass.active_where, resource = label_of(&choices.resources(&value), &value)),
            field::SESSIONS => {
                let review = REVIEWS.into_iter().find(|(sessions, _)| *sessions == wanted.sessions);
                review.map_or(value, |(_, label)| label.to_owned())
            }
            _ => day_in_words(name, &value),
        };
        ActiveFilter::new(label, wanted.without(name))
    };
    wanted.given().into_iter().map(filter).collect()
}

/// Lists the requests to start a session that are waiting for approval. Renders nothing if there are none.
#[component]
fn Waiting(requests: Vec<RequestView>, me: MemberId, moment: Moment) -> impl IntoView {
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
