//! `/schedules/new` and `/schedules/{id}/edit`: the form for a schedule.

use governance::Permission;
use governance::ids::ScheduleId;
use governance::wire::directory::ProjectView;
use governance::wire::schedules::{CalendarFileBody, ImportedWindows, ScheduleReplay};
use leptos::prelude::*;
use leptos_meta::Title;
use service::schedules::{self, SchedulePreview};
use service::{Caller, System, directory};
use words::view;

use super::breadcrumbs;
use crate::components::resources::cluster_label;
use crate::components::schedules::{ScheduleEditor, schedule_path};
use crate::form::{self, FormState};
use crate::kit::{Choice, Notice, PageHeader};
use crate::moment::Moment;
use crate::pages::settings::require_permission;
use crate::server_functions::schedules::fields::{FormFacts, NAMED, PRODUCTION, ScheduleForm, WindowFields};
use crate::server_functions::schedules::{SaveSchedule, load_form_facts, load_preview};
use crate::session::system;
use crate::{AppError, page};

struct EditorPageData {
    id: Option<ScheduleId>,
    title: String,
    fields: ScheduleForm,
    form: FormState,
    places: Vec<Choice>,
    preview: Option<Result<SchedulePreview, AppError>>,
    /// The result of the import or replay that was just submitted.
    notice: Option<String>,
}

#[component]
pub fn NewSchedulePage() -> impl IntoView {
    page::load_in_frame(load(None), render)
}

#[component]
pub fn EditSchedulePage() -> impl IntoView {
    page::load_in_frame(async { load(Some(page::param("id")?)).await }, render)
}

async fn load(id: Option<ScheduleId>) -> Result<EditorPageData, AppError> {
    let (system, caller) = (system()?, require_permission(Permission::PoliciesManage).await?.caller);
    let facts = load_form_facts().await?;
    let (title, mut fields) = match id {
        Some(id) => {
            let stored = schedules::show(&system, &caller, id).await?;
            (t!(schedules.edit_title, name = stored.schedule.name), ScheduleForm::from_view(stored, &facts))
        }
        None => (t!(schedules.new).to_owned(), ScheduleForm::default()),
    };
    let mut form = form::state_for_row::<SaveSchedule>("id", &fields.id);
    if form.refused.is_some() {
        fields = ScheduleForm::from(&form);
    } else if id.is_none() {
        fields.timezone = Moment::load_in_organization().await?.zone.name().to_owned();
        fields.places = vec![PRODUCTION.to_owned()];
    }
    let notice = apply_intent(&system, &caller, &facts, &mut fields).await.unwrap_or_else(|refused| {
        form.refused = Some(refused);
        None
    });
    let (places, preview) = (place_choices(&system, &caller, &fields).await?, load_preview(fields.clone()).await);
    Ok(EditorPageData { id, title, fields, form, places, preview, notice })
}

/// Does what the pressed button asks for, and returns a notice to show.
async fn apply_intent(
    system: &System,
    caller: &Caller,
    facts: &FormFacts,
    fields: &mut ScheduleForm,
) -> Result<Option<String>, AppError> {
    if let Some(removed) = fields.intent.strip_prefix("remove-").and_then(|index| index.parse::<usize>().ok()) {
        let kept: Vec<_> =
            fields.rows().enumerate().filter(|(index, _)| *index != removed).map(|(_, row)| row).collect();
        fields.set_rows(&kept);
    }
    match fields.intent.as_str() {
        "import" => import(system, caller, fields).await.map(Some),
        "preview" => {
            // Weekly windows count as if they had begun before the replayed month.
            let facts = FormFacts { today: facts.today - chrono::Days::new(35), production: facts.production.clone() };
            let replay = schedules::replay(system, caller, &fields.clone().try_into_body(&facts)?).await?;
            let ScheduleReplay { days, covered, refused } = replay;
            Ok(Some(match covered {
                0 => t!(schedules.replay_none, days),
                count => t!(schedules.replay, refused, count, days),
            }))
        }
        _ => Ok(None),
    }
}

/// Adds the events of the calendar file to the form's windows.
async fn import(system: &System, caller: &Caller, fields: &mut ScheduleForm) -> Result<String, AppError> {
    let file =
        CalendarFileBody { calendar: fields.calendar.clone(), timezone: Some(fields.timezone.trim().to_owned()) };
    let ImportedWindows { timezone, windows, skipped, joined } = schedules::import(system, caller, file).await?;
    let mut rows = fields.windows();
    // Importing a newer copy of a file adds only what is new.
    let new: Vec<_> = windows.into_iter().map(WindowFields::from).filter(|row| !rows.contains(row)).collect();
    let mut notice = t!(schedules.imported, count = new.len());
    if skipped > 0 {
        notice = format!("{notice} {}", t!(schedules.skipped_events, count = skipped));
    }
    if joined > 0 {
        notice = format!("{notice} {}", t!(schedules.joined_events, count = joined));
    }
    rows.extend(new);
    fields.set_rows(&rows);
    (fields.timezone, fields.calendar) = (timezone, String::new());
    Ok(notice)
}

async fn place_choices(system: &System, caller: &Caller, fields: &ScheduleForm) -> Result<Vec<Choice>, AppError> {
    let mut places = vec![Choice::new(PRODUCTION, t!(schedules.place_production))];
    // A stored limit can have other names.
    for place in fields.places.iter().chain(&fields.observed) {
        places
            .extend(place.strip_prefix(NAMED).map(|name| Choice::new(place.clone(), t!(schedules.place_named, name))));
    }
    places.push(Choice::new("organization", t!(schedules.place_organization)));
    for ProjectView { slug, environments, .. } in directory::projects::list(system, caller).await? {
        places.push(Choice::new(format!("project:{slug}"), t!(schedules.place_project, slug)));
        let paths = environments.iter().map(|environment| format!("{slug}/{}", environment.name));
        places.extend(paths.map(|path| Choice::new(path.clone(), path)));
    }
    for cluster in directory::clusters::list(system, caller).await? {
        places.push(Choice::new(
            format!("cluster:{}", cluster.slug),
            t!(schedules.place_cluster, slug = cluster_label(&cluster)),
        ));
    }
    Ok(places)
}

fn render(EditorPageData { id, title, fields, form, places, preview, notice }: EditorPageData) -> impl IntoView {
    let back = id.map_or_else(|| "/schedules".to_owned(), schedule_path);
    view! {
        <Title text=title.clone() />
        <div class="page">
            <PageHeader title description=t!(schedules.edit_description) breadcrumb=breadcrumbs() />
            {notice.map(|text| view! { <Notice live=true>{text}</Notice> })}
            <ScheduleEditor fields form places preview back />
        </div>
    }
}
