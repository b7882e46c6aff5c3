//! Creates a policy.

use governance::ids::TemplateId;
use governance::payloads::payload::Digest;
use governance::policy::Mode;
use leptos::prelude::*;

use super::binding::place_body;
use super::form::PolicyForm;
use super::preview::check_form;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates a policy and its new teams, binds it, and redirects to it. The binding can require approval.
/// `once` is the form's idempotency key.
///
/// Fails with 409 and a warning if the policy could lock someone out. To go ahead, `confirmed` must be the warning's
/// digest, and `understood` the confirmation phrase that the user typed.
#[server(endpoint = "policies/create")]
pub async fn create_policy(
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    #[server(default)] once: String,
    #[server(flatten)] policy: PolicyForm,
) -> Result<(), AppError> {
    use crate::components::policies::locked_out;
    use service::Idempotency;
    use service::policies::{ChangeReason, NewPolicy, create_bound};

    // `check_form` names the other wrong fields, too.
    let Ok(place) = policy.checked_place() else { return check_form(policy).await };
    let new = NewPolicy {
        new_teams: policy.new_team_names(),
        place: place.map(place_body),
        mode: policy.mode(),
        body: policy.into_body(),
    };
    let change_reason = ChangeReason::new(reason, locked_out::confirmed_digest(confirmed, &understood));
    let (system, caller) = (system()?, caller().await?);
    let key = Idempotency::for_form(&once, "approval-policies", &(&new.body, &new.new_teams, &new.place, new.mode))?;
    let page = |id: TemplateId| format!("/approval-policies/{id}");
    let (created, gated) = match create_bound(&system, &caller, &new, change_reason, key.as_ref()).await {
        Ok(created) => created,
        Err(error) => {
            let id = form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(&page(TemplateId(id)), "");
            return Ok(());
        }
    };
    let page = page(created.id);
    match (gated, new.mode) {
        (None, _) => form::redirect_with_notice(&page, t!(editor.created_unbound)),
        (Some(gated), Mode::Enforce) => form::redirect_after_gate(&gated, &page, t!(editor.created)),
        (Some(gated), Mode::Observe) => form::redirect_after_gate(&gated, &page, t!(editor.created_in_test_mode)),
    }
    Ok(())
}
