//! The status of outgoing email, and the list of failed emails.

use leptos::prelude::*;
use messages::mail::MailPurpose;
use service::mail::{FailedMail, MailOverview};
use words::view;

use crate::form;
use crate::kit::{Badge, Button, Card, Cell, Column, EmptyState, Fact, Facts, Form, Glyph, Row, Size, Table, Tone};
use crate::moment::Moment;
use crate::server_functions::email::{RetryMails, TestMail};
use crate::status::to_sentence;

/// Shows the sender and the counts of sent, waiting and failed emails, with a button to send a test.
#[component]
pub fn MailStatus(
    overview: MailOverview,
    /// The sender's address.
    from: String,
) -> impl IntoView {
    let test = view! {
        <Form action={form::action::<TestMail>()} bare=true>
            <Button size=Size::Small icon=Glyph::Send>{t!(email.send_test)}</Button>
        </Form>
    };
    let MailOverview { waiting, sent, failed, .. } = overview;
    view! {
        <Card
            title=t!(email.status)
            description=t!(email.status_description)
            actions=test.into_any()
        >
            <Facts>
                <Fact term=t!(email.from)><span class="break-words">{from}</span></Fact>
                <Fact term=t!(email.sent_last_day)>{sent}</Fact>
                <Fact term=t!(email.waiting)>{waiting}</Fact>
                <Fact term=t!(email.given_up)>{failed}</Fact>
            </Facts>
        </Card>
    }
}

/// Lists emails that failed or are being retried, with buttons to resend the failed ones.
#[component]
pub fn FailedMails(failures: Vec<FailedMail>, moment: Moment) -> impl IntoView {
    let given_up = failures.iter().any(|mail| mail.given_up);
    let retry = given_up.then(|| {
        view! {
            <Form action={form::action::<RetryMails>()} bare=true>
                <Button size=Size::Small icon=Glyph::RefreshCw>{t!(email.retry_all)}</Button>
            </Form>
        }
        .into_any()
    });
    let list = if failures.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Mail
                title=t!(email.empty_title)
                text=t!(email.empty_text)
            />
        }
        .into_any()
    } else {
        let columns = [t!(email.to), t!(email.state), t!(email.error), t!(email.created)].map(Column::text).to_vec();
        let rows: Vec<_> = failures.into_iter().map(|mail| view! { <FailedMailRow mail moment /> }).collect();
        view! { <Table caption=t!(email.caption) columns>{rows}</Table> }.into_any()
    };
    match retry {
        Some(actions) => view! { <Card title=t!(email.failures) flush=true actions>{list}</Card> }.into_any(),
        None => view! { <Card title=t!(email.failures) flush=true>{list}</Card> }.into_any(),
    }
}

#[component]
fn FailedMailRow(mail: FailedMail, moment: Moment) -> impl IntoView {
    let id = mail.id.to_string();
    let name = t!(email.retry_label, name = mail.to.name);
    let retry = mail.given_up.then(|| {
        view! {
            <Form action={form::action::<RetryMails>()} bare=true>
                <input type="hidden" name="id" value=id />
                <Button size=Size::Small attr:aria-label=name>{t!(email.retry)}</Button>
            </Form>
        }
    });
    let (tone, state) =
        if mail.given_up { (Tone::Danger, t!(email.given_up)) } else { (Tone::Warn, t!(email.retrying)) };
    let attempts = t!(email.attempts, count = mail.attempts);
    view! {
        <Row>
            <Cell>
                <span class="cell-title">{mail.to.name}</span>
                <p class="text-sm text-muted">{purpose_label(mail.occasion)}</p>
            </Cell>
            <Cell label=t!(email.state)>
                <Badge tone>{state}</Badge>
                <p class="text-sm text-muted">{attempts}</p>
            </Cell>
            <Cell label=t!(email.error)>
                <p class="break-words text-muted">{to_sentence(&mail.error)}</p>
                {retry}
            </Cell>
            <Cell label=t!(email.created)>{moment.ago(mail.created_at)}</Cell>
        </Row>
    }
}

/// Returns a short label for an email's purpose.
fn purpose_label(occasion: MailPurpose) -> &'static str {
    match occasion {
        MailPurpose::Notification(kind) => kind.title(),
        MailPurpose::Alert => t!(email.about_alert),
        MailPurpose::Test => t!(email.about_test),
    }
}
