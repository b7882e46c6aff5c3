//! The SCIM cards on `/settings/single-sign-on`.

use governance::wire::directory::OrgRoleView;
use governance::wire::single_sign_on::{ProviderView, ScimView};
use leptos::prelude::*;
use words::view;

use super::single_sign_on::RoleSelect;
use crate::components::OneTimeSecretCard;
use crate::components::settings::LinkChips;
use crate::form::{self, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, Chip, CopyButton, Dialog, DialogFooter, ErrorSummary, Fact, Facts, Field, Form, Variant,
};
use crate::moment::Moment;
use crate::server_functions::single_sign_on::{ConnectScim, DisconnectScim};

/// Shows the result of the last SCIM form submission: an error, or a new token with the SCIM base `url`.
#[component]
pub(super) fn ScimOutcome(url: Option<String>) -> impl IntoView {
    let token = form::secret().zip(url).map(|(secret, url)| {
        view! {
            <OneTimeSecretCard
                title=t!(single_sign_on.token_title)
                text=t!(single_sign_on.token_text)
                secret
                copy=t!(single_sign_on.copy_token)
            >
                <div class="grid gap-2">
                    <p class="field-label">{t!(single_sign_on.base_url)}</p>
                    <code class="secret">{url.clone()}</code>
                    <div class="actions"><CopyButton text=url label=t!(single_sign_on.copy_url).to_owned() /></div>
                </div>
            </OneTimeSecretCard>
        }
    });
    let labels = [("provider", t!(single_sign_on.provider)), ("orgRole", t!(single_sign_on.org_role))];
    view! {
        <ErrorSummary title=t!(single_sign_on.token_not_created) errors={form::state_for::<ConnectScim>().problems(&labels)} />
        <ErrorSummary title=t!(single_sign_on.not_turned_off) errors={form::state_for::<DisconnectScim>().problems(&labels)} />
        {token}
    }
}

/// Shows a SCIM card for each identity provider.
#[component]
pub(super) fn ScimCards(
    providers: Vec<ProviderView>,
    connected: Vec<ScimView>,
    roles: Vec<OrgRoleView>,
    is_owner: bool,
    moment: Moment,
) -> impl IntoView {
    let others = providers.into_iter().filter(|provider| connected.iter().all(|scim| scim.provider != provider.name));
    let on = connected.iter().map(|scim| (scim.provider.clone(), Some(scim.clone())));
    let card = |(index, (provider, scim)): (usize, (String, Option<ScimView>))| {
        let id = format!("scim-{index}");
        let title = t!(single_sign_on.scim_title, provider);
        let description = t!(single_sign_on.scim_description, provider);
        let forms = match &scim {
            _ if !is_owner => view! { <p class="text-muted">{t!(single_sign_on.owners_only)}</p> }.into_any(),
            Some(scim) => view! { <ScimControls id scim=scim.clone() roles=roles.clone() /> }.into_any(),
            None => view! {
                <TokenForm id provider roles=roles.clone() role=None>
                    <div class="actions"><Button>{t!(single_sign_on.create_token)}</Button></div>
                </TokenForm>
            }
            .into_any(),
        };
        let status = scim.map(|scim| connection_status(scim, &moment));
        let footer = view! { <a class="link" href="/docs/scim">{t!(single_sign_on.scim_docs)}</a> }.into_any();
        view! { <Card title description footer><div class="form">{status} {forms}</div></Card> }
    };
    on.chain(others.map(|provider| (provider.name, None))).enumerate().map(card).collect::<Vec<_>>()
}

fn connection_status(scim: ScimView, moment: &Moment) -> impl IntoView + use<> {
    let last_call = scim.last_used_at.map_or_else(|| t!(single_sign_on.no_calls).into_any(), |at| moment.ago(at));
    let chips: Vec<_> = scim.groups.into_iter().map(|name| view! { <Chip>{name}</Chip> }).collect();
    let groups = if chips.is_empty() {
        t!(single_sign_on.no_synced_groups).into_any()
    } else {
        view! { <div class="chips">{chips}</div> }.into_any()
    };
    view! {
        <Facts>
            <Fact term=t!(single_sign_on.base_url)><code class="break-all">{scim.url}</code></Fact>
            <Fact term=t!(single_sign_on.last_call)>{last_call}</Fact>
            <Fact term=t!(single_sign_on.active_people)>{scim.users}</Fact>
            <Fact term=t!(single_sign_on.synced_groups)>{groups}</Fact>
            <Fact term=t!(single_sign_on.new_members_get)><LinkChips items=Vec::from_iter(scim.org_role) base_path="/settings/org-roles" /></Fact>
        </Facts>
    }
}

/// The buttons and dialogs that replace the SCIM token or turn SCIM off.
#[component]
fn ScimControls(id: String, scim: ScimView, roles: Vec<OrgRoleView>) -> impl IntoView {
    let (replace, off) = (format!("{id}-replace"), format!("{id}-off"));
    let buttons = view! {
        <div class="actions">
            <Button opens=replace.clone()>{t!(single_sign_on.replace_button)}</Button>
            <Button opens=off.clone() variant=Variant::DangerQuiet>{t!(single_sign_on.turn_off_button)}</Button>
        </div>
    };
    let (provider, role) = (scim.provider.clone(), scim.org_role.map(|role| role.id.to_string()));
    view! {
        {buttons}
        <Dialog id=replace.clone() title=t!(single_sign_on.replace_title)>
            <p class="text-muted">{t!(single_sign_on.replace_text)}</p>
            <TokenForm id provider roles role>
                <DialogFooter closes=replace variant=Variant::Primary>{t!(single_sign_on.replace_submit)}</DialogFooter>
            </TokenForm>
        </Dialog>
        <Dialog id=off.clone() title=t!(single_sign_on.turn_off_title)>
            <p class="text-muted">
                {t!(single_sign_on.turn_off_text)}
            </p>
            <Form action={form::action::<DisconnectScim>()}>
                <input type="hidden" name="provider" value=scim.provider />
                <DialogFooter closes=off variant=Variant::Danger>{t!(single_sign_on.turn_off_submit)}</DialogFooter>
            </Form>
        </Dialog>
    }
}

#[component]
fn TokenForm(
    id: String,
    provider: String,
    roles: Vec<OrgRoleView>,
    role: Option<String>,
    /// The form's buttons.
    children: Children,
) -> impl IntoView {
    view! {
        <Form action={form::action::<ConnectScim>()}>
            <IdempotencyKeyInput />
            <input type="hidden" name="provider" value=provider />
            <Field name="orgRole" id=format!("{id}-role") label=t!(single_sign_on.scim_org_role) required=true>
                <RoleSelect roles chosen=role.unwrap_or_default() />
            </Field>
            {children()}
        </Form>
    }
}
