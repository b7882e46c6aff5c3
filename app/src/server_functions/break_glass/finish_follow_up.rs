//! Completes a follow-up task from a break-glass review.

use governance::ids::FollowUpId;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Marks a follow-up as done. Only its owner and reviewers can do this.
#[server(endpoint = "break-glass/finish-follow-up")]
pub async fn finish_follow_up(follow_up: FollowUpId) -> Result<(), AppError> {
    let session = service::break_glass::finish_follow_up(&system()?, &caller().await?, follow_up).await?;
    form::redirect_with_notice(&super::session_url(session.id), t!(break_glass_session.follow_up_finished));
    Ok(())
}
