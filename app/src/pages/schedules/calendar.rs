//! `/calendar?environment={id}&from=2027-01-04`: the freezes and planned requests of an environment.

use chrono::{Days, Weekday};
use governance::ids::EnvironmentId;
use governance::policy::production::production_names;
use governance::timing::written::parse_day;
use governance::wire::directory::ProjectView;
use governance::wire::requests::TargetBody;
use governance::wire::schedules::CalendarView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::{directory, schedules};
use words::view;

use crate::components::policies::PolicyTabs;
use crate::components::resources::{EnvironmentFrame, ResourceTab};
use crate::components::schedules::CalendarGrid;
use crate::kit::{Button, Card, Choice, EmptyState, Glyph, LinkButton, PageHeader, Select};
use crate::moment::Moment;
use crate::pages::requests::fields::environment_choices;
use crate::session::{caller, system};
use crate::{AppError, page};

const WEEKS: u32 = 6;

#[component]
pub fn CalendarPage() -> impl IntoView {
    page::load_in_frame(load(), |(calendar, environments, moment)| render(calendar, environments, moment))
}

/// The same calendar, as a tab of an environment's page.
#[component]
pub fn EnvironmentCalendarPage() -> impl IntoView {
    let load = async { load_calendar(page::param::<EnvironmentId>("id")?.to_string()).await };
    page::load_in_frame(load, |(calendar, moment)| {
        let (id, name) = (calendar.environment.id, calendar.environment.name.clone());
        let zone = view! { <p class="text-muted">{t!(schedules.calendar_description, zone = moment.zone.name())}</p> };
        let content = weeks(calendar, &format!("/resources/environment/{id}/calendar?"), zone.into_any(), moment);
        view! { <EnvironmentFrame id name current=ResourceTab::Calendar>{content}</EnvironmentFrame> }
    })
}

async fn load() -> Result<(Option<CalendarView>, Vec<Choice>, Moment), AppError> {
    let projects = directory::projects::list(&system()?, &caller().await?).await?;
    let Some(environment) = page::query("environment").or_else(|| default_environment(&projects)) else {
        return Ok((None, Vec::new(), Moment::load_in_organization().await?));
    };
    let (calendar, moment) = load_calendar(environment).await?;
    Ok((Some(calendar), environment_choices(&projects), moment))
}

async fn load_calendar(environment: String) -> Result<(CalendarView, Moment), AppError> {
    let moment = Moment::load_in_organization().await?;
    let day = page::query("from").and_then(|day| parse_day(&day));
    let monday = day.unwrap_or_else(|| moment.today()).week(Weekday::Mon).checked_first_day();
    let target = TargetBody { environment: Some(environment), ..TargetBody::default() };
    match schedules::calendar(&system()?, &caller().await?, &target, monday, WEEKS).await {
        Err(service::Error::Invalid(_)) => Err(AppError::not_found()),
        result => Ok((result?, moment)),
    }
}

/// Returns the ID of the first production environment, or else of the first one.
fn default_environment(projects: &[ProjectView]) -> Option<String> {
    let all = || projects.iter().flat_map(|project| &project.environments);
    let production = production_names(all().map(|environment| environment.name.as_str()));
    let found = all().find(|environment| production.contains(&environment.name)).or_else(|| all().next());
    found.map(|environment| environment.id.to_string())
}

fn render(calendar: Option<CalendarView>, environments: Vec<Choice>, moment: Moment) -> impl IntoView {
    let content = match calendar {
        Some(calendar) => {
            let (id, first) = (calendar.environment.id.to_string(), moment.local(calendar.from).date_naive());
            let url = format!("/calendar?environment={id}&");
            let chooser = view! {
                <form method="get" action="/calendar" class="flex items-center gap-2">
                    <Select name="environment" label=t!(new_request.environment_label) choices=environments selected=id />
                    <input type="hidden" name="from" value=first.to_string() />
                    <Button>{t!(schedules.show)}</Button>
                </form>
            };
            weeks(calendar, &url, chooser.into_any(), moment)
        }
        None => view! { <Card><EmptyState icon=Glyph::CalendarClock title=t!(schedules.no_environments) /></Card> }
            .into_any(),
    };
    view! {
        <Title text=t!(schedules.calendar_title) />
        <div class="page">
            <PageHeader title=t!(schedules.calendar_title) description=t!(schedules.calendar_description, zone = moment.zone.name()) />
            <PolicyTabs current="/calendar" />
            {content}
        </div>
    }
}

/// `url` ends where a query parameter can follow. `lead` stands beside the links to other weeks.
fn weeks(calendar: CalendarView, url: &str, lead: AnyView, moment: Moment) -> AnyView {
    let first = moment.local(calendar.from).date_naive();
    let step = Days::new(7 * u64::from(WEEKS));
    let [earlier, later] = [first - step, first + step].map(|day| format!("{url}from={day}"));
    let is_free = calendar.frozen_since.is_none()
        && calendar.requests.is_empty()
        && calendar.schedules.iter().all(|schedule| schedule.closed.is_empty());
    let free = is_free.then(|| t!(schedules.nothing_planned, environment = calendar.environment.name));
    view! {
        <div class="flex flex-wrap items-center justify-between gap-3">
            {lead}
            <div class="actions">
                <LinkButton href=earlier>{t!(schedules.earlier)}</LinkButton>
                <LinkButton href=later>{t!(schedules.later)}</LinkButton>
            </div>
        </div>
        {free.map(|text| view! { <p class="text-muted">{text}</p> })}
        <CalendarGrid calendar moment />
    }
    .into_any()
}
