//! `/schedules/{id}`: one schedule with its coming periods and versions. `?after=51` shows older versions.

use governance::Permission;
use governance::ids::ScheduleId;
use governance::wire::Page;
use governance::wire::schedules::{ScheduleVersionView, ScheduleView};
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use service::policies::ChangeSubject;
use words::view;

use super::breadcrumbs;
use crate::components::comparison::FieldChanges;
use crate::components::policies::ChangeReasonField;
use crate::components::schedules::{ComingPeriods, PlaceChips, WindowList, schedule_badge, schedule_path};
use crate::components::settings::LinkChips;
use crate::kit::{
    Button, Card, Dialog, DialogFooter, ErrorSummary, Fact, Facts, Form, Glyph, LinkButton, PageHeader, Variant,
};
use crate::moment::Moment;
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::schedules::ArchiveSchedule;
use crate::session::{system, viewer};
use crate::{AppError, form, page};

struct SchedulePageData {
    schedule: ScheduleView,
    versions: Page<ScheduleVersionView>,
    waiting: WaitingChanges,
    can_manage: bool,
    moment: Moment,
}

#[component]
pub fn SchedulePage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<SchedulePageData, AppError> {
    let id: ScheduleId = page::param("id")?;
    let seek = PageRequest { after: page::query("after"), limit: None };
    let (system, viewer) = (system()?, viewer().await?);
    Ok(SchedulePageData {
        schedule: service::schedules::show(&system, &viewer.caller, id).await?,
        versions: service::schedules::versions(&system, &viewer.caller, id, &seek).await?,
        waiting: WaitingChanges::load(&system, &viewer.caller, ChangeSubject::Schedule(id)).await?,
        can_manage: viewer.can(Permission::PoliciesManage),
        moment: Moment::load_in_organization().await?,
    })
}

fn render(SchedulePageData { schedule, versions, waiting, can_manage, moment }: SchedulePageData) -> impl IntoView {
    let ScheduleView { id, schedule: body, window_descriptions, actions_description, places, policies, .. } =
        schedule.clone();
    let (path, badges) = (schedule_path(id), schedule_badge(&schedule, true));
    let actions = view! {
        <LinkButton href="/calendar" icon=Glyph::CalendarClock>{t!(schedules.calendar_title)}</LinkButton>
        {can_manage.then(|| {
            let href = format!("{path}/edit");
            view! { <LinkButton href variant=Variant::Primary icon=Glyph::Pencil>{t!(schedules.edit)}</LinkButton> }
        })}
    };
    let policies = (!policies.is_empty()).then(|| {
        view! { <Fact term=t!(schedules.policies_during)><LinkChips items=policies base_path="/approval-policies" /></Fact> }
    });
    let older = versions.next.map(|next| {
        let href = format!("{path}?after={next}");
        view! { <div class="actions"><LinkButton href>{t!(policies.older_versions)}</LinkButton></div> }
    });
    let versions = versions.items.into_iter().map(|version| version_item(version, moment)).collect_view();
    let archive = can_manage.then(|| archive_card(id, &body.name));
    view! {
        <Title text=body.name.clone() />
        <div class="page">
            <PageHeader
                title=body.name
                description=body.description
                breadcrumb=breadcrumbs()
                badges
                actions=actions.into_any()
            />
            <ErrorSummary title=t!(schedules.not_archived) errors={form::state_for::<ArchiveSchedule>().problems(&[])} />
            {waiting.notices()}
            <div class="split">
                <div class="stack">
                    <Card>
                        <Facts>
                            <Fact term=t!(schedules.sentence_freeze)>{actions_description}</Fact>
                            <Fact term=t!(schedules.sentence_in)><PlaceChips places /></Fact>
                            <Fact term=t!(schedules.when_title)><WindowList windows=window_descriptions /> <p class="text-muted">{body.timezone}</p></Fact>
                            {policies}
                        </Facts>
                    </Card>
                    <Card title=t!(policies.versions_title)><ol class="grid gap-5">{versions}</ol>{older}</Card>
                    {archive}
                </div>
                <ComingPeriods schedule />
            </div>
        </div>
    }
}

fn version_item(version: ScheduleVersionView, moment: Moment) -> impl IntoView {
    let ScheduleVersionView { version, saved_at, saved_by, changes, .. } = version;
    view! {
        <li class="grid gap-2">
            <p>
                <strong>{t!(schedules.version, version)}</strong>
                " "
                <span class="text-muted">{rich!(schedules.saved_by, name = saved_by.name, when = moment.ago(saved_at))}</span>
            </p>
            {(version > 1).then(|| view! { <FieldChanges changes /> })}
        </li>
    }
}

fn archive_card(id: ScheduleId, name: &str) -> AnyView {
    let submitted = form::state_for::<ArchiveSchedule>();
    let (submitted_value, error) = (submitted.value("reason", ""), submitted.error("reason"));
    let title = t!(policies.archive_question, name);
    view! {
        <Card title=t!(schedules.archive)>
            <div class="flex flex-wrap items-center justify-between gap-3">
                <p class="flex-1 basis-64 text-muted">{t!(schedules.archive_text)}</p>
                <Button opens="archive" variant=Variant::DangerQuiet icon=Glyph::Archive>{t!(schedules.archive_open)}</Button>
            </div>
        </Card>
        <Dialog id="archive" title>
            <p>{t!(schedules.archive_text)}</p>
            <Form action={form::action::<ArchiveSchedule>()}>
                <input type="hidden" name="id" value=id.to_string() />
                <ChangeReasonField id="archive-reason" submitted_value error />
                <DialogFooter closes="archive" variant=Variant::Danger>{t!(schedules.archive)}</DialogFooter>
            </Form>
        </Dialog>
    }
    .into_any()
}
