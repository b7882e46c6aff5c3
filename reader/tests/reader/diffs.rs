use super::*;

#[test]
fn kubectl_diff_is_read_by_object() {
    let summary = summary_of_file(None, "kubectl/diff.diff");
    assert_eq!((summary.headline.as_str(), summary.doubt), ("Destroys 1, adds 1, changes 4", None));
    let lines = dangerous_lines(&summary);
    assert_eq!(
        lines[..4],
        [
            "[destroy] Remove PersistentVolumeClaim shop/orders-data",
            "[destroy] Deployment shop/api: replicas 3 → 0",
            "[privilege] ClusterRole shop-reader: added create to verbs, added delete to verbs",
            "[privilege] Deployment shop/api: privileged false → true",
        ]
    );
    assert!(lines[4].starts_with("[exposure] Add Ingress shop/api"), "{lines:?}");
    assert_eq!(
        lines[5..],
        [
            "[exposure] Service shop/api: type ClusterIP → LoadBalancer",
            "[secret] Secret shop/api-credentials: password changed",
        ]
    );
    assert_eq!(
        summary_of_file(None, "kubectl/routine.diff").to_text(5),
        ["1 change", "Deployment shop/api: image 1.4.0 → 1.5.0"]
    );
}

#[test]
fn helm_diff_is_read_by_object() {
    let summary = summary_of_file(None, "samples/helm-diff.txt");
    assert_eq!(summary.doubt, None);
    assert_eq!(
        dangerous_lines(&summary),
        [
            "[destroy] Remove Deployment shop/mailer",
            "[secret] Secret shop/smtp: password changed, added token, removed pin",
        ]
    );
    let with_context =
        "a, api, Deployment (apps) has changed:\n...\n    spec:\n-     replicas: 2\n+     replicas: 0\n...\n";
    assert_eq!(verdict(&super::summary(TEXT, None, with_context)), "destroy");
}

#[test]
fn a_hunk_is_certain_only_if_its_meaning_does_not_depend_on_lines_outside() {
    let verdict_of_hunk = |case: &str| {
        let (path, lines) = case.split_once('\n').unwrap();
        let count = |absent: char| lines.lines().filter(|line| !line.starts_with(absent)).count();
        let range = |count: usize| format!("{},{count}", if count == 0 { 0 } else { 7 });
        let diff =
            format!("--- old/{path}\n+++ new/{path}\n@@ -{} +{} @@\n{lines}\n", range(count('+')), range(count('-')));
        verdict(&summary(DIFF, None, &diff))
    };
    assert_all(
        [
            ("a.yaml\n       name: api\n-      image: api:1\n+      image: api:2\n     - name: log\n   volumes:", ""),
            ("a.yaml\n spec:\n-  replicas: 1\n+  replicas: 0", "destroy"),
            ("a.yaml\n   - get\n+  - '*'", "?"),
            ("a.yaml\n kind: Role\n rules:\n - verbs:\n+  - '*'", "privilege"),
            ("a.yaml\n+kind: ConfigMap\n+metadata: {name: a}", ""),
            ("a.yaml\n-kind: ConfigMap\n-metadata: {name: a}", "destroy"),
            ("a.json\n     \"Action\": [\n-      \"s3:Get\"\n+      \"s3:Get\",\n+      \"*\"\n     ],", "privilege ?"),
            ("a.json\n-  \"image\": \"api:1\",\n+  \"image\": \"api:2\",\n   \"a\": {", ""),
            ("a.sql\n+DROP TABLE a;", "destroy"),
            ("a.sql\n SELECT 1;\n+DROP TABLE a;", "destroy ?"),
            ("bin/migrate\n+psql -c 'DROP TABLE a'", "?"),
            ("a.yaml\n+DROP TABLE a;", "?"),
            ("Chart.yaml\n-version: 1.0.0\n+version: 1.0.1", ""),
            ("a.env\n-TOKEN=a\n+TOKEN=b", "secret"),
            ("main.tf\n-count = 1\n+count = 0", "?"),
            ("main.tf\n-count = 1", "destroy"),
        ],
        verdict_of_hunk,
    );
}

