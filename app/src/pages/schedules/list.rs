//! `/schedules`: every schedule with its windows and places.

use governance::Permission;
use governance::wire::schedules::ScheduleView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::policies::ChangeSubject;
use words::view;

use crate::components::policies::PolicyTabs;
use crate::components::schedules::{PlaceChips, WindowList, schedule_badge, schedule_path};
use crate::kit::{Card, Cell, Column, EmptyState, Glyph, LinkButton, PageHeader, Row, Table, Variant};
use crate::pages::pending_change::WaitingChanges;
use crate::session::{system, viewer};
use crate::{AppError, page};

#[component]
pub fn SchedulesPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let (system, viewer) = (system()?, viewer().await?);
            let schedules = service::schedules::list(&system, &viewer.caller).await?;
            let waiting = WaitingChanges::load_where(&system, &viewer.caller, |change| {
                matches!(change.subject, ChangeSubject::Schedule(_))
            })
            .await?;
            Ok::<_, AppError>((schedules, waiting, viewer.can(Permission::PoliciesManage)))
        },
        |(schedules, waiting, can_manage)| render(schedules, waiting, can_manage),
    )
}

fn render(schedules: Vec<ScheduleView>, waiting: WaitingChanges, can_manage: bool) -> impl IntoView {
    let actions = view! {
        {can_manage.then(|| view! {
            <LinkButton href="/schedules/new" variant=Variant::Primary icon=Glyph::Plus>{t!(schedules.new)}</LinkButton>
        })}
    };
    let list = if schedules.is_empty() {
        view! { <Card><EmptyState icon=Glyph::CalendarClock title=t!(schedules.empty_title) text=t!(schedules.empty_text) /></Card> }
            .into_any()
    } else {
        let columns = [t!(schedules.name), t!(schedules.windows), t!(schedules.places)].map(Column::text).into();
        let rows = schedules.into_iter().map(row).collect_view();
        view! { <Card flush=true><Table caption=t!(schedules.title) columns>{rows}</Table></Card> }.into_any()
    };
    view! {
        <Title text=t!(schedules.title) />
        <div class="page">
            <PageHeader title=t!(schedules.title) description=t!(schedules.description) actions=actions.into_any() />
            <PolicyTabs current="/schedules" />
            {waiting.notices()}
            {list}
        </div>
    }
}

fn row(view: ScheduleView) -> impl IntoView {
    let badge = schedule_badge(&view, false);
    let ScheduleView { id, schedule, window_descriptions, places, warning, .. } = view;
    view! {
        <Row>
            <Cell>
                <div>
                    <div class="flex flex-wrap items-center gap-2">
                        <a class="cell-title" href=schedule_path(id)>{schedule.name}</a>
                        {badge}
                    </div>
                    <p class="text-sm text-muted">{schedule.timezone}</p>
                    {warning.map(|text| view! { <p class="text-sm text-warn">{text}</p> })}
                </div>
            </Cell>
            <Cell label=t!(schedules.windows)><WindowList windows=window_descriptions most=2 /></Cell>
            <Cell label=t!(schedules.places)><PlaceChips places /></Cell>
        </Row>
    }
}
