//! Tests of how a summary names what has changed.

use super::{YAML, payload, summary};
use reader::read_changes;

const COMPOSE: &str = "\
services:
  web:
    image: shop:1
    environment:
      - LOG_LEVEL=info
      - POSTGRES_PASSWORD=made-up-1
    command: [serve, --workers, '4', --log-format=json]
    ports: ['8080:80']
  worker:
    image: shop:1
    command: work
    restart: always
";

const DEPLOYMENT: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  template:
    spec:
      containers:
        - name: app
          livenessProbe: { httpGet: { path: /, port: 80 } }
          readinessProbe: { httpGet: { path: /ready, port: 80 } }
        - name: proxy
          resources: { limits: { memory: 1Gi }, requests: { memory: 32Mi } }
";

const CONFIG_MAP: &str = "\
apiVersion: v1
kind: ConfigMap
metadata: { name: shop }
data:
  app.yaml: |
    database:
      pool: 10
      password: made-up-1
  app.ini: |
    [cache]
    ttl = 60
";

fn lines(before: &str, from: &str, to: &str) -> Vec<String> {
    assert!(before.contains(from), "{from}");
    summary(YAML, Some(before), &before.replace(from, to)).lines.iter().map(|line| line.to_text()).collect()
}

#[test]
fn a_subtree_that_comes_or_goes_is_one_change() {
    let worker = "  worker:\n    image: shop:1\n    command: work\n    restart: always\n";
    assert_eq!(lines(COMPOSE, worker, ""), ["removed services.worker"]);
    let probe = "- name: proxy\n          startupProbe: { failureThreshold: 30, tcpSocket: { port: 8502 } }";
    assert_eq!(lines(DEPLOYMENT, "- name: proxy", probe), ["Deployment shop: added proxy.startupProbe"]);
}

#[test]
fn a_danger_inside_of_a_subtree_keeps_its_line() {
    let container = "- { name: debug, image: tools, securityContext: { privileged: true } }\n        - name: proxy";
    let expected =
        ["[privilege] Deployment shop: added debug privileged: true", "Deployment shop: added debug to containers"];
    assert_eq!(lines(DEPLOYMENT, "- name: proxy", container), expected);
}

#[test]
fn a_name_has_the_parents_that_its_document_needs() {
    let values = "api: { replicas: 2 }\nworker: { replicas: 3 }\n";
    assert_eq!(lines(values, "replicas: 3", "replicas: 1"), ["worker.replicas 3 → 1"]);
    assert_eq!(lines(DEPLOYMENT, "1Gi", "64Mi"), ["Deployment shop: proxy limits.memory 1Gi → 64Mi"]);
    assert_eq!(
        lines(DEPLOYMENT, "path: /,", "path: /live,"),
        ["Deployment shop: app.livenessProbe.httpGet.path changed"]
    );
    assert_eq!(lines(COMPOSE, "restart: always", "restart: 'no'"), ["worker.restart always → no"]);
}

#[test]
fn many_images_follow_the_other_settings() {
    let images = |tag: u32, debug| {
        format!("a: {{ image: a:{tag} }}\nb: {{ image: b:{tag}.1 }}\nc: {{ image: c:{tag}.2 }}\ndebug: {debug}\n")
    };
    let found = summary(YAML, Some(&images(1, false)), &images(2, true));
    assert_eq!((found.lines[0].text.as_str(), found.lines.len()), ("debug false → true", 4));
}

#[test]
fn variables_and_arguments_are_named() {
    assert_eq!(lines(COMPOSE, "LEVEL=info", "LEVEL=debug"), ["web LOG_LEVEL info → debug"]);
    assert_eq!(lines(COMPOSE, "made-up-1", "made-up-2"), ["[secret] web POSTGRES_PASSWORD changed"]);
    assert_eq!(lines(COMPOSE, "'4'", "'8'"), ["web --workers 4 → 8"]);
    assert_eq!(lines(COMPOSE, "=json", "=text"), ["web --log-format changed"]);
    assert_eq!(lines(COMPOSE, "serve,", "serve, --verbose,"), ["added --verbose to web.command"]);
    assert_eq!(lines(COMPOSE, "serve,", "serve, --timeout, 30s,"), ["added web --timeout: 30s"]);
    assert_eq!(lines(COMPOSE, "8080:", "9090:"), ["web.ports changed"]);
}

