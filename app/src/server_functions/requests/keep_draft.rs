//! Carries an unsent comment to another view of the same page, for browsers without JavaScript.

use leptos::prelude::*;

use crate::AppError;

/// Opens the path `to`, whose comment box then has the text. Stores nothing beyond that page.
#[server(endpoint = "requests/keep-draft")]
pub async fn keep_draft(
    to: String,
    #[server(default)] reason: String,
    #[server(default)] comment: String,
) -> Result<(), AppError> {
    crate::session::caller().await?;
    let draft = super::join_reason_and_comment(&reason, &comment);
    crate::form::redirect_with_draft(crate::page::safe_redirect_path(&to), draft);
    Ok(())
}
