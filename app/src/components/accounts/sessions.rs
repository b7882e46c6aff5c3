//! The current user's login sessions.

use governance::Timestamp;
use leptos::either::Either;
use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Badge, Button, Card, Cell, Column, Form, Glyph, Row, Size, Table, Tone, Variant};
use crate::moment::Moment;
use crate::server_functions::accounts::{EndOtherSessions, EndSession};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoginSessionRow {
    /// The key in the session store, used to end the session.
    pub key: String,
    /// Whether this session requested the page.
    pub current: bool,
    /// A description of the browser, such as "Firefox on Linux".
    pub browser: String,
    /// The last known IP address, or empty.
    pub address: String,
    pub started_at: Timestamp,
    /// Accurate to about ten minutes.
    pub last_used_at: Timestamp,
}

/// Lists the user's sessions, each with a button to log out.
#[component]
pub fn SessionsCard(
    /// Newest first.
    sessions: Vec<LoginSessionRow>,
    moment: Moment,
) -> impl IntoView {
    let others = sessions.iter().any(|session| !session.current);
    let actions = others.then(|| {
        view! {
            <Form action={form::action::<EndOtherSessions>()} bare=true>
                <Button size=Size::Small icon=Glyph::LogOut>{t!(account.log_out_others)}</Button>
            </Form>
        }
        .into_any()
    });
    let rows: Vec<_> = sessions.into_iter().map(|session| session_row(session, moment)).collect();
    let mut columns = [t!(account.browser), t!(account.address), t!(account.last_used), t!(account.logged_in)]
        .map(Column::text)
        .to_vec();
    columns.push(Column::actions(t!(account.log_out)));
    view! {
        <Card
            id="sessions"
            title=t!(account.sessions)
            description=t!(account.sessions_description)
            actions=actions.unwrap_or_else(|| ().into_any())
            flush=true
        >
            <Table caption=t!(account.sessions) columns>{rows}</Table>
        </Card>
    }
}

fn session_row(session: LoginSessionRow, moment: Moment) -> impl IntoView {
    let LoginSessionRow { key, current, browser, address, started_at: began, last_used_at: seen } = session;
    let current_badge = current.then(|| {
        view! { <Badge plain=true tone=Tone::Ok icon=Glyph::CircleCheck>{t!(account.this_browser)}</Badge> }
    });
    let label = t!(account.log_out_browser, browser);
    let end = if current {
        Either::Left(view! {
            <Form action="/logout" bare=true><Button size=Size::Small label>{t!(account.log_out)}</Button></Form>
        })
    } else {
        Either::Right(view! {
            <Form action={form::action::<EndSession>()} bare=true>
                <input type="hidden" name="session" value=key />
                <Button size=Size::Small variant=Variant::DangerQuiet label>{t!(account.log_out)}</Button>
            </Form>
        })
    };
    view! {
        <Row>
            <Cell><span class="cell-title">{browser}</span> " " {current_badge}</Cell>
            <Cell label=t!(account.address)>{address}</Cell>
            <Cell label=t!(account.last_used)>{moment.ago(seen)}</Cell>
            <Cell label=t!(account.logged_in)>{moment.ago(began)}</Cell>
            <Cell actions=true>{end}</Cell>
        </Row>
    }
}
