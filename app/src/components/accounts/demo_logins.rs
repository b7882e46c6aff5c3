//! One-click logins for the demo organization.

use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Button, Card, Cell, Column, Form, Row, Size, Table};
use crate::server_functions::accounts::LogIn;
use crate::session::DemoLogin;

/// Lists the demo users, each with a button to log in as that user.
#[component]
pub fn DemoLoginCard(
    logins: Vec<DemoLogin>,
    /// The path to redirect to after login.
    next: String,
) -> impl IntoView {
    // All demo users have the same password.
    let password = logins.first().map(|login| login.password.clone()).unwrap_or_default();
    let description = t!(login.demo_description, password);
    let rows: Vec<_> = logins
        .into_iter()
        .map(|login| {
            let label = t!(login.demo_log_in_as, email = login.email);
            let (next, email) = (next.clone(), login.email.clone());
            view! {
                <Row>
                    <Cell>
                        <p class="cell-title">{login.email}</p>
                        <p class="text-sm text-muted">{login.role}</p>
                    </Cell>
                    <Cell actions=true>
                        <Form action={form::action::<LogIn>()} bare=true>
                            <input type="hidden" name="email" value=email />
                            <input type="hidden" name="password" value=login.password />
                            <input type="hidden" name="next" value=next />
                            <Button size=Size::Small label>{t!(login.log_in)}</Button>
                        </Form>
                    </Cell>
                </Row>
            }
        })
        .collect();
    view! {
        <Card title=t!(login.demo_title) description flush=true>
            <Table caption=t!(login.demo_title) columns=vec![Column::text(t!(login.demo_person)), Column::actions(t!(login.log_in))]>
                {rows}
            </Table>
        </Card>
    }
}
