//! Submits the review of a break-glass session.

use chrono::NaiveDate;
use governance::FieldErrors;
use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::{FollowUpBody, ReviewBody};
use leptos::prelude::*;
use service::Error;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Reviews a session that has ended. `account` is the description of the incident. `what` (the task), `owner` and `due`
/// are parallel lists with one entry per follow-up row. Empty rows are skipped.
#[server(endpoint = "break-glass/review")]
pub async fn review_session(
    session: BreakGlassSessionId,
    #[server(default)] account: String,
    #[server(default)] justified: String,
    #[server(default)] what: Vec<String>,
    #[server(default)] owner: Vec<String>,
    #[server(default)] due: Vec<String>,
) -> Result<(), AppError> {
    let mut errors = FieldErrors::default();
    let justified = match justified.as_str() {
        "yes" => true,
        "no" => false,
        _ => {
            errors.add("justified", t!(break_glass_session.justified_missing));
            false
        }
    };
    let cell = |column: &[String], row: usize| column.get(row).map(|text| text.trim().to_owned()).unwrap_or_default();
    let mut rows = Vec::new();
    let mut follow_ups = Vec::new();
    for row in 0..what.len() {
        let (what, owner, due) = (cell(&what, row), cell(&owner, row), cell(&due, row));
        if what.is_empty() && owner.is_empty() && due.is_empty() {
            continue;
        }
        rows.push(row);
        let due = governance::timing::written::parse_day(&due).unwrap_or_else(|| {
            errors.add(format!("due-{row}"), t!(break_glass_session.day_missing));
            NaiveDate::MAX
        });
        follow_ups.push(FollowUpBody { what, owner, due });
    }
    let body = ReviewBody { account, justified, follow_ups };
    let (system, caller) = (system()?, caller().await?);
    if !errors.is_empty() {
        // Run the service's validation too, so that the form shows all errors at once.
        match service::break_glass::check_review(&system, &caller, session, &body).await {
            Ok(()) => {}
            Err(error) => match map_errors_to_rows(error, &rows) {
                Error::Invalid(more) => errors.0.extend(more.0),
                other => return Err(other.into()),
            },
        }
        return Err(Error::Invalid(errors).into());
    }
    let reviewed = service::break_glass::review(&system, &caller, session, &body).await;
    reviewed.map_err(|error| map_errors_to_rows(error, &rows))?;
    form::redirect_with_notice(&super::session_url(session), t!(break_glass_session.review_submitted));
    Ok(())
}

/// Renames follow-up error fields (`followUps[0].what`) to their form fields (`what-2`). `rows` holds the form row of
/// each follow-up.
fn map_errors_to_rows(error: Error, rows: &[usize]) -> Error {
    let Error::Invalid(mut errors) = error else { return error };
    for error in &mut errors.0 {
        let place = error.field.strip_prefix("followUps[").and_then(|rest| rest.split_once("]."));
        let found = place.and_then(|(number, name)| Some((rows.get(number.parse::<usize>().ok()?)?, name)));
        if let Some((row, name)) = found {
            error.field = format!("{name}-{row}");
        }
    }
    Error::Invalid(errors)
}
