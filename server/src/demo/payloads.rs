//! Sample payloads for the demo's requests: manifests, configuration and commands.

use governance::wire::requests::PayloadBody;
use serde_json::{Value, json};

/// Builds a payload that changes the image version of a Kubernetes deployment.
pub fn image(app: &str, before: &str, after: &str) -> PayloadBody {
    yaml_change(&deployment_manifest(app, before, 4), &deployment_manifest(app, after, 4))
}

/// Builds the manifests of a release of the API, without a previous version. The README's example has the same.
pub fn api_release(version: &str) -> PayloadBody {
    manifest(&include_str!("files/release.yaml").replace("VERSION", version))
}

/// Builds a payload that changes the replica count of a Kubernetes deployment.
pub fn replicas(app: &str, image: &str, before: u32, after: u32) -> PayloadBody {
    yaml_change(&deployment_manifest(app, image, before), &deployment_manifest(app, image, after))
}

/// Builds a payload for a new manifest, which has no previous version.
pub fn manifest(text: &str) -> PayloadBody {
    PayloadBody {
        media_type: Some("application/yaml".to_owned()),
        text: Some(text.to_owned()),
        ..PayloadBody::default()
    }
}

/// Builds a payload that changes JSON configuration.
pub fn settings(before: Value, after: Value) -> PayloadBody {
    PayloadBody { json: Some(after.into()), before: Some(before.into()), ..PayloadBody::default() }
}

/// Builds a payload that promotes a version from one environment to another.
pub fn promotion(app: &str, version: &str, from: &str, to: &str) -> PayloadBody {
    let json = json!({ "application": app, "version": version, "from": from, "to": to, "strategy": "canary" });
    PayloadBody { json: Some(json.into()), ..PayloadBody::default() }
}

/// Builds a payload for a shell command.
pub fn command(line: &str) -> PayloadBody {
    PayloadBody {
        media_type: Some("text/x-shellscript".to_owned()),
        text: Some(format!("{line}\n")),
        ..PayloadBody::default()
    }
}

/// Builds a plan that does more than its reason says: it also destroys a bucket and opens a port.
pub fn terraform_plan() -> PayloadBody {
    PayloadBody { text: Some(include_str!("files/plan.txt").to_owned()), ..PayloadBody::default() }
}

/// Builds manifests with five dangers among routine changes.
pub fn cleanup_manifests() -> PayloadBody {
    yaml_change(include_str!("files/manifests-before.yaml"), include_str!("files/manifests.yaml"))
}

fn yaml_change(before: &str, after: &str) -> PayloadBody {
    PayloadBody { before: Some(before.into()), ..manifest(after) }
}

fn deployment_manifest(app: &str, version: &str, replicas: u32) -> String {
    format!(
        "apiVersion: apps/v1
kind: Deployment
metadata:
  name: {app}
  labels:
    app.kubernetes.io/name: {app}
    app.kubernetes.io/version: {version}
spec:
  replicas: {replicas}
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: {app}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {app}
    spec:
      containers:
        - name: {app}
          image: registry.northwind.example/{app}:{version}
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
            limits:
              memory: 512Mi
"
    )
}
