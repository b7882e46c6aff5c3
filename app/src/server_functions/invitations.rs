//! Invitations: made, taken back, accepted.

use governance::ids::InvitationId;
use governance::wire::directory::{AcceptBody, InvitationBody};
use leptos::prelude::*;
use service::accounts::invitations;
use service::{Error, Idempotency};

use crate::session::{caller, sign_in, system};
use crate::{Refused, form};

/// Makes an invitation, whose one-time address the next page shows once.
///
/// # Errors
/// 422 with the fields `email`, `teams`, `orgRoles`; 403 without `members.manage` or a permission that a role would
/// grant.
#[server(endpoint = "invitations/create")]
pub async fn invite_member(
    #[server(default)] email: String,
    #[server(default)] teams: Vec<String>,
    #[server(default)]
    #[server(rename = "orgRoles")]
    org_roles: Vec<String>,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    let body = InvitationBody { email, org_roles, teams };
    let key = Idempotency::of_form(&once, "invitations", &body)?;
    let invited = invitations::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    let notice = t!(invitations.invited, email = invited.invitation.email);
    form::done_with_secret("/settings/invitations", &notice, invited.url);
    Ok(())
}

/// Makes the address of an invitation worthless.
///
/// # Errors
/// 404 where it was used or revoked already; 403 without `members.manage`.
#[server(endpoint = "invitations/revoke")]
pub async fn revoke_invitation(id: InvitationId) -> Result<(), Refused> {
    service::accounts::invitations::revoke(&system()?, &caller().await?, id).await?;
    form::done("/settings/invitations", t!(invitations.revoked));
    Ok(())
}

/// Joins with a new account, or with the one that the address has, and signs in.
///
/// # Errors
/// 422 with the fields `name` and `password`; 404 where the invitation cannot be used, or no longer; 429.
#[server(endpoint = "invitations/accept")]
pub async fn accept_invitation(
    secret: String,
    #[server(default)] name: String,
    #[server(default)] password: String,
) -> Result<(), Refused> {
    let system = system()?;
    let signed_in =
        invitations::accept(&system, &secret, AcceptBody { name, password }).await.map_err(|error| match error {
            Error::BadCredentials => Refused::invalid().field("password", t!(invitations.wrong_password)),
            error => error.into(),
        })?;
    sign_in(signed_in).await?;
    form::done("/", t!(invitations.welcome));
    Ok(())
}
