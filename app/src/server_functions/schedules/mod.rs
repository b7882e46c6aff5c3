//! Server functions for schedules.

pub mod fields;
pub mod repeat;

use governance::ids::ScheduleId;
use governance::wire::policies::ChangeOutcome;
use leptos::prelude::*;
use service::directory;
use service::schedules::{self, SchedulePreview};

use self::fields::{FormFacts, ScheduleForm};
use super::policies::preview::PREVIEW_STATUS;
use crate::components::schedules::{PreviewFragment, schedule_path};
use crate::kit::form_answer::render_fragment;
use crate::moment::Moment;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates a schedule, or saves the next version of the one with the form's `id`.
///
/// A button with an `intent`, such as "Add window", saves nothing. It returns an empty error, so that the page refills
/// the form and does what the button asks for.
#[server(endpoint = "schedules/save")]
pub async fn save_schedule(#[server(flatten)] schedule: ScheduleForm) -> Result<(), AppError> {
    if !schedule.intent.is_empty() {
        return Err(AppError::new(PREVIEW_STATUS, ""));
    }
    if !schedule.calendar.trim().is_empty() {
        return Err(AppError::invalid().field("calendar", t!(schedules.not_imported)));
    }
    let (system, caller, id) = (system()?, caller().await?, schedule.id()?);
    let body = schedule.try_into_body(&load_form_facts().await?)?;
    let saved = schedules::save(&system, &caller, id, &body).await?;
    // A new schedule has no page until its change is approved.
    let exists = id.is_some() || matches!(saved.change, ChangeOutcome::Done { .. });
    let page = if exists { schedule_path(saved.id) } else { "/schedules".to_owned() };
    form::redirect_after_gate(&saved.change, &page, t!(schedules.saved));
    Ok(())
}

/// Renders the coming periods of the schedule in the form. Saves nothing.
#[server(endpoint = "schedules/preview")]
pub async fn preview_schedule(#[server(flatten)] schedule: ScheduleForm) -> Result<String, AppError> {
    let preview = load_preview(schedule).await;
    Ok(render_fragment(move || view! { <PreviewFragment preview /> }))
}

pub async fn load_form_facts() -> Result<FormFacts, AppError> {
    let system = system()?;
    let caller = caller().await?;
    let moment = Moment::load_in_organization().await?;
    let names = directory::production::names(&system, &caller).await?;
    let production = names.iter().map(|name| format!("{}{name}", fields::NAMED)).collect();
    Ok(FormFacts { today: moment.today(), production })
}

/// Returns `None` until the form has a window.
pub async fn load_preview(mut schedule: ScheduleForm) -> Option<Result<SchedulePreview, AppError>> {
    if schedule.windows().is_empty() {
        return None;
    }
    if schedule.name.trim().is_empty() {
        schedule.name = t!(schedules.new).to_owned();
    }
    let load = async {
        let id = schedule.id()?;
        Ok(schedules::preview(&system()?, &caller().await?, id, schedule.try_into_body(&load_form_facts().await?)?)
            .await?)
    };
    Some(load.await)
}

#[server(endpoint = "schedules/archive")]
pub async fn archive_schedule(id: ScheduleId, #[server(default)] reason: String) -> Result<(), AppError> {
    let outcome = schedules::archive(&system()?, &caller().await?, id, &reason).await?;
    form::redirect_after_gate(&outcome, "/schedules", t!(schedules.archived));
    Ok(())
}
