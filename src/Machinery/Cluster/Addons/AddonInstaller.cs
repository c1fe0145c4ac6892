using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>Applies the manifests of all add-ons, and waits for their pods.</summary>
/// <param name="volumes">The folder on each node that persistent volumes are created in.</param>
public sealed class AddonInstaller(KubeClient client, ProgramImage image, string volumes, TimeProvider time)
{
    private const string FieldManager = "mk";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The address of the DNS server's Service.</summary>
    public string ClusterDns { get; init; } = ClusterNetwork.ClusterDns;

    /// <summary>Whether Services of type LoadBalancer get addresses. Otherwise the gateway uses ports of the nodes.</summary>
    public bool HasLoadBalancers { get; init; } = true;

    /// <summary>How long each method keeps trying.</summary>
    public TimeSpan TimeLimit { get; init; } = LocalCluster.DefaultTimeout;

    /// <summary>Changes the objects for a kind of cluster, and may add some.</summary>
    internal Func<IEnumerable<JsonObject>, IEnumerable<JsonObject>> Adapt { get; init; } = objects => objects;

    private List<JsonObject> Manifests => field ??=
        [.. Adapt(AddonManifest.Names.SelectMany(name => AddonManifest.Read(name, image, volumes, ClusterDns, HasLoadBalancers)))];

    /// <summary>Applies server-side, so that an unchanged manifest changes nothing. Fields that other managers have changed are reset.
    /// </summary>
    /// <returns>What has prevented that until the time limit; empty if all objects are applied.</returns>
    /// <exception cref="ClusterException">The server refused an object.</exception>
    public Task<IReadOnlyList<string>> ApplyAsync(CancellationToken cancellationToken) => ApplyAsync(Manifests, cancellationToken);

    /// <summary>Applies only the admission policies and their bindings, which need no image.</summary>
    public Task<IReadOnlyList<string>> ApplyPoliciesAsync(CancellationToken cancellationToken) =>
        ApplyAsync(Manifests.FindAll(m => (string?)m["apiVersion"] == "admissionregistration.k8s.io/v1"), cancellationToken);

    /// <summary>Waits until all pods have the image and are available.</summary>
    /// <returns>What is missing after the time limit, in kubectl's words; empty if nothing is.</returns>
    public Task<IReadOnlyList<string>> WaitAsync(CancellationToken cancellationToken) =>
        RepeatAsync(() => MissingAsync(cancellationToken), cancellationToken);

    private Task<IReadOnlyList<string>> ApplyAsync(List<JsonObject> manifests, CancellationToken cancellationToken) =>
        RepeatAsync(async () =>
        {
            var resources = await new ApiDiscovery(client).ReadAsync(cancellationToken).ConfigureAwait(false);
            foreach (var manifest in manifests) await ApplyAsync(manifest, resources, cancellationToken).ConfigureAwait(false);
            return [];
        }, cancellationToken);

    private async Task<IReadOnlyList<string>> RepeatAsync(Func<Task<IReadOnlyList<string>>> attempt, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            IReadOnlyList<string> missing;
            try
            {
                missing = await attempt().ConfigureAwait(false);
            }
            catch (Exception e) when (e is HttpRequestException or IOException || IsTemporary(e))
            {
                missing = [$"The API server cannot respond yet: {e.Message}"];
            }

            if (missing.Count == 0 || time.GetElapsedTime(began) > TimeLimit) return missing;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The store may have no leader for a moment.</summary>
    private static bool IsTemporary(Exception error) => error is StatusException { Code: 429 or >= 500 };

    private async Task ApplyAsync(JsonObject manifest, DiscoveredResources resources, CancellationToken cancellationToken)
    {
        if (await IsKeptAsync(manifest, cancellationToken).ConfigureAwait(false)) return;
        var (kind, name) = ((string)manifest["kind"]!, (string)manifest["metadata"]!["name"]!);
        var resource = resources.ForKind((string)manifest["apiVersion"]!, kind)
            ?? throw new ClusterException($"the server does not serve {kind}, which an add-on needs");
        var path = resource.Path((string?)manifest["metadata"]!["namespace"], name);
        var response = await client.Raw.SendAsync(HttpMethod.Patch, $"{path}?fieldManager={FieldManager}&force=true",
            Encoding.UTF8.GetBytes(manifest.ToJsonString()), PatchMediaTypes.ApplyYaml, null, cancellationToken).ConfigureAwait(false);
        try
        {
            response.EnsureSuccess();
        }
        catch (StatusException e) when (!IsTemporary(e))
        {
            throw new ClusterException($"cannot install {kind} {name}: {e.Message}");
        }
    }

    private async Task<IReadOnlyList<string>> MissingAsync(CancellationToken cancellationToken)
    {
        List<string> missing = [];
        foreach (var manifest in Manifests)
        {
            var status = (string?)manifest["kind"] switch
            {
                "Deployment" => RolloutStatus.Of(await GetAsync<Deployment>(manifest, cancellationToken).ConfigureAwait(false)),
                "DaemonSet" => RolloutStatus.Of(await GetAsync<DaemonSet>(manifest, cancellationToken).ConfigureAwait(false)),
                _ => null,
            };
            if (status is { IsDone: false }) missing.Add(status.Text);
        }

        return missing;
    }

    private Task<T> GetAsync<T>(JsonObject manifest, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        client.Resource<T>()
            .GetAsync((string?)manifest["metadata"]!["namespace"], (string)manifest["metadata"]!["name"]!, cancellationToken);

    /// <summary>A storage class cannot be changed, and users may have replaced it or made another one the default.</summary>
    private async Task<bool> IsKeptAsync(JsonObject manifest, CancellationToken cancellationToken)
    {
        if ((string?)manifest["kind"] != "StorageClass") return false;
        try
        {
            await GetAsync<StorageClass>(manifest, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return false;
        }
    }
}
