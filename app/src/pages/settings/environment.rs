//! `/settings/environments/{id}`: one environment.

use governance::Permission;
use governance::ids::EnvironmentId;
use governance::wire::directory::{ClusterView, EnvironmentView};
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use service::directory::{clusters, environments, members};
use words::view;

use crate::components::policies::WaitingChange;
use crate::components::settings::ConfirmUncovering;
use crate::components::settings::{
    Destructive, ENVIRONMENT_LABELS, EnvironmentFields, FreezeCard, Section, SettingsFrame, labels_in_words,
};
use crate::form::Typed;
use crate::kit::{Badge, Button, Card, Crumb, ErrorSummary, Fact, Facts, Form, Glyph, LinkButton, Tone};
use crate::moment::Moment;
use crate::pages::waiting::waiting;
use crate::server_functions::environments::{
    DeleteEnvironment, FreezeEnvironment, UnfreezeEnvironment, UpdateEnvironment,
};
use crate::session::{Viewer, system, viewer};
use crate::{Refused, form, page};

struct Shown {
    viewer: Viewer,
    environment: EnvironmentView,
    frozen_by: String,
    clusters: Vec<ClusterView>,
    /// The approval request for the change that the viewer just submitted.
    waiting: Option<RequestView>,
    moment: Moment,
}

/// Shows an environment, with forms to freeze, edit and delete it.
#[component]
pub fn EnvironmentPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<Shown, Refused> {
    let id: EnvironmentId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let environment = environments::show(&system, &viewer.caller, id).await?;
    let frozen_by = match &environment.freeze {
        Some(freeze) => members::show(&system, &viewer.caller, freeze.by).await?.name,
        None => String::new(),
    };
    Ok(Shown {
        frozen_by,
        clusters: clusters::list(&system, &viewer.caller).await?,
        waiting: waiting(&system, &viewer.caller).await?,
        moment: Moment::load().await?,
        environment,
        viewer,
    })
}

fn body(shown: Shown) -> impl IntoView {
    let Shown { viewer, environment, frozen_by, clusters, waiting, moment } = shown;
    let may = viewer.may(Permission::ResourcesManage);
    let project = &environment.project;
    let between = vec![Crumb::new(project.name.clone(), format!("/settings/projects/{}", project.id))];
    let title = format!("{} / {}", project.name, environment.name);
    let frozen = environment.freeze.is_some();
    let badges =
        frozen.then(|| view! { <Badge tone=Tone::Info icon=Glyph::Snowflake>{t!(environments.frozen)}</Badge> });
    let gates = format!("/resources/environment/{}", environment.id);
    let actions = view! { <LinkButton href=gates icon=Glyph::ShieldCheck>{t!(settings.view_policies)}</LinkButton> };
    let freeze = if frozen { form::of::<UnfreezeEnvironment>() } else { form::of::<FreezeEnvironment>() };
    let freeze = Typed::new(freeze);
    let about = if may {
        let may_regardless = viewer.may(Permission::PoliciesManage);
        view! { <EditEnvironment environment=environment.clone() clusters may_regardless /> }.into_any()
    } else {
        let cluster = environment.cluster.as_ref().map_or(t!(settings.none), |cluster| &cluster.name).to_owned();
        let labels = labels_in_words(&environment.labels, &environment.inherited_labels);
        view! {
            <Card>
                <Facts>
                    <Fact term=t!(environments.cluster)>{cluster}</Fact>
                    <Fact term=t!(settings.labels)>{labels}</Fact>
                </Facts>
            </Card>
        }
        .into_any()
    };
    let end = may.then(|| {
        let text = if frozen { t!(environments.delete_text_frozen) } else { t!(environments.delete_text) };
        view! {
            <Destructive
                id="delete"
                title=t!(environments.delete_title)
                text
                question=t!(environments.delete_question, project = environment.project.name, name = environment.name)
                action={form::action::<DeleteEnvironment>()}
                target=environment.id.to_string()
            />
        }
    });
    view! {
        <SettingsFrame
            viewer
            section=Section::Projects
            title
            between
            badges=badges.map(IntoAny::into_any)
            actions=Some(actions.into_any())
        >
            {waiting.map(|request| view! { <WaitingChange request /> })}
            <ErrorSummary title=t!(environments.not_deleted) errors={form::of::<DeleteEnvironment>().problems(&[])} />
            <FreezeCard environment frozen_by form=freeze may moment />
            {about}
            {end}
        </SettingsFrame>
    }
}

#[component]
fn EditEnvironment(
    environment: EnvironmentView,
    clusters: Vec<ClusterView>,
    /// Whether the viewer can change the environment even if policies apply to it.
    may_regardless: bool,
) -> impl IntoView {
    let form = Typed::new(form::of::<UpdateEnvironment>());
    let cluster = environment.cluster.map(|cluster| cluster.id.to_string()).unwrap_or_default();
    let description = if may_regardless { "" } else { t!(environments.needs_permission) };
    view! {
        <Card title=t!(environments.edit_title) description>
            <Form action={form::action::<UpdateEnvironment>()}>
                <ErrorSummary errors=form.problems(&ENVIRONMENT_LABELS) />
                <input type="hidden" name="id" value=environment.id.to_string() />
                <EnvironmentFields
                    form
                    name=environment.name
                    aliases=environment.aliases
                    labels=environment.labels
                    inherited=environment.inherited_labels
                    cluster
                    clusters
                />
                <ConfirmUncovering impact=form.impact() />
                <div class="actions"><Button>{t!(environments.save)}</Button></div>
            </Form>
        </Card>
    }
}
