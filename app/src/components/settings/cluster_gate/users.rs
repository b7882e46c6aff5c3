//! The Kubernetes users whom an enforcing gate or its outage would stop, with fields to trust or map each.

use governance::Digest;
use governance::wire::cluster_gates::ObservedUser;
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Badge, Cell, Column, Field, Row, Table, TextInput, Tone};
use crate::moment::Moment;

#[component]
pub(super) fn SeenUsers(form: FormHandle, users: Vec<ObservedUser>, moment: Moment) -> impl IntoView {
    if users.is_empty() {
        return view! { <p class="text-muted">{t!(cluster_gate.no_users)}</p> }.into_any();
    }
    let columns =
        [t!(cluster_gate.user), t!(cluster_gate.effect), t!(cluster_gate.requester)].map(Column::text).to_vec();
    let rows = users.into_iter().map(|user| row(form, user, moment)).collect_view();
    view! { <Table caption=t!(cluster_gate.users_caption) columns>{rows}</Table> }.into_any()
}

fn row(form: FormHandle, user: ObservedUser, moment: Moment) -> impl IntoView {
    let ObservedUser { name, member, trusted, changes, last_change, last_seen_at } = user;
    let (tone, effect) = match (trusted, changes, &member) {
        (true, ..) => (Tone::Neutral, t!(cluster_gate.trusted)),
        (_, 0, _) => (Tone::Neutral, t!(cluster_gate.stopped_by_outage)),
        (.., Some(_)) => (Tone::Info, t!(cluster_gate.needs_approval)),
        (.., None) => (Tone::Warn, t!(cluster_gate.denied)),
    };
    let requester = match member {
        _ if trusted => ().into_any(),
        Some(member) => member.name.into_any(),
        None => choices(form, &name),
    };
    let count =
        (changes > 0).then(|| view! { <p class="text-sm text-muted">{t!(cluster_gate.changes, count = changes)}</p> });
    view! {
        <Row>
            <Cell>
                <p class="cell-title break-all">{name}</p>
                <p class="text-sm text-muted">{last_change} ", " {moment.ago(last_seen_at)}</p>
            </Cell>
            <Cell label=t!(cluster_gate.effect)><div><Badge tone>{effect}</Badge>{count}</div></Cell>
            <Cell label=t!(cluster_gate.requester)>{requester}</Cell>
        </Row>
    }
}

/// Returns the name of one of a user's fields. It holds a digest, so that a refused form finds it in a list that has
/// changed.
pub(crate) fn seen_field(user: &str, part: &str) -> String {
    let digest = Digest::compute(user).to_string();
    format!("seen[u{}][{part}]", &digest[digest.len() - 12..])
}

fn choices(form: FormHandle, user: &str) -> AnyView {
    let [user_field, member, trust] = ["user", "member", "trust"].map(|part| seen_field(user, part));
    let error = form.error(&member);
    let (value, checked) = (form.value(&member, ""), form.is_selected(&trust, "true", false));
    let (map_label, trust_label) = (t!(cluster_gate.map_label, user), t!(cluster_gate.trust_label, user));
    let user = user.to_owned();
    view! {
        <div class="grid gap-2">
            <input type="hidden" name=user_field value=user />
            <Field name=member label=map_label error class="*:first:sr-only">
                <TextInput value placeholder=t!(cluster_gate.map_placeholder) />
            </Field>
            <label class="choice">
                <input type="checkbox" name=trust value="true" checked=checked aria-label=trust_label />
                <span>{t!(cluster_gate.trust)}</span>
            </label>
        </div>
    }
    .into_any()
}
