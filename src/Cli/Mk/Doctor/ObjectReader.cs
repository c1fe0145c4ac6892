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
    /// <param name="isBrief">Whether only the workloads and their symptoms are of interest.</param>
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
            var facts = await reader.ReadNetworkAsync();
            if (worker is not null)
            {
                await using var node = cluster.ConnectAsNode();
                var pods = await new ObjectReader(node, cancellationToken).ListAsync<Pod>($"spec.nodeName={worker}");
                return (facts with { Pods = pods }, "");
            }

            facts = await reader.AddPodsAsync(facts);
            return (isBrief ? facts : await reader.AddRestAsync(facts), "");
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

    private async Task<ApiFacts> ReadNetworkAsync() => new()
    {
        Nodes = await ListAsync<Node>(),
        Services = await ListAsync<Service>(),
        EndpointSlices = await ListAsync<EndpointSlice>(),
        NetworkPolicies = await ListAsync<NetworkPolicy>(),
    };

    private async Task<ApiFacts> AddPodsAsync(ApiFacts facts) => facts with
    {
        Namespaces = await ListAsync<Namespace>(),
        Pods = await ListAsync<Pod>(),
        Deployments = await ListAsync<Deployment>(),
        DaemonSets = await ListAsync<DaemonSet>(),
        StatefulSets = await ListAsync<StatefulSet>(),
        ReplicaSets = await ListAsync<ReplicaSet>(),
        Jobs = await ListAsync<Job>(),
        Volumes = await ListAsync<PersistentVolume>(),
        Warnings = await ListAsync<Event>("type=Warning"),
    };

    private async Task<ApiFacts> AddRestAsync(ApiFacts facts)
    {
        var metrics = new MetricsText(Encoding.UTF8.GetString(await GetAsync("/metrics", "text/plain")));
        var definitions = await ListAsync<CustomResourceDefinition>();
        return facts with
        {
            UnencryptedSecrets = (int)(metrics.Sum("mk_apiserver_unencrypted_secrets") ?? 0),
            UndecryptableObjects = (int)(metrics.Sum("mk_apiserver_undecryptable_objects") ?? 0),
            FailedKills = [.. facts.Warnings.Where(e => e.Reason == "FailedKillPod")],
            ConfigMaps = await ListAsync<ConfigMap>(),
            ClusterRoleBindings = await ListAsync<ClusterRoleBinding>(),
            Autoscalers = await ListAsync<HorizontalPodAutoscaler>(),
            Ingresses = await ListAsync<Ingress>(),
            IngressClasses = await ListAsync<IngressClass>(),
            GatewayAddresses = definitions.Any(d => d.Name == "gateways.gateway.networking.k8s.io") ? await ReadGatewaysAsync() : [],
            UnreachableWebhooks = await WebhookProbe.FindUnreachableAsync(
                WebhookProbe.Required(await ListAsync<MutatingWebhookConfiguration>(), await ListAsync<ValidatingWebhookConfiguration>(),
                    definitions),
                facts.Services, facts.EndpointSlices, deadline),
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
