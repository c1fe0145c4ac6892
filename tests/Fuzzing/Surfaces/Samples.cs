using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>Objects that use many of the fields there are.</summary>
internal static class Samples
{
    public const string Pod = """
        apiVersion: v1
        kind: Pod
        metadata:
          name: web
          namespace: default
          labels: {app: web, tier: "1"}
          annotations: {note: "a 'quoted' \u00e9 \"word\""}
          finalizers: [example.com/keep]
        spec:
          restartPolicy: Always
          terminationGracePeriodSeconds: 30
          hostname: web-0
          subdomain: web
          securityContext: {runAsUser: 1000, fsGroup: 2000, supplementalGroups: [3, 4], sysctls: [{name: net.core.somaxconn, value: "1024"}]}
          dnsConfig: {nameservers: [10.0.0.1], searches: [a.b], options: [{name: ndots, value: "2"}]}
          hostAliases: [{ip: 10.1.2.3, hostnames: [db, db.local]}]
          tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]
          affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}
          initContainers:
          - {name: init, image: "busybox:1.36", command: [sh, -c, "echo $(A) $$(B) $(C)"]}
          containers:
          - name: main
            image: registry.example.com:5000/team/app@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
            args: ["--port=$(PORT)"]
            ports: [{name: http, containerPort: 80, hostPort: 8080, protocol: TCP}]
            env:
            - {name: PORT, value: "80"}
            - {name: IP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
            - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}
            resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: "1.5", memory: 1Gi}}
            livenessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 5, failureThreshold: 3}
            lifecycle: {preStop: {exec: {command: [sleep, "1"]}}}
            volumeMounts: [{name: config, mountPath: /etc/config, subPath: a/b, readOnly: true}]
          volumes:
          - {name: config, configMap: {name: settings, defaultMode: 0644, items: [{key: k, path: a/b}]}}
          - {name: scratch, emptyDir: {medium: Memory, sizeLimit: 10Mi}}
          - {name: all, projected: {sources: [{downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}]}}
        """;

    public const string Deployment = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: default, labels: {app: web}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: In, values: [a, b]}]}
          strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 1}}
          template:
            metadata: {labels: {app: web, tier: a}}
            spec:
              containers:
              - {name: main, image: nginx, ports: [{containerPort: 80}, {containerPort: 81}], env: [{name: A, value: "1"}, {name: B, value: "2"}]}
              - {name: side, image: busybox}
        """;

    private const string ConfigMap = """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: settings, namespace: default}
        immutable: false
        binaryData: {b: AAEC}
        data:
          k: &text "some text"
          again: *text
          block: |
            line one
              line two
          folded: >-
            one
            two
        """;

    private const string Service = """
        apiVersion: v1
        kind: Service
        metadata: {name: web, namespace: default, creationTimestamp: 2026-01-01T00:00:00Z}
        spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, targetPort: http, nodePort: 30080}], sessionAffinity: None}
        """;

    private const string CronJob = """
        apiVersion: batch/v1
        kind: CronJob
        metadata: {name: nightly, namespace: default}
        spec:
          schedule: "*/5 1-3 * * mon"
          timeZone: Europe/Berlin
          jobTemplate: {spec: {backoffLimit: 2, template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}
        """;

    private const string Role = """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata: {name: reader}
        aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}
        rules: [{apiGroups: ["", apps], resources: [pods, deployments/scale], verbs: [get, "*"]}, {nonResourceURLs: [/healthz*], verbs: [get]}]
        """;

    /// <summary>What the texts of the API are made of.</summary>
    public static IReadOnlyList<string> Words { get; } =
    [
        "null", "true", "\"\"", "{}", "[]", "\"a\":", "\"metadata\":", "\"name\":\"web\"", "\"spec\":{", "\"labels\":{\"a\":null}",
        "\"apiVersion\":\"v1\",", "\"kind\":\"List\",",
        "\"1Ki\"", "\"100m\"", "\"1e18\"", "\"9999999999999E\"", "\"2026-01-01T00:00:00Z\"", "\"0001-01-01T00:00:00Z\"",
        "\"managedFields\":[{\"fieldsV1\":{\"f:a\":{}}}]", "\"status\":{}", "\"uid\":\"x\"",
        "&a ", "*a", "<<: *a\n", "<<: [*a, *a]\n", "- ", "? ", ": ", "|\n", ">-\n", "!!binary ", "!!int ", "!!set ", "---\n", "...\n",
        "%YAML 1.2\n", "~", "0o7", "1_000", "0x1F", "yes", ".inf", "190:20:30", "\t", "# x\n",
    ];

    public static IReadOnlyList<string> Texts { get; } = [ConfigMap, Pod, Deployment, Service, CronJob, Role];

    public static byte[] Json(string yaml) => YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml));

    public static JsonObject Document(string yaml) => (JsonObject)JsonNode.Parse(Json(yaml))!;

    /// <summary>The kind that a body seems to be of.</summary>
    public static SchemaNode SchemaOf(ReadOnlySpan<byte> body)
    {
        if (body.IndexOf("Pod"u8) >= 0) return SchemaRegistry.For<Machinery.Api.Types.Core.Pod>();
        if (body.IndexOf("Deployment"u8) >= 0) return SchemaRegistry.For<Machinery.Api.Types.Apps.Deployment>();
        if (body.IndexOf("Service"u8) >= 0) return SchemaRegistry.For<Machinery.Api.Types.Core.Service>();
        if (body.IndexOf("CronJob"u8) >= 0) return SchemaRegistry.For<Machinery.Api.Types.Batch.CronJob>();
        return body.IndexOf("Role"u8) >= 0
            ? SchemaRegistry.For<Machinery.Api.Types.Rbac.ClusterRole>()
            : SchemaRegistry.For<Machinery.Api.Types.Core.ConfigMap>();
    }
}
