//! Invites several people at once.

use super::invitations::{insert, renew_link};
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::identity::invitations;
use crate::{Caller, Error, System};
use governance::organization::people::parse_addresses;
use governance::wire::directory::{InvitationBody, Invited};
use governance::{FieldErrors, Permission};

const MAX_ADDRESSES: usize = 100;

/// Like [`super::invitations::create`], but `body.email` is a list as a mail program copies it. Invites all or no one.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: &InvitationBody,
    key: Option<&Idempotency>,
) -> Result<Vec<Invited>, Error> {
    let addresses = &parse_addresses(&body.email);
    if addresses.len() <= 1 {
        let body = InvitationBody { email: addresses.concat(), ..body.clone() };
        return Ok(vec![super::invitations::create(system, caller, body, key).await?]);
    }
    if addresses.len() > MAX_ADDRESSES {
        return Err(Error::field("email", t!(errors.at_most, most = MAX_ADDRESSES)));
    }
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::MembersManage).await?;
        let pending = invitations::list_pending(&tx, caller.organization, system.now()).await?;
        let mut invited = Vec::new();
        if find_created(&tx, caller, key).await?.is_some() {
            for invitation in &pending {
                // Someone else can have invited the address since, with roles that the caller can't give.
                if invitation.invited_by == Some(caller.member) && addresses.contains(&invitation.email) {
                    invited.push(renew_link(&tx, system, caller, invitation).await?);
                }
            }
            tx.commit().await?;
            return Ok(invited);
        }
        record_created(&tx, caller, key, system.new_id(), system.now()).await?;
        let mut messages = Vec::new();
        for email in addresses {
            let body = InvitationBody { email: email.clone(), ..body.clone() };
            match insert(&tx, system, caller, system.new_id(), &body, &pending).await {
                Err(Error::Invalid(FieldErrors(errors))) if errors.iter().all(|error| error.field == "email") => {
                    messages.extend(errors.iter().map(|error| format!("`{email}`: {}", error.message)));
                }
                result => invited.push(result?),
            }
        }
        if !messages.is_empty() {
            return Err(Error::field("email", messages.join("; ")));
        }
        tx.commit().await?;
        Ok(invited)
    })
    .await
}