#[test]
fn a_first_line_is_not_a_whole_file_and_an_item_needs_its_key() {
    assert_all(
        [
            ("--- a/d.yaml\n+++ b/d.yaml\n@@ -0,0 +1 @@\n+a: 1\n", "?"),
            ("--- d.yaml\n+++ d.yaml\n@@ -0,0 +1 @@\n+a: 1\n@@ -7 +8 @@\n-  name: view\n+  name: admin\n", "?"),
            ("--- /dev/null\n+++ b/d.yaml\n@@ -0,0 +1 @@\n+replicas: 1\n", ""),
            ("--- a/d.yaml\n+++ /dev/null\n@@ -1 +0,0 @@\n-replicas: 1\n", "destroy ?"),
            ("--- a/d.sql\n+++ b/d.sql\n@@ -1,3 +1,4 @@\n+SELECT 0;\n SELECT 1;\n SELECT 2;\n SELECT 3;\n", "?"),
            (
                "diff --git a/prod/a.yaml b/old/a.yaml\nrename from prod/a.yaml\nrename to old/a.yaml\n--- a/prod/a.yaml\n+++ b/old/a.yaml\n@@ -1 +1 @@\n-tag: a\n+tag: b\n",
                "?",
            ),
            ("--- /LIVE-1/v1.Pod.a.b\n+++ /MERGED-1/v1.Pod.a.b\n@@ -7 +7,2 @@\n     - CHOWN\n+    - NET_RAW\n", "?"),
        ],
        |diff| verdict(&summary(DIFF, None, diff)),
    );
}

#[test]
fn a_git_diff_is_read_by_file() {
    let diff = "diff --git a/v.yaml b/v.yaml\nindex 1..2 100644\n--- a/v.yaml\n+++ b/v.yaml\n@@ -1 +1 @@\n-replicas: 1\n+replicas: 2\n\
                diff --git a/a.txt b/b.txt\nsimilarity index 100%\nrename from a.txt\nrename to b.txt\n";
    assert_eq!(
        summary(TEXT, None, diff).to_text(5),
        ["Changes 1, moves 1", "v.yaml: replicas 1 → 2", "Move a.txt to b.txt"]
    );
    let binary = format!("{diff}diff --git a/app.jar b/app.jar\nBinary files a/app.jar and b/app.jar differ\n");
    assert_eq!(summary(TEXT, None, &binary).notes, ["Line 13 isn't part of a text diff, and wasn't read."]);
}

#[test]
fn a_diff_of_a_whole_file_has_the_same_verdict_as_its_two_versions() {
    for (path, start, old, new) in [
        ("values.yaml", "a: 1\n", "logLevel: info", "logLevel: debug"),
        ("values.yaml", "postgresql:\n", "  enabled: true", "  enabled: false"),
        ("a.yaml", "apiVersion: v1\nkind: ConfigMap\ndata:\n", "  a: b", "  a: c"),
        ("a.sql", "SELECT 1;\n", "CREATE TABLE a (b int);", "CREATE TABLE c (b int);"),
    ] {
        let (count, context) =
            (start.lines().count() + 1, start.lines().flat_map(|line| [" ", line, "\n"]).collect::<String>());
        let diff = summary(
            DIFF,
            None,
            &format!("--- a/{path}\n+++ b/{path}\n@@ -1,{count} +1,{count} @@\n{context}-{old}\n+{new}\n"),
        );
        let whole = summary(media_type(path), Some(&format!("{start}{old}\n")), &format!("{start}{new}\n"));
        assert_eq!((diff.dangers, diff.notes), (whole.dangers, whole.notes), "{new}");
    }
}

#[test]
fn argocd_app_diff_is_read_by_object() {
    let image =
        "\n===== apps/Deployment shop/api ======\n40c40\n<         image: api:1.4.0\n---\n>         image: api:1.5.0\n";
    assert_eq!(summary(TEXT, None, image).to_text(5), ["1 change", "Deployment shop/api: image 1.4.0 → 1.5.0"]);
    let claim =
        "\n===== /PersistentVolumeClaim shop/data ======\n1,2d0\n< apiVersion: v1\n< kind: PersistentVolumeClaim\n";
    let role = "\n===== rbac.authorization.k8s.io/ClusterRole /a ======\n0a1,2\n> kind: ClusterRole\n> rules: []\n";
    let all = summary(TEXT, None, &[image, claim, role].concat());
    assert_eq!((all.headline.as_str(), verdict(&all).as_str()), ("Destroys 1, adds 1, changes 1", "destroy privilege"));
    // Only the lines around it would show that this is the path of a `hostPath`.
    assert_eq!(verdict(&summary(TEXT, None, &image.replace("image: api:1.", "path: /"))), "?");
}
