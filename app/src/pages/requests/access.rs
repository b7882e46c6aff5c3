//! `/requests/access`: requests access to a cluster for a limited time.

use governance::gate::CLUSTER_ACTIONS;
use governance::request::MAX_ACCESS_MINUTES;
use leptos::prelude::*;
use leptos_meta::Title;
use service::cluster_gates::{self, AccessTarget};
use words::view;

use crate::form::{self, FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, CheckboxGroup, Choice, Crumb, EmptyState, ErrorSummary, Field, Form, FormFooter, Glyph, LinkButton,
    NumberInput, PageHeader, Select, TextArea, Variant,
};
use crate::server_functions::requests::RequestAccess;
use crate::session::{caller, system};
use crate::{AppError, actions, page};

#[component]
pub fn AccessPage() -> impl IntoView {
    let load = async { Ok::<_, AppError>(cluster_gates::access_targets(&system()?, &caller().await?).await?) };
    page::load_in_frame(load, |targets| {
        let content = if targets.is_empty() {
            view! {
                <EmptyState icon=Glyph::Server title=t!(access.no_gate_title) text=t!(access.no_gate_text)>
                    <LinkButton href="/settings/clusters">{t!(access.view_clusters)}</LinkButton>
                </EmptyState>
            }
            .into_any()
        } else {
            access_form(targets)
        };
        view! {
            <Title text=t!(access.title) />
            <div class="page page-narrow">
                <PageHeader title=t!(access.title) description=t!(access.description) breadcrumb=vec![Crumb::new(t!(inbox.title), "/approvals")] />
                <Card>{content}</Card>
            </div>
        }
    })
}

fn access_form(targets: Vec<AccessTarget>) -> AnyView {
    let form = FormHandle::new(form::state_for::<RequestAccess>());
    let labels = [
        ("target", t!(new_request.target_label)),
        ("access.actions", t!(access.actions)),
        ("access.minutes", t!(access.minutes)),
        ("reason", t!(new_request.reason_label)),
    ];
    let target_choice = |AccessTarget { cluster, environment, name, .. }| match environment {
        Some(environment) => Choice::new(format!("{cluster} {environment}"), name),
        None => Choice::new(cluster.to_string(), t!(access.whole_cluster, name)),
    };
    let targets = targets.into_iter().map(target_choice).collect();
    let known = actions::known();
    let definitions = CLUSTER_ACTIONS.iter().filter_map(|action| known.definition(*action));
    let choices = definitions
        .map(|own| Choice::new(own.action.key(), own.name.to_string()).hint(own.description.to_string()))
        .collect();
    view! {
        <Form action={form::action::<RequestAccess>()}>
            <ErrorSummary errors=form.problems(&labels) />
            <IdempotencyKeyInput />
            <Field name="target" label=t!(new_request.target_label) required=true error=form.error("target")>
                <Select choices=targets selected=form.value("target", "") blank=t!(access.choose_target) />
            </Field>
            <CheckboxGroup name="actions[]" legend=t!(access.actions) choices selected=form.values("actions[]", &[]) error=form.error("access.actions") required=true />
            <Field name="minutes" id="access.minutes" label=t!(access.minutes) hint=t!(access.minutes_hint, max = MAX_ACCESS_MINUTES) required=true error=form.error("access.minutes")>
                <NumberInput value=form.value("minutes", "30") />
            </Field>
            <Field name="reason" label=t!(new_request.reason_label) hint=t!(access.reason_hint) error=form.error("reason")>
                <TextArea rows=3 value=form.value("reason", "") />
            </Field>
            <FormFooter><Button variant=Variant::Primary>{t!(access.title)}</Button></FormFooter>
        </Form>
    }
    .into_any()
}
