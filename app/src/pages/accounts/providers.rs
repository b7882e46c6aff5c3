//! Logging in and joining without a password.

use governance::wire::accounts::InvitationShown;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::accounts::ProviderLinks;
use crate::components::shell::BareFrame;
use crate::form;
use crate::kit::{Card, ErrorSummary};
use crate::server_functions::accounts::LogIn;
use crate::server_functions::invitations::AcceptInvitation;

/// The login page where passwords are turned off.
#[component]
pub(super) fn ProviderLogin(
    /// Where logging in leads.
    next: String,
) -> impl IntoView {
    view! {
        <Title text=t!(login.log_in) />
        <BareFrame>
            <Card>
                <h1 class="mb-4">{t!(login.log_in)}</h1>
                <ErrorSummary title=t!(login.failed) errors={form::of::<LogIn>().problems(&[])} />
                <ProviderLinks next />
            </Card>
        </BareFrame>
    }
}

/// The page of an invitation for someone without a password.
#[component]
pub(super) fn ProviderJoin(
    /// The secret of the invitation.
    secret: String,
    /// Who is invited to what.
    shown: InvitationShown,
) -> impl IntoView {
    let title = t!(login.join_title, organization = shown.organization);
    view! {
        <Title text=title.clone() />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{title}</h1>
                    <p class="text-muted">{t!(login.join_description_with_provider, email = shown.email)}</p>
                </div>
                <ErrorSummary title=t!(login.join_failed) errors={form::of::<AcceptInvitation>().problems(&[])} />
                <ProviderLinks invitation=secret />
            </Card>
        </BareFrame>
    }
}
