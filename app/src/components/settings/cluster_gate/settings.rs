//! A gate's settings: as one form in steps, or as facts for members who can't change them.

use std::collections::BTreeMap;

use governance::ids::ClusterId;
use governance::wire::cluster_gates::{ClusterGateBody, ClusterGateView};
use leptos::prelude::*;
use service::cluster_gates::GateState;
use service::revisions::Record;
use words::view;

use super::status::ModeFields;
use super::users::{SeenUsers, seen_field};
use crate::form::{self, FormHandle, RevisionInput};
use crate::kit::{
    Button, Card, Checkbox, Disclosure, ErrorSummary, Fact, Facts, Field, Form, TextArea, TextInput, Variant,
};
use crate::moment::Moment;
use crate::server_functions::cluster_gates::UpdateGate;

/// One setting as text.
struct Setting {
    name: &'static str,
    label: &'static str,
    hint: &'static str,
    example: &'static str,
    is_list: bool,
    value: String,
}

fn settings(body: ClusterGateBody, sync_accounts: Vec<String>) -> [Setting; 9] {
    let list = |names: Option<Vec<String>>| (true, names.unwrap_or_default().join("\n"));
    let map = |pairs: Option<BTreeMap<String, String>>| {
        list(Some(pairs.into_iter().flatten().map(|(name, value)| format!("{name} = {value}")).collect()))
    };
    let one = |text: Option<String>| (false, text.unwrap_or_default());
    let setting = |name, label, hint, example, (is_list, value)| Setting { name, label, hint, example, is_list, value };
    let flux = "system:serviceaccount:flux-system:kustomize-controller";
    [
        setting(
            "namespaces",
            t!(cluster_gate.namespaces),
            t!(cluster_gate.namespaces_hint),
            "shop = api/production",
            map(body.namespaces),
        ),
        setting(
            "users",
            t!(cluster_gate.users),
            t!(cluster_gate.users_hint),
            "ana-example.com = ana@example.com",
            map(body.users),
        ),
        setting(
            "trustedUsers",
            t!(cluster_gate.trusted_users),
            t!(cluster_gate.trusted_users_hint),
            flux,
            list(body.trusted_users),
        ),
        setting(
            "trustedGroups",
            t!(cluster_gate.trusted_groups),
            t!(cluster_gate.trusted_groups_hint),
            "system:serviceaccounts:cert-manager",
            list(body.trusted_groups),
        ),
        setting(
            "userPrefix",
            t!(cluster_gate.user_prefix),
            t!(cluster_gate.user_prefix_hint),
            "oidc:",
            one(body.user_prefix),
        ),
        setting(
            "exemptNamespaces",
            t!(cluster_gate.exempt),
            t!(cluster_gate.exempt_hint),
            "",
            list(body.exempt_namespaces),
        ),
        setting(
            "argocdNamespace",
            t!(cluster_gate.argocd),
            t!(cluster_gate.argocd_hint),
            "",
            one(body.argocd_namespace),
        ),
        setting(
            "syncAccounts",
            t!(cluster_gate.sync_accounts),
            t!(cluster_gate.sync_accounts_hint),
            "",
            list(Some(sync_accounts)),
        ),
        setting(
            "freePaths",
            t!(cluster_gate.free_paths),
            t!(cluster_gate.free_paths_hint),
            "spec.template.spec.priorityClassName",
            list(body.free_paths),
        ),
    ]
}

#[component]
pub fn GateForm(cluster: ClusterId, gate: ClusterGateView, state: GateState, moment: Moment) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateGate>());
    let ClusterGateView { settings: stored, users: seen, .. } = gate;
    let checked = form.is_selected("requireToken", "true", stored.require_token.unwrap_or_default());
    let all = settings(stored, gate.sync_accounts);
    let labels = all.iter().map(|setting| (setting.name, setting.label)).chain([("reason", t!(cluster_gate.reason))]);
    let rows = Vec::from_iter(seen.iter().map(|user| (seen_field(&user.name, "member"), user.name.as_str())));
    let errors = form.problems(&Vec::from_iter(labels.chain(rows.iter().map(|(field, user)| (field.as_str(), *user)))));
    let is_invalid = |settings: &[Setting]| settings.iter().any(|setting| form.error(setting.name).is_some());
    // A list that was edited stays in view, too.
    let is_edited = |settings: &[Setting]| {
        settings.iter().any(|one| form.value(one.name, &one.value).replace('\r', "") != one.value)
    };
    let [shows_lists, shows_more] = [&all[1..5], &all[5..]].map(|part| is_invalid(part) || is_edited(part));
    let [namespaces, users, trusted_users, trusted_groups, prefix, more @ ..] = all.map(|setting| field(form, setting));
    view! {
        <Form action={form::action::<UpdateGate>()}>
            <ErrorSummary errors />
            <RevisionInput record=Record::ClusterGate(cluster) form />
            <input type="hidden" name="id" value=cluster.to_string() />
            <Card title=t!(cluster_gate.namespaces_title)>{namespaces}</Card>
            <Card title=t!(cluster_gate.users_title) description=t!(cluster_gate.users_text) id="seen">
                <div class="form">
                    <SeenUsers form users=seen moment />
                    <Disclosure summary=t!(cluster_gate.user_lists) open=shows_lists>
                        <div class="form">{users} {trusted_users} {trusted_groups} {prefix}</div>
                    </Disclosure>
                </div>
            </Card>
            <Card title=t!(cluster_gate.mode_title) description=t!(cluster_gate.settings_text)>
                <div class="form">
                    <ModeFields form state />
                    <Disclosure summary=t!(cluster_gate.more_settings) open=shows_more>
                        <div class="form">
                            {more}
                            <Checkbox name="requireToken" label=t!(cluster_gate.require_token) hint=t!(cluster_gate.require_token_hint) checked />
                        </div>
                    </Disclosure>
                    <Field name="reason" label=t!(cluster_gate.reason) hint=t!(cluster_gate.reason_hint) error=form.error("reason")>
                        <TextInput value=form.value("reason", "") />
                    </Field>
                    <div class="actions"><Button variant=Variant::Primary>{t!(cluster_gate.save)}</Button></div>
                </div>
            </Card>
        </Form>
    }
}

fn field(form: FormHandle, setting: Setting) -> AnyView {
    let Setting { name, label, hint, example, is_list, value } = setting;
    let value = form.value(name, &value);
    let rows = u32::try_from(value.lines().count() + 1).unwrap_or(u32::MAX).clamp(2, 12);
    view! {
        <Field name label hint error=form.error(name)>
            {if is_list {
                view! { <TextArea rows value placeholder=example mono=true /> }.into_any()
            } else {
                view! { <TextInput value placeholder=example mono=true /> }.into_any()
            }}
        </Field>
    }
    .into_any()
}

#[component]
pub fn SettingsFacts(gate: ClusterGateView) -> impl IntoView {
    let fact = |Setting { label, value, .. }| {
        let text = if value.is_empty() { t!(settings.none).to_owned() } else { value };
        view! { <Fact term=label><span class="whitespace-pre-line break-all">{text}</span></Fact> }
    };
    let facts: Vec<_> = settings(gate.settings, gate.sync_accounts).into_iter().map(fact).collect();
    view! { <Card title=t!(cluster_gate.settings_title)><Facts>{facts}</Facts></Card> }
}
