//! The audit log page, with its filters, exports and verification status.

use governance::wire::Page;
use governance::wire::audit::VerificationView;
use governance::wire::events::EventView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::audit;
use service::page::Seek;
use words::view;

use super::days::EventDays;
use super::filter_form::{active_filters, exports, filter_form};
use super::filters::Wanted;
use crate::components::audit_status::AuditStatus;
use crate::kit::{Card, EmptyState, FilterChips, FilterForm, Glyph, LinkButton, PageHeader, Pagination, Tabs};
use crate::moment::Moment;
use crate::pages::filters::{Choices, Period, period_tabs, strange};
use crate::session::{caller, system};
use crate::{Refused, page};

/// The date range shortcuts above the log.
const PERIODS: [Period; 4] = [Period::Today, Period::LastWeek, Period::LastMonth, Period::LastQuarter];

struct Log {
    wanted: Wanted,
    found: Page<EventView>,
    choices: Choices,
    known: VerificationView,
    moment: Moment,
}

/// `/audit`. Responds with 403 without the `audit.read` permission.
#[component]
pub fn AuditPage() -> impl IntoView {
    page::inside(
        async {
            let wanted = Wanted::read();
            let (system, caller) = (system()?, caller().await?);
            let moment = Moment::load().await?;
            let seek = Seek { after: wanted.after.clone(), limit: None };
            let found = audit::list(&system, &caller, &wanted.filter(moment.zone), &seek).await?;
            let choices = Choices::load(&system, &caller).await?;
            let known = audit::verification(&system, &caller).await?;
            Ok::<_, Refused>(Log { wanted, found, choices, known, moment })
        },
        show,
    )
}

fn show(data: Log) -> impl IntoView {
    let Log { wanted, found, choices, known, moment } = data;
    let newest = wanted.after.as_ref().map(|_| wanted.at(None));
    let older = found.next.as_deref().map(|next| wanted.at(Some(next)));
    let summary = summary(&wanted, &found);
    let today = moment.local(moment.now).date_naive();
    let tabs = period_tabs(&PERIODS, wanted.days, today, |days| wanted.within(days));
    let (form, filters) = (filter_form(&wanted, &choices), active_filters(&wanted, &choices));
    let export = exports(&wanted, &known, moment);
    let says = summary.clone();
    let list = match (found.items.is_empty(), older.clone()) {
        (false, _) => view! { <EventDays events=found.items moment /> }.into_any(),
        (true, Some(older)) => view! {
            <EmptyState icon=Glyph::Search title=t!(audit.search_paused_title) text=t!(audit.search_paused_text)>
                <LinkButton href=older>{t!(audit.search_older)}</LinkButton>
            </EmptyState>
        }
        .into_any(),
        (true, None) if wanted.session.is_some() => view! {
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
                description=t!(audit.description, zone = moment.zone)
                actions=view! { <div id="audit-export">{export}</div> }.into_any()
            />
            <AuditStatus known moment />
            <div id="audit-time"><Tabs label=t!(audit.time_label) tabs=tabs /></div>
            <FilterForm parts="audit-export audit-time audit-found">{form}</FilterForm>
            <div id="audit-found" class="stack" data-found=says>
                {strange(&wanted.strange, wanted.at(None))}
                <FilterChips filters clear="/audit" />
                <Card flush=true>{list}</Card>
                <Pagination newest older summary />
            </div>
        </div>
    }
}

fn summary(wanted: &Wanted, found: &Page<EventView>) -> String {
    let count = found.items.len();
    match (&wanted.text, &found.next) {
        (Some(_), Some(_)) => t!(audit.events_in_part, count),
        _ => t!(audit.events, count),
    }
}
