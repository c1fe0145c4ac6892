using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Reads the objects that the checks need.</summary>
internal sealed class ObjectReader(KubeClient client, CancellationToken deadline)
{
    private static readonly TimeSpan MetricsLimit = TimeSpan.FromSeconds(15);

    /// <summary>A worker reads what its proxy and its kubelet may.</summary>
    /// <param name="isBrief">Whether the objects that show only risks are left out.</param>
    /// <returns>Neither facts nor a failure if the deadline has passed.</returns>
    public static async Task<(ApiFacts? Facts, string? Failure)> ReadAsync(LocalCluster cluster, bool isBrief,
        CancellationToken cancellationToken)
    {
        try
        {
            var worker = cluster.Spec.IsWorker ? cluster.Plan.NodeName(1) : null;
            await using var client =
                worker is null ? cluster.Connect() : KubeClient.FromKubeConfig(cluster.Paths.Kubeconfig($"proxy-{worker}"));
            var reader = new ObjectReader(client, cancellationToken);
            if (worker is null) return (await reader.ReadClusterAsync(isBrief), "");

            await using var node = cluster.ConnectAsNode();
            var facts = await reader.ReadNetworkAsync();
            var pods = await new ObjectReader(node, cancellationToken).ListAsync<Pod>($"spec.nodeName={worker}");
            return (facts with { Pods = pods }, "");
        }
        catch (Exception e) when (IsFailure(e))
        {
            return (null, e is OperationCanceledException ? null : e.Message);
        }
    }

    public static async Task<MetricsAnswer> ReadMetricsAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MetricsLimit);
        try
        {
            await using var client = cluster.Connect();
            var body = await new ObjectReader(client, limit.Token).GetAsync($"/apis/{NodeMetrics.ApiVersion}/nodes");
            return new MetricsAnswer([.. ApiJson.Deserialize<MetricsList<NodeMetrics>>(body).Items.Select(m => m.Metadata?.Name ?? "")]);
        }
        catch (Exception e) when (e is JsonException || IsFailure(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new MetricsAnswer([], e is OperationCanceledException ? $"no response within {MetricsLimit.TotalSeconds}s" : e.Message);
        }
    }

    /// <summary>Whether a server does not respond or refuses, or the credentials for it are damaged.</summary>
    public static bool IsFailure(Exception error) => error is StatusException or HttpRequestException or IOException
        or OperationCanceledException or KubeConfigException or CryptographicException or UnauthorizedAccessException or ArgumentException;

    private async Task<ApiFacts> ReadNetworkAsync()
    {
        var nodes = ListAsync<Node>();
        var services = ListAsync<Service>();
        var slices = ListAsync<EndpointSlice>();
        var policies = ListAsync<NetworkPolicy>();
        return new() { Nodes = await nodes, Services = await services, EndpointSlices = await slices, NetworkPolicies = await policies };
    }

    /// <summary>All lists are requested at once.</summary>
    private async Task<ApiFacts> ReadClusterAsync(bool isBrief)
    {
        var network = ReadNetworkAsync();
        var namespaces = ListAsync<Namespace>();
        var pods = ListAsync<Pod>();
        var deployments = ListAsync<Deployment>();
        var daemonSets = ListAsync<DaemonSet>();
        var statefulSets = ListAsync<StatefulSet>();
        var replicaSets = ListAsync<ReplicaSet>();
        var jobs = ListAsync<Job>();
        var volumes = ListAsync<PersistentVolume>();
        var warnings = ListAsync<Event>("type=Warning");
        var ingresses = ListAsync<Ingress>();
        var ingressClasses = ListAsync<IngressClass>();
        var definitions = ListAsync<CustomResourceDefinition>();
        var mutating = ListAsync<MutatingWebhookConfiguration>();
        var validating = ListAsync<ValidatingWebhookConfiguration>();
        var metricsText = GetAsync("/metrics", "text/plain");
        var configMaps = isBrief ? null : ListAsync<ConfigMap>();
        var bindings = isBrief ? null : ListAsync<ClusterRoleBinding>();
        var autoscalers = isBrief ? null : ListAsync<HorizontalPodAutoscaler>();

        var facts = await network;
        var metrics = new MetricsText(Encoding.UTF8.GetString(await metricsText));
        var hasGateways = (await definitions).Any(d => d.Name == "gateways.gateway.networking.k8s.io");
        var webhooks = WebhookProbe.Required(await mutating, await validating, await definitions);
        return facts with
        {
            Namespaces = await namespaces,
            Pods = await pods,
            Deployments = await deployments,
            DaemonSets = await daemonSets,
            StatefulSets = await statefulSets,
            ReplicaSets = await replicaSets,
            Jobs = await jobs,
            Volumes = await volumes,
            Warnings = await warnings,
            FailedKills = [.. (await warnings).Where(e => e.Reason == "FailedKillPod")],
            Ingresses = await ingresses,
            IngressClasses = await ingressClasses,
            GatewayAddresses = hasGateways ? await ReadGatewaysAsync() : [],
            UnreachableWebhooks = await WebhookProbe.FindUnreachableAsync(webhooks, facts.Services, facts.EndpointSlices, deadline),
            UnencryptedSecrets = (int)(metrics.Sum("mk_apiserver_unencrypted_secrets") ?? 0),
            UndecryptableObjects = (int)(metrics.Sum("mk_apiserver_undecryptable_objects") ?? 0),
            ConfigMaps = configMaps is null ? [] : await configMaps,
            ClusterRoleBindings = bindings is null ? [] : await bindings,
            Autoscalers = autoscalers is null ? [] : await autoscalers,
        };
    }

    private async Task<IReadOnlyList<PublishedAddress>?> ReadGatewaysAsync()
    {
        try
        {
            return PublishedAddresses.OfGateways(await GetAsync("/apis/gateway.networking.k8s.io/v1/gateways?resourceVersion=0"));
        }
        catch (Exception e) when (e is StatusException or JsonException)
        {
            return null;
        }
    }

    private async Task<byte[]> GetAsync(string path, string accept = "application/json") =>
        (await client.Raw.SendAsync(HttpMethod.Get, path, default, null, accept, deadline)).EnsureSuccess().Body;

    /// <summary>The caches are recent enough, and they respond at once when the store does not.</summary>
    private async Task<IReadOnlyList<T>> ListAsync<T>(string? fields = null)
        where T : class, IKubeObject =>
        (await client.Resource<T>().ListAsync(null, new ListOptions { ResourceVersion = "0", FieldSelector = fields }, deadline)).Items;
}
