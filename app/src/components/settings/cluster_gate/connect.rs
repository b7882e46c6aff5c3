//! The command and the configuration that connect a cluster to its gate.

use governance::ids::ClusterId;
use governance::wire::cluster_gates::ConnectionView;
use leptos::prelude::*;
use words::view;

use super::gate_path;
use crate::AppError;
use crate::kit::{Button, Card, Code, CodeBlock, CopyButton, Disclosure, Field, Notice, TextArea, TextInput};

/// The values of the options form, and the configuration for them.
#[derive(Clone, Debug)]
pub struct ConnectOptions {
    pub gate_url: String,
    pub ca_certificate: String,
    /// `None` while the gate is off.
    pub connection: Option<Result<ConnectionView, AppError>>,
}

#[component]
pub fn ConnectCard(
    cluster: ClusterId,
    slug: String,
    public_url: String,
    options: ConnectOptions,
    children: Children,
) -> impl IntoView {
    let needs_url = !public_url.starts_with("https://");
    let flag = if needs_url { " --gate-url https://HOST" } else { "" };
    let command = format!("countersign cluster connect {slug}{flag} | kubectl apply -f -");
    let copy = command.clone();
    let manual =
        view! { <a class="link" href="/docs/kubernetes#what-the-gate-cant-see">{t!(cluster_gate.limits_link)}</a> };
    let by_hand = options.connection.is_some().then(|| view! { <Configuration cluster public_url options /> });
    view! {
        <Card title=t!(cluster_gate.connect_title) description=t!(cluster_gate.connect_text) id="connect">
            <div class="grid gap-3">
                {children()}
                <CodeBlock text=command label=t!(cluster_gate.command) wrap=true />
                <div class="actions"><CopyButton text=copy label=t!(cluster_gate.copy_command).to_owned() /></div>
                {needs_url.then(|| view! { <p class="text-muted">{t!(cluster_gate.needs_https)}</p> })}
                <p class="text-muted">{rich!(cluster_gate.limits, link = manual)}</p>
                {by_hand}
            </div>
        </Card>
    }
}

#[component]
fn Configuration(cluster: ClusterId, public_url: String, options: ConnectOptions) -> impl IntoView {
    let ConnectOptions { gate_url, ca_certificate, connection } = options;
    let example =
        if public_url.starts_with("https://") { public_url } else { "https://countersign.example.com".to_owned() };
    let is_chosen = !gate_url.is_empty() || !ca_certificate.is_empty();
    let errors = connection
        .clone()
        .and_then(Result::err)
        .filter(|_| is_chosen)
        .map(|refused| refused.errors)
        .unwrap_or_default();
    let (url_error, ca_error) = (errors.get("gateUrl").cloned(), errors.get("caCertificate").cloned());
    // Don't send a private key back, or keep it in the form.
    let ca_certificate = if ca_certificate.contains("PRIVATE KEY") { String::new() } else { ca_certificate };
    let result = connection.and_then(Result::ok).map(|ConnectionView { configuration, token, .. }| {
        let text = configuration.unwrap_or_default();
        let copy = text.clone();
        view! {
            {token.map(|token| view! { <Notice><p class="break-all">{rich!(cluster_gate.token, token = <Code>{token}</Code>)}</p></Notice> })}
            <CodeBlock text label=t!(cluster_gate.configuration) />
            <div class="actions"><CopyButton text=copy label=t!(cluster_gate.copy_configuration).to_owned() /></div>
        }
    });
    view! {
        <Disclosure summary=t!(cluster_gate.by_hand) open=is_chosen>
            <div class="grid gap-3">
                <form method="get" action=format!("{}#connect", gate_path(cluster)) class="form">
                    <Field name="gateUrl" label=t!(cluster_gate.gate_url) hint=t!(cluster_gate.gate_url_hint) error=url_error>
                        <TextInput value=gate_url placeholder=example mono=true />
                    </Field>
                    <Field name="caCertificate" label=t!(cluster_gate.ca) hint=t!(cluster_gate.ca_hint) error=ca_error>
                        <TextArea rows=2 value=ca_certificate placeholder="-----BEGIN CERTIFICATE-----" mono=true />
                    </Field>
                    <div class="actions"><Button>{t!(cluster_gate.update_configuration)}</Button></div>
                </form>
                {result}
            </div>
        </Disclosure>
    }
}
