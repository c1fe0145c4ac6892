using MiniKube.Benchmarks.Scale.Measuring;

namespace MiniKube.Benchmarks.Scale.Load;

/// <summary>The requests that create, roll out and delete the objects of a plan.</summary>
internal sealed class WorkloadCalls(TimedCalls calls, PodWatch pods)
{
    /// <summary>Pods are refused until the namespace has its service account, so this waits for it.</summary>
    public async Task CreateNamespaceAsync(string name, CancellationToken cancellationToken)
    {
        var body = $$"""{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"{{name}}"} }""";
        await calls.SendAsync(HttpMethod.Post, "namespaces", "/api/v1/namespaces", body, cancellationToken);
        var account = $"/api/v1/namespaces/{name}/serviceaccounts/default";
        while (!await calls.SendAsync(HttpMethod.Get, "serviceaccounts", account, null, cancellationToken))
            await Task.Delay(200, cancellationToken);
    }

    public async Task CreateAsync(Workload workload, CancellationToken cancellationToken)
    {
        if (workload.HasService)
            await calls.SendAsync(HttpMethod.Post, "services", Services(workload), Service(workload), cancellationToken);
        pods.Ordered(workload.Name);
        await calls.SendAsync(HttpMethod.Post, "deployments", Deployments(workload), Deployment(workload), cancellationToken);
    }

    public Task RollOutAsync(Workload workload, CancellationToken cancellationToken) => UpdateAsync(workload, "25%", cancellationToken);

    /// <summary>Replaces all pods in one step, so that they change at the moment that the caller has chosen.</summary>
    public Task ReplaceAsync(Workload workload, CancellationToken cancellationToken) => UpdateAsync(workload, "100%", cancellationToken);

    /// <summary>The garbage collector deletes the ReplicaSets and the pods.</summary>
    public async Task DeleteAsync(Workload workload, CancellationToken cancellationToken)
    {
        await calls.SendAsync(HttpMethod.Delete, "deployments", $"{Deployments(workload)}/{workload.Name}", null, cancellationToken);
        if (workload.HasService)
            await calls.SendAsync(HttpMethod.Delete, "services", $"{Services(workload)}/{workload.Name}", null, cancellationToken);
    }

    /// <param name="step">The share of the pods that may be added, and that may be unavailable.</param>
    private Task<bool> UpdateAsync(Workload workload, string step, CancellationToken cancellationToken) =>
        calls.SendAsync(HttpMethod.Patch, "deployments", $"{Deployments(workload)}/{workload.Name}", $$"""
            {
              "spec": {
                "strategy": { "rollingUpdate": { "maxSurge": "{{step}}", "maxUnavailable": "{{step}}" } },
                "template": { "metadata": { "labels": { "{{PodWatch.UpdatedLabel}}": "{{pods.Rollout}}" } } }
              }
            }
            """, cancellationToken);

    private static string Deployments(Workload workload) => $"/apis/apps/v1/namespaces/{workload.Namespace}/deployments";

    private static string Services(Workload workload) => $"/api/v1/namespaces/{workload.Namespace}/services";

    private static string Service(Workload workload) => $$"""
        {
          "apiVersion": "v1", "kind": "Service", "metadata": { "name": "{{workload.Name}}" },
          "spec": { "selector": { "{{PodWatch.NameLabel}}": "{{workload.Name}}" }, "ports": [{ "port": 80, "targetPort": 80 }] }
        }
        """;

    private static string Deployment(Workload workload) => $$"""
        {
          "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "{{workload.Name}}", "labels": { "group": "load" } },
          "spec": {
            "replicas": {{workload.Replicas}},
            "selector": { "matchLabels": { "{{PodWatch.NameLabel}}": "{{workload.Name}}" } },
            "template": {
              "metadata": { "labels": { "group": "load", "{{PodWatch.NameLabel}}": "{{workload.Name}}" } },
              "spec": {
                "terminationGracePeriodSeconds": 1,
                "containers": [
                  { "name": "pause", "image": "registry.k8s.io/pause:3.10", "resources": { "requests": { "cpu": "5m", "memory": "20M" } } }
                ]
              }
            }
          }
        }
        """;
}