#[test]
fn an_argument_that_can_be_a_secret_is_no_name() {
    for arguments in ["-pletmein", "--password, letmein=now", "--token=letmein", "--user, letmein", "--salt, letmein=="]
    {
        let found = lines(COMPOSE, "serve,", &format!("serve, {arguments},")).concat();
        assert!(!found.is_empty() && !found.contains("letmein"), "{found}");
    }
}

#[test]
fn an_item_that_a_plan_hides_is_no_name() {
    let users = |users: &str| format!(r#"{{"users": [{{"name": "admin", "role": "a"}}{users}]}}"#);
    for after in ["", r#", {"name": "letmein", "role": "c"}"#] {
        let (before, after) = (users(r#", {"name": "letmein", "role": "b"}"#), users(after));
        let hidden = r#""before_sensitive": {"users": true}, "after_sensitive": {"users": true}"#;
        let change = format!(r#"{{"actions": ["update"], "before": {before}, "after": {after}, {hidden}}}"#);
        let resource = format!(r#"{{"address": "mq.main", "type": "mq", "name": "main", "change": {change}}}"#);
        let plan = format!(r#"{{"format_version": "1.2", "resource_changes": [{resource}]}}"#);
        let found = String::from_iter(summary(super::JSON, None, &plan).lines.iter().map(|line| line.to_text()));
        assert!(found.contains("mq.main") && !found.contains("letmein"), "{found}");
    }
}

#[test]
fn settings_inside_of_a_file_are_named_and_linked() {
    assert_eq!(lines(CONFIG_MAP, "pool: 10", "pool: 50"), ["ConfigMap shop: app.yaml pool 10 → 50"]);
    assert_eq!(lines(CONFIG_MAP, "ttl = 60", "ttl = 5"), ["ConfigMap shop: app.ini ttl 60 → 5"]);
    assert_eq!(lines(CONFIG_MAP, "made-up-1", "made-up-2"), ["[secret] ConfigMap shop: app.yaml password changed"]);
    assert_eq!(lines(CONFIG_MAP, "    database:", "    # Tuned\n    database:"), ["ConfigMap shop: app.yaml changed"]);
    assert_eq!(summary(YAML, Some(CONFIG_MAP), &CONFIG_MAP.replace("pool: 10", "pool: 50")).lines[0].line, "A7");
}

#[test]
fn only_the_page_names_other_values_and_never_a_secret() {
    let on_page = |before: &str, from: &str, to: &str| {
        let payload = payload(YAML, Some(before), &before.replace(from, to));
        let page = read_changes(&payload).into_page_summary(&payload);
        (page.summary.lines[0].text.clone(), page.is_complete)
    };
    let probe = "Deployment shop: app.livenessProbe.httpGet.path / → /live";
    assert_eq!(on_page(DEPLOYMENT, "path: /,", "path: /live,"), (probe.to_owned(), true));
    assert_eq!(on_page(COMPOSE, "made-up-1", "made-up-2"), ("web POSTGRES_PASSWORD changed".to_owned(), false));
    for (text, line, is_complete) in
        [("strategy: canary", "strategy: canary", true), ("password: canary", "password", false)]
    {
        let payload = payload(YAML, None, text);
        let page = read_changes(&payload).into_page_summary(&payload);
        assert_eq!((page.summary.lines[0].text.as_str(), page.is_complete), (line, is_complete));
    }
    let url = "url: postgres://shop:made-up-1@db/shop\n";
    assert_eq!(on_page(url, "@db", "@replica"), ("url changed".to_owned(), false));
}

#[test]
fn a_payload_that_was_read_in_full_has_no_maybe_but_keeps_its_doubt() {
    let found = summary(YAML, Some(COMPOSE), &COMPOSE.replace("8080:", "9090:"));
    assert_eq!((found.headline.as_str(), super::verdict(&found).as_str()), ("Changes 1 value", "?"));
}
