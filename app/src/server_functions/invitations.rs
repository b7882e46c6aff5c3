//! Server functions that create, revoke and accept invitations.

use governance::ids::InvitationId;
use governance::wire::directory::{AcceptBody, InvitationBody};
use leptos::prelude::*;
use service::accounts::{invitation_lists, invitations};
use service::{Error, Idempotency};

use crate::session::{caller, sign_in, system};
use crate::{AppError, form};

/// Invites each address in `email`. The links appear only on the next page. The viewer must have every permission that
/// the org roles would grant. `once` is the form's idempotency key.
#[server(endpoint = "invitations/create")]
pub async fn invite_member(
    #[server(default)] email: String,
    #[server(default)] teams: Vec<String>,
    #[server(default)]
    #[server(rename = "orgRoles")]
    org_roles: Vec<String>,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = InvitationBody { email, org_roles, teams };
    let key = Idempotency::for_form(&once, "invitations", &body)?;
    let invited = invitation_lists::create(&system()?, &caller().await?, &body, key.as_ref()).await?;
    let (notice, links) = match invited.as_slice() {
        [only] => (t!(invitations.invited, email = only.invitation.email), only.url.clone()),
        all => {
            let lines = Vec::from_iter(all.iter().map(|one| format!("{} {}", one.invitation.email, one.url)));
            (t!(invitations.invited_many, people = all.len()), lines.join("\n"))
        }
    };
    form::redirect_with_secret("/settings/members?invite=people", &notice, links);
    Ok(())
}

/// Revokes an invitation, so that its link stops working.
#[server(endpoint = "invitations/revoke")]
pub async fn revoke_invitation(id: InvitationId) -> Result<(), AppError> {
    service::accounts::invitations::revoke(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice("/settings/members", t!(invitations.revoked));
    Ok(())
}

/// Accepts an invitation and logs in. Uses the invited email address's account, or creates one.
#[server(endpoint = "invitations/accept")]
pub async fn accept_invitation(
    secret: String,
    #[server(default)] name: String,
    #[server(default)] password: String,
) -> Result<(), AppError> {
    let system = system()?;
    let signed_in =
        invitations::accept(&system, &secret, AcceptBody { name, password }).await.map_err(|error| match error {
            Error::BadCredentials => AppError::invalid().field("password", t!(invitations.wrong_password)),
            error => error.into(),
        })?;
    sign_in(signed_in).await?;
    form::redirect_with_notice("/", t!(invitations.welcome));
    Ok(())
}
