//! Leaves files in the folder `TEST_RECORDS` for later parts of `script/test all`.

use std::fs::{self, File};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write;
use std::panic::Location;
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};

use dom_query::NodeRef;

use super::dom;

fn folder() -> Option<PathBuf> {
    std::env::var_os("TEST_RECORDS").map(PathBuf::from)
}

pub fn save_submitted_form(path: &str) {
    let Some(folder) = folder() else { return };
    let mut file = File::options().append(true).create(true).open(folder.join("forms")).unwrap();
    // One write, so that the lines of parallel tests don't mix.
    file.write_all(format!("{path}\n").as_bytes()).unwrap();
}

/// Saves the page around an element that a test uses, so that a browser can check that no style hides or covers it.
#[track_caller]
pub fn save_use(node: NodeRef<'_>, path: &str) {
    // The browser checks one page for each key: the same element on the same kind of page, with or without an error.
    let route: String = path.split('/').filter(|part| !part.contains(char::is_numeric)).collect();
    let name = dom::name(node).replace(char::is_numeric, "");
    let has_error = !dom::select(node.tree.root(), "[aria-invalid], [role=alert]").is_empty();
    let mut key = DefaultHasher::new();
    (route, name, node.class(), has_error).hash(&mut key);
    node.set_attr("data-used", "");
    save_page(node.tree.root(), &format!("key-{:x}.use", key.finish()));
    node.remove_attr("data-used");
}

/// Saves a page for `end2end/tests/pages.spec.ts`, under the name of the running test and its line.
#[track_caller]
pub fn save_page(page: NodeRef<'_>, suffix: &str) {
    static COUNT: AtomicUsize = AtomicUsize::new(0);
    let Some(folder) = folder() else { return };
    let test = std::thread::current().name().unwrap_or_default().replace("::", ".");
    let line = Location::caller().line();
    let number = COUNT.fetch_add(1, Ordering::Relaxed);
    fs::write(folder.join(format!("{test}.line-{line}.{number:05}.{suffix}.html")), &*page.html()).unwrap();
}

/// Lists the forms that some test must submit.
#[test]
fn every_server_function_is_a_form() {
    let mut paths = String::from("/logout\n/organization\n/shortcuts\n/theme\n");
    for (path, method) in server_fn::axum::server_fn_paths() {
        assert!(method == "POST" && path.starts_with("/forms/"), "the router doesn't serve {method} {path}");
        // Tests define server functions of their own there.
        if !path.starts_with("/forms/test/") {
            paths += &format!("{path}\n");
        }
    }
    assert!(paths.contains("/forms/requests/review\n"), "{paths}");
    if let Some(folder) = folder() {
        fs::write(folder.join("all-forms"), paths).unwrap();
    }
}
