//! The Kubernetes users whom a gate would have asked, with dialogs to map or trust each.

use governance::ids::ClusterId;
use governance::wire::cluster_gates::ObservedUser;
use leptos::either::Either;
use leptos::prelude::*;
use words::view;

use super::ReasonField;
use crate::form::{self, FormHandle};
use crate::kit::{
    Badge, Button, Card, Cell, Column, Dialog, DialogFooter, EmptyState, ErrorSummary, Field, Form, Glyph, Row, Size,
    Table, TextInput, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::cluster_gates::{MapGateUser, TrustGateUser};

#[component]
pub fn UsersCard(cluster: ClusterId, users: Vec<ObservedUser>, moment: Moment) -> impl IntoView {
    let list = if users.is_empty() {
        Either::Left(view! {
            <EmptyState icon=Glyph::Users title=t!(cluster_gate.no_users_title) text=t!(cluster_gate.no_users_text) />
        })
    } else {
        let columns = [t!(cluster_gate.user), t!(cluster_gate.requester), t!(cluster_gate.last_change)];
        let mut columns = columns.map(Column::text).to_vec();
        columns.push(Column::actions(t!(cluster_gate.user_actions)));
        let rows: Vec<_> =
            users.into_iter().enumerate().map(|(index, user)| row(cluster, index, user, moment)).collect();
        Either::Right(view! { <Table caption=t!(cluster_gate.users_title) columns>{rows}</Table> })
    };
    view! {
        <ErrorSummary title=t!(cluster_gate.not_mapped) errors={form::state_for::<MapGateUser>().problems(&[])} />
        <ErrorSummary title=t!(cluster_gate.not_trusted) errors={form::state_for::<TrustGateUser>().problems(&[])} />
        <Card title=t!(cluster_gate.users_title) description=t!(cluster_gate.users_text) flush=true id="seen">{list}</Card>
    }
}

fn row(cluster: ClusterId, index: usize, user: ObservedUser, moment: Moment) -> impl IntoView {
    let ObservedUser { name, member, trusted, changes, last_change, last_seen_at } = user;
    let is_unknown = member.is_none() && !trusted;
    let requester = match member {
        _ if trusted => view! { <Badge>{t!(cluster_gate.trusted)}</Badge> }.into_any(),
        Some(member) => member.name.into_any(),
        None => view! { <Badge tone=Tone::Warn>{t!(cluster_gate.unknown)}</Badge> }.into_any(),
    };
    let dialogs = is_unknown.then(|| view! { <UserDialogs cluster index user=name.clone() /> });
    view! {
        <Row>
            <Cell>
                <p class="cell-title break-all">{name}</p>
                <p class="text-sm text-muted">{t!(cluster_gate.changes, count = changes)}</p>
            </Cell>
            <Cell label=t!(cluster_gate.requester)>{requester}</Cell>
            <Cell label=t!(cluster_gate.last_change)>
                <div><p>{last_change}</p><p class="text-sm text-muted">{moment.ago(last_seen_at)}</p></div>
            </Cell>
            <Cell actions=true>{dialogs}</Cell>
        </Row>
    }
}

#[component]
fn UserDialogs(cluster: ClusterId, index: usize, user: String) -> impl IntoView {
    let map = FormHandle::new(form::state_for_row::<MapGateUser>("user", &user));
    let trust = FormHandle::new(form::state_for_row::<TrustGateUser>("user", &user));
    let (map_title, trust_title) = (t!(cluster_gate.map_title, user), t!(cluster_gate.trust_title, user));
    let user = StoredValue::new(user);
    let id = move |part: &str| format!("user-{index}-{part}");
    let hidden = move || {
        view! {
            <input type="hidden" name="id" value=cluster.to_string() />
            <input type="hidden" name="user" value=user.get_value() />
        }
    };
    let member = map.value("users", "");
    view! {
        <Button opens=id("map") size=Size::Small label=map_title.clone()>{t!(cluster_gate.map)}</Button>
        <Button opens=id("trust") size=Size::Small variant=Variant::Ghost label=trust_title.clone()>{t!(cluster_gate.trust)}</Button>
        <Dialog id=id("map") title=map_title>
            <Form action={form::action::<MapGateUser>()} class="text-start whitespace-normal">
                {hidden()}
                <Field name="users" id=id("member") label=t!(cluster_gate.requester) hint=t!(cluster_gate.requester_hint) required=true error=map.error("users")>
                    <TextInput value=member />
                </Field>
                <ReasonField form=map id=id("map-reason") />
                <DialogFooter closes=id("map") variant=Variant::Primary>{t!(cluster_gate.map_submit)}</DialogFooter>
            </Form>
        </Dialog>
        <Dialog id=id("trust") title=trust_title>
            <Form action={form::action::<TrustGateUser>()} class="text-start whitespace-normal">
                <p class="text-muted">{t!(cluster_gate.trust_text)}</p>
                {hidden()}
                <ReasonField form=trust id=id("trust-reason") />
                <DialogFooter closes=id("trust") variant=Variant::Danger>{t!(cluster_gate.trust_submit)}</DialogFooter>
            </Form>
        </Dialog>
    }
}
