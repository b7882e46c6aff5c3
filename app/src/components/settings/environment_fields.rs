//! The form fields of an environment.

use governance::organization::labels::{Labels, texts};
use governance::policy::production::PRODUCTION;
use governance::wire::directory::ClusterView;
use leptos::prelude::*;
use words::view;

use super::{AliasesField, LabelsField};
use crate::components::resources::cluster_label;
use crate::form::FormHandle;
use crate::kit::{Choice, Field, FormRow, Select, TextInput};
use crate::server_functions::environments::FROM_NAME;

/// Field names and labels, for the error summary.
pub const ENVIRONMENT_LABELS: [(&str, &str); 5] = [
    ("name", t!(environments.name)),
    ("countsAs", t!(environments.counts_as)),
    ("cluster", t!(environments.cluster)),
    ("labels", t!(settings.labels)),
    ("aliases", t!(settings.aliases)),
];

/// Fields for an environment's name, hosting cluster, labels and aliases.
#[component]
pub fn EnvironmentFields(
    form: FormHandle,
    #[prop(into, optional)] name: String,
    /// The stored name, which can be empty. Absent for a new environment.
    #[prop(optional)]
    counts_as: Option<String>,
    #[prop(optional)] aliases: Vec<String>,
    #[prop(optional)] labels: Labels,
    /// The labels inherited from the cluster.
    #[prop(optional)]
    inherited: Labels,
    /// The id of the stored cluster.
    #[prop(into, optional)]
    cluster: String,
    /// A prefix for the element ids, for pages that already have a `name` field.
    #[prop(into, optional)]
    prefix: String,
    /// All clusters of the organization.
    clusters: Vec<ClusterView>,
) -> impl IntoView {
    let no_cluster = clusters.is_empty();
    let choices =
        clusters.into_iter().map(|cluster| Choice::new(cluster.id.to_string(), cluster_label(&cluster))).collect();
    let before = prefix.clone();
    let from_cluster = texts(&inherited).join(", ");
    let note = match (from_cluster.as_str(), no_cluster) {
        ("", true) => String::new(),
        ("", false) => t!(environments.labels_note).to_owned(),
        (labels, _) => t!(environments.labels_note_inherited, labels),
    };
    let (name, selected) = (form.value("name", &name), form.value("cluster", &cluster));
    let control = move || match counts_as {
        Some(stored) => view! { <TextInput value=form.value("countsAs", &stored) autocomplete="off" /> }.into_any(),
        None => {
            let choices = vec![
                Choice::new(FROM_NAME, t!(environments.counts_as_from_name)),
                Choice::new(PRODUCTION, PRODUCTION),
                Choice::new("", t!(environments.counts_as_nothing)),
            ];
            view! { <Select choices selected=form.value("countsAs", FROM_NAME) /> }.into_any()
        }
    };
    let counts_as_id = format!("{prefix}countsAs");
    let host = (!no_cluster).then(|| {
        view! {
            <Field
                name="cluster"
                label=t!(environments.cluster)
                id=format!("{prefix}cluster")
                hint=t!(environments.cluster_hint)
                error=form.error("cluster")
            >
                <Select choices selected blank=t!(settings.none) />
            </Field>
        }
    });
    view! {
        <FormRow>
            <Field
                name="name"
                label=t!(environments.name)
                id=format!("{prefix}name")
                hint=t!(environments.name_hint)
                required=true
                error=form.error("name")
            >
                <TextInput value=name placeholder="production" />
            </Field>
            <Field name="countsAs" label=t!(environments.counts_as) id=counts_as_id hint=t!(environments.counts_as_hint) error=form.error("countsAs")>
                {control()}
            </Field>
        </FormRow>
        {host}
        <FormRow>
            <LabelsField form labels prefix=before.clone() note />
            <AliasesField form aliases prefix=before example="review/login" />
        </FormRow>
    }
}
