//! The HTML document around every page.

use axum::http::{HeaderValue, header};
use leptos::config::LeptosOptions;
use leptos::hydration::{AutoReload, HydrationScripts};
use leptos::nonce::use_nonce;
use leptos::prelude::*;
use leptos_axum::ResponseOptions;
use leptos_meta::{HashedStylesheet, MetaTags, Title, provide_meta_context};

use crate::components::shell::Theme;
use crate::kit::escape_html_text;
use crate::routes::Site;

/// Renders the HTML document for the requested URL.
///
/// The server strips the hydration scripts if the page has no islands.
pub fn shell(options: LeptosOptions) -> impl IntoView {
    provide_meta_context();
    set_content_security_policy();
    let theme = use_context::<Theme>().and_then(Theme::attribute);
    view! {
        <!DOCTYPE html>
        <html lang="en" data-theme=theme>
            <head>
                <meta charset="utf-8"/>
                <meta name="viewport" content="width=device-width, initial-scale=1"/>
                <meta name="color-scheme" content="light dark"/>
                <link rel="icon" type="image/svg+xml" href="/favicon.svg"/>
                <HashedStylesheet options=options.clone()/>
                <AutoReload options=options.clone()/>
                <HydrationScripts options islands=true/>
                <MetaTags/>
            </head>
            <body>
                <Title formatter=format_title/>
                <Site/>
            </body>
        </html>
    }
}

/// Formats a page's `<title>`. Escapes the text, because it can contain user-chosen names and Leptos writes it
/// unescaped.
fn format_title(page: String) -> String {
    if page.is_empty() { "Countersign".to_owned() } else { t!(frame.page_title, page = escape_html_text(&page)) }
}

/// Sets the `Content-Security-Policy` header with this response's nonce.
fn set_content_security_policy() {
    let (Some(nonce), Some(response)) = (use_nonce(), use_context::<ResponseOptions>()) else { return };
    // In development, cargo-leptos reloads the page through a WebSocket on another port.
    let reload = if std::env::var_os("LEPTOS_WATCH").is_some() { " ws:" } else { "" };
    let policy = format!(
        "default-src 'none'; script-src 'self' 'nonce-{nonce}' 'wasm-unsafe-eval'; style-src 'self' 'nonce-{nonce}'; \
         img-src 'self' data:; font-src 'self'; connect-src 'self'{reload}; manifest-src 'self'; form-action 'self'; \
         base-uri 'none'; frame-ancestors 'none'"
    );
    if let Ok(policy) = HeaderValue::from_str(&policy) {
        response.insert_header(header::CONTENT_SECURITY_POLICY, policy);
    }
}
