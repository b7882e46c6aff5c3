//! Login and invitation pages that only offer identity providers.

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

/// The login page of a server that has passwords turned off.
#[component]
pub(super) fn ProviderLogin(
    /// The path to redirect to after logging in.
    next: String,
) -> impl IntoView {
    view! {
        <Title text=t!(login.log_in) />
        <BareFrame>
            <Card>
                <h1 class="mb-4">{t!(login.log_in)}</h1>
                <ErrorSummary title=t!(login.failed) errors={form::state_for::<LogIn>().problems(&[])} />
                <ProviderLinks next />
            </Card>
        </BareFrame>
    }
}

/// The invitation page for someone who must join through an identity provider.
#[component]
pub(super) fn ProviderJoin(
    /// The invitation's secret.
    secret: String,
    details: InvitationShown,
) -> impl IntoView {
    let title = t!(login.join_title, organization = details.organization);
    view! {
        <Title text=title.clone() />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{title}</h1>
                    <p class="text-muted">{t!(login.join_description_with_provider, email = details.email)}</p>
                </div>
                <ErrorSummary title=t!(login.join_failed) errors={form::state_for::<AcceptInvitation>().problems(&[])} />
                <ProviderLinks invitation=secret />
            </Card>
        </BareFrame>
    }
}
