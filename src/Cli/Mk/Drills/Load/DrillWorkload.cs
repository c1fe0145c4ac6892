using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>The objects that drills work with, in a namespace of their own: three web servers behind a Service.</summary>
internal sealed class DrillWorkload(KubeClient client, TimeProvider time)
{
    public const string Namespace = "mk-drill";

    /// <summary>The label of the objects that the load writes, as a selector.</summary>
    public const string Written = "mk-drill=written";

    private const string WebService = """
        apiVersion: v1
        kind: Service
        metadata:
          name: web
        spec:
          type: NodePort
          selector:
            app: web
          ports:
          - port: 80
            targetPort: 8080
        """;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The manifest of a Deployment of the example's web server. Its pods stay ready when the machine is busy, because a drill
    /// measures the cluster.</summary>
    /// <param name="version">1 or 2: what the servers respond.</param>
    public static string Deployment(string name, int version, int replicas) => $"""
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: {name}
        spec:
          replicas: {replicas}
          selector:
            matchLabels:
              app: {name}
          template:
            metadata:
              labels:
                app: {name}
            spec:
              terminationGracePeriodSeconds: 5
              tolerations:
              - key: node.kubernetes.io/unreachable
                operator: Exists
                effect: NoExecute
                tolerationSeconds: 5
              topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
                labelSelector:
                  matchLabels:
                    app: {name}
              containers:
              - name: web
                image: mk-web:{version}
                imagePullPolicy: IfNotPresent
                readinessProbe:
                  httpGet:
                    path: /
                    port: 8080
                  periodSeconds: 1
                  timeoutSeconds: 10
                  failureThreshold: 10
                resources:
                  requests:
                    cpu: 10m
                    memory: 16Mi
        """;

    /// <summary>Creates what is missing, removes the objects of earlier drills, and waits until all pods are available.</summary>
    /// <returns>The URL of the Service at the first node.</returns>
    /// <exception cref="CommandException">The pods did not become available in time.</exception>
    public async Task<Uri> EnsureAsync(NodeNetwork network, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            string missing;
            try
            {
                await ApplyAsync("/api/v1/namespaces/" + Namespace,
                    "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: " + Namespace, cancellationToken);
                await ApplyDeploymentAsync("web", Deployment("web", version: 1, replicas: 3), cancellationToken);
                await ApplyAsync($"/api/v1/namespaces/{Namespace}/services/web", WebService, cancellationToken);
                await client.Resource<ConfigMap>().DeleteCollectionAsync(Namespace, new ListOptions { LabelSelector = Written }, null,
                    cancellationToken);
                var rollout = await RolloutAsync("web", cancellationToken);
                var url = await UrlAsync(network, cancellationToken);
                if (rollout.IsDone && await RespondsAsync(url, cancellationToken)) return url;
                missing = rollout.IsDone ? "the Service does not respond" : rollout.Text;
            }
            catch (StatusException e) when (e.IsNamespaceTerminating || e.IsConflict || e.IsNotFound || e.Code is 429 or >= 500)
            {
                // The namespace of an earlier drill is still being deleted.
                missing = e.Message;
            }

            if (time.GetElapsedTime(begin) > TimeLimit) throw new CommandException("the pods of the drill do not start: " + missing);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    public Task ApplyDeploymentAsync(string name, string manifest, CancellationToken cancellationToken) =>
        ApplyAsync($"/apis/apps/v1/namespaces/{Namespace}/deployments/{name}", manifest, cancellationToken);

    public async Task<RolloutStatus> RolloutAsync(string name, CancellationToken cancellationToken) =>
        RolloutStatus.Of(await client.Resource<Deployment>().GetAsync(Namespace, name, cancellationToken));

    /// <summary>Deletes the namespace, and does not wait for it.</summary>
    public Task DeleteAsync(CancellationToken cancellationToken) =>
        client.Resource<Namespace>().DeleteAsync(null, Namespace, null, cancellationToken);

    /// <summary>The proxies may not know the pods yet, or only some of them.</summary>
    private static async Task<bool> RespondsAsync(Uri url, CancellationToken cancellationToken)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(2) };
        http.DefaultRequestHeaders.ConnectionClose = true;
        try
        {
            for (var i = 0; i < 10; i++) await http.GetStringAsync(url, cancellationToken);
            return true;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    private async Task<Uri> UrlAsync(NodeNetwork network, CancellationToken cancellationToken)
    {
        var service = await client.Resource<Service>().GetAsync(Namespace, "web", cancellationToken);
        return new Uri($"http://{network.NodeIp(1)}:{service.Spec!.Ports![0].NodePort}/");
    }

    private async Task ApplyAsync(string path, string manifest, CancellationToken cancellationToken) =>
        (await client.Raw.SendAsync(HttpMethod.Patch, path + "?fieldManager=mk-drill&force=true",
            Encoding.UTF8.GetBytes(manifest), PatchMediaTypes.ApplyYaml, null, cancellationToken))
            .EnsureSuccess();
}
