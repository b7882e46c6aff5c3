//! Renders the Markdown tree as HTML.

use leptos::prelude::*;

use super::parse::{MarkdownNode, MarkdownNodeKind, parse_markdown};

/// Renders user-written Markdown.
#[component]
pub fn Markdown(#[prop(into)] text: String) -> impl IntoView {
    view! { <div class="markdown">{render_nodes(parse_markdown(&text))}</div> }
}

fn render_nodes(nodes: Vec<MarkdownNode>) -> Vec<AnyView> {
    nodes.into_iter().map(render_node).collect()
}

fn render_node(MarkdownNode { kind, children }: MarkdownNode) -> AnyView {
    match kind {
        MarkdownNodeKind::Text(text) => text.into_any(),
        MarkdownNodeKind::Code(code) => view! { <code class="code-inline">{code}</code> }.into_any(),
        MarkdownNodeKind::Break => view! { <br /> }.into_any(),
        MarkdownNodeKind::Fragment => render_nodes(children).into_any(),
        MarkdownNodeKind::Paragraph => view! { <p>{render_nodes(children)}</p> }.into_any(),
        MarkdownNodeKind::Heading | MarkdownNodeKind::Strong => {
            view! { <strong>{render_nodes(children)}</strong> }.into_any()
        }
        MarkdownNodeKind::Emphasis => view! { <em>{render_nodes(children)}</em> }.into_any(),
        MarkdownNodeKind::Quote => view! { <blockquote>{render_nodes(children)}</blockquote> }.into_any(),
        MarkdownNodeKind::List(None) => view! { <ul>{render_nodes(children)}</ul> }.into_any(),
        MarkdownNodeKind::List(Some(first)) => {
            let start = (first != 1).then(|| first.to_string());
            view! { <ol start=start>{render_nodes(children)}</ol> }.into_any()
        }
        MarkdownNodeKind::Item => view! { <li>{render_nodes(children)}</li> }.into_any(),
        MarkdownNodeKind::CodeBlock => view! { <pre><code>{render_nodes(children)}</code></pre> }.into_any(),
        MarkdownNodeKind::Rule => view! { <hr /> }.into_any(),
        MarkdownNodeKind::Link(address) => {
            let destination = hidden_destination(&address, &text_content(&children));
            view! {
                <a class="link" href=address rel="noopener nofollow">{render_nodes(children)}</a>
                {destination.map(|destination| format!(" ({destination})"))}
            }
            .into_any()
        }
        MarkdownNodeKind::UnsafeLink(address) => {
            view! { {render_nodes(children)} {format!(" ({address})")} }.into_any()
        }
    }
}

fn text_content(nodes: &[MarkdownNode]) -> String {
    let node_text = |node: &MarkdownNode| match &node.kind {
        MarkdownNodeKind::Text(text) | MarkdownNodeKind::Code(text) => text.clone(),
        _ => text_content(&node.children),
    };
    nodes.iter().map(node_text).collect()
}

/// Returns the link's host or email address, unless the link text already shows the destination.
fn hidden_destination(address: &str, link_text: &str) -> Option<String> {
    let rest = address
        .split_once("://")
        .map_or_else(|| address.split_once(':').map_or(address, |(_, to)| to), |(_, rest)| rest);
    if link_text == address || link_text == rest {
        return None;
    }
    let host = rest.split(['/', '?', '#']).next().unwrap_or(rest);
    Some(host.to_owned())
}
