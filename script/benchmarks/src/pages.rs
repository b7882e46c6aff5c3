//! Measures the compressed size of the scripts and wasm that each page loads or prefetches.

use crate::client::Client;
use crate::demo::Demo;
use crate::statistics::print_table;
use anyhow::Result;
use std::collections::BTreeSet;
use std::path::Path;

pub async fn measure(demo: &Demo, folder: &Path) -> Result<()> {
    let database = folder.join("pages.db");
    demo.copy(&database)?;
    let server = demo.serve(&database)?;
    let mut client = Client::connect(server.address).await?;
    let request = format!("/approvals/{}", demo.pending);
    let pages = [
        ("inbox", "/approvals"),
        ("request", request.as_str()),
        ("new request", "/requests/new"),
        ("policies", "/approval-policies"),
        ("new policy", "/approval-policies/new"),
        ("simulator", "/simulator"),
        ("break-glass", "/break-glass"),
        ("notifications", "/notifications"),
        ("settings", "/settings"),
        ("account", "/account"),
    ];
    let mut rows = Vec::new();
    for (name, page) in pages {
        let caller = demo.person("marcus");
        let html = client.text(page, caller).await?;
        let prefetched = prefetched(&html);
        let (mut scripts, mut wasm, mut later) = (0, 0, 0);
        for file in files(&html) {
            let size = client.get(&file, caller).await?.body().len();
            if prefetched.contains(&file) {
                later += size;
            } else if file.contains(".wasm") {
                wasm += size;
            } else {
                scripts += size;
            }
        }
        let mut row = vec![name.to_owned()];
        row.extend([scripts, wasm, scripts + wasm, later].map(|bytes: usize| bytes.to_string()));
        rows.push(row);
    }
    print_table(
        "Pages: compressed bytes that a browser loads to run them. Later: what it prefetches for the editor once idle.",
        &["page", "scripts", "wasm", "sum", "later"],
        &rows,
    );
    Ok(())
}

/// Returns the files that `public/prefetch-wasm.js` loads when the page is idle. The page works without them.
fn prefetched(html: &str) -> BTreeSet<String> {
    let template =
        html.split_once(r#"<template id="wasm-files">"#).and_then(|(_, rest)| rest.split_once("</template>"));
    template.map(|(links, _)| files(links)).unwrap_or_default()
}

/// Returns the paths of the scripts and wasm files in a page's attributes and inline scripts.
fn files(html: &str) -> BTreeSet<String> {
    let quoted = html.split(['"', '\'']).filter(|text| !text.contains(char::is_whitespace));
    let files = quoted.filter(|text| {
        let path = text.split('?').next().unwrap_or_default();
        path.ends_with(".js") || path.ends_with(".wasm")
    });
    files.map(|file| format!("/{}", file.trim_start_matches('/'))).collect()
}
