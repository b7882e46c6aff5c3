//! `/settings/email`: the status of email delivery.

use governance::Permission;
use leptos::prelude::*;
use service::mail::{self, Overview};
use words::view;

use super::reader_with;
use crate::components::settings::{FailedMails, MailStatus, Section, SettingsFrame};
use crate::kit::{Card, EmptyState, ErrorSummary, Glyph, LinkButton};
use crate::server_functions::email::{RetryMails, TestMail};
use crate::session::{Viewer, system};
use crate::{Refused, form, page};

#[component]
pub fn EmailPage() -> impl IntoView {
    page::inside(
        async {
            let viewer = reader_with(Permission::OrganizationManage).await?;
            let overview = mail::overview(&system()?, &viewer.caller).await?;
            Ok::<_, Refused>((viewer, overview))
        },
        |(viewer, overview)| body(viewer, overview),
    )
}

fn body(viewer: Viewer, overview: Overview) -> impl IntoView {
    let moment = viewer.moment;
    let content = match overview.from.clone() {
        None => view! { <Card flush=true><Off /></Card> }.into_any(),
        Some(from) => {
            let failures = overview.failures.clone();
            // Refresh while emails are queued, so that someone who just sent a test sees the result.
            let again = (overview.waiting > 0).then_some("5000");
            view! {
                <ErrorSummary title=t!(email.test_failed) errors={form::of::<TestMail>().problems(&[])} />
                <ErrorSummary title=t!(email.retry_failed) errors={form::of::<RetryMails>().problems(&[])} />
                <div id="mail" class="stack" data-live="" data-live-again=again>
                    <MailStatus overview from />
                    <FailedMails failures moment />
                </div>
            }
            .into_any()
        }
    };
    view! {
        <SettingsFrame viewer section=Section::Email description=Section::Email.says()>{content}</SettingsFrame>
    }
}

/// The empty state that links to the setup guide when email isn't configured.
#[component]
fn Off() -> impl IntoView {
    view! {
        <EmptyState
            icon=Glyph::Mail
            title=t!(email.off_title)
            text=t!(email.off_text)
        >
            <LinkButton href="/docs/email">{t!(email.off_link)}</LinkButton>
        </EmptyState>
    }
}
