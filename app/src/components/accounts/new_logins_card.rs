//! The setting for email alerts about logins from a new browser.

use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Button, Card, Form};
use crate::server_functions::accounts::MailNewLogins;

#[component]
pub fn NewLoginsCard(enabled: bool) -> impl IntoView {
    let choices: Vec<_> = [(true, t!(account.new_logins_on)), (false, t!(account.new_logins_off))]
        .into_iter()
        .map(|(choice, label)| {
            let pressed = if choice == enabled { "true" } else { "false" };
            let class = if choice == enabled { "border-line-strong bg-hover" } else { "" };
            view! {
                <Button name="wanted" value=choice.to_string() class attr:aria-pressed=pressed>
                    {label}
                </Button>
            }
        })
        .collect();
    view! {
        <Card id="new-logins" title=t!(account.new_logins) description=t!(account.new_logins_description)>
            <Form action={form::action::<MailNewLogins>()} bare=true class="actions">{choices}</Form>
        </Card>
    }
}
