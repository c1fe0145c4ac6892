namespace MiniKube.Benchmarks.Waits;

/// <summary>What the user applies. The images are those that every node has.</summary>
internal static class Manifests
{
    /// <summary>A ConfigMap, a Secret and a Service for each application.</summary>
    public static string Settings(int applications) => Repeat(applications, number => $$"""
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: app-{{number}}, labels: {team: team-{{number % 7}} } }
        data: {settings.ini: "[server]\nport = 8080\nworkers = {{number}}\n", level: info}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: app-{{number}} }
        stringData: {user: app-{{number}}, token: "{{Guid.NewGuid()}}"}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: app-{{number}} }
        spec: {selector: {app: app-{{number}} }, ports: [{name: http, port: 80, targetPort: 8080}]}
        """);

    public static string Deployment(int replicas) => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop}
        spec:
          replicas: {{replicas}}
          selector: {matchLabels: {app: shop} }
          template:
            metadata: {labels: {app: shop} }
            spec:
              terminationGracePeriodSeconds: 1
              containers:
                - name: shop
                  image: mk-web:1
                  envFrom: [{secretRef: {name: app-1} }]
                  readinessProbe: {tcpSocket: {port: 8080} }
        """;

    public static string Job(int pods) => $$"""
        apiVersion: batch/v1
        kind: Job
        metadata: {name: report}
        spec:
          completions: {{pods}}
          parallelism: {{pods}}
          template:
            spec:
              restartPolicy: Never
              containers: [{name: report, image: "mk-web:1", command: [echo, done]}]
        """;

    /// <summary>Pods without an owner, after their service account, because the original runs without controllers.</summary>
    public static string Pods(int count) => "{apiVersion: v1, kind: ServiceAccount, metadata: {name: worker} }\n---\n"
        + Repeat(count, number => $$"""
        apiVersion: v1
        kind: Pod
        metadata: {name: worker-{{number}}, labels: {app: worker, shard: "{{number % 16}}"} }
        spec:
          serviceAccountName: worker
          containers:
            - name: worker
              image: example.com/worker:2.{{number % 5}}
              args: [--shard, "{{number % 16}}"]
              resources: {requests: {cpu: 10m, memory: 16Mi} }
        """);

    private static string Repeat(int count, Func<int, string> document) =>
        string.Join("\n---\n", Enumerable.Range(1, count).Select(document));
}
