using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.Local;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Integration.Tests.Formats;

/// <summary>What any named version of the stored format has written opens whole.</summary>
public sealed class StoredFormatTests
{
    private const string Kept = "kept";
    private const string RenamedBinding = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings /system:cloud-controller-manager";

    public static TheoryData<string> Recordings => RecordedCluster.Named(_ => true);

    public static TheoryData<string> LocalClusters => RecordedCluster.Named(RecordedCluster.IsLocal);

    public static TheoryData<string> Machines => RecordedCluster.Named(name => name.Contains("-machine", StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task A_state_folder_opens_whole(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);

        await AssertWholeAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(LocalClusters))]
    public async Task A_snapshot_opens_whole(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);
        Directory.Delete(cluster.Paths.Store(1), recursive: true);

        var status = await Tool.RunAsync(cluster.Paths.Binary("mk-store"), ["snapshot", "status", cluster.Snapshot, "--write-out=json"]);
        (await Tool.RunAsync(cluster.Paths.Binary("mk"), ["store", "snapshot", "restore", cluster.Snapshot, "--state", cluster.Paths.Root]))
            .Require();

        Assert.True((int)JsonNode.Parse(status.Require())!["totalKey"]! >= cluster.Objects.Sum(list => list.Value!.AsArray().Count));
        await AssertWholeAsync(cluster);
    }

    /// <summary>Takes the steps of <c>mk init --restore</c> that read the backup.</summary>
    [Theory]
    [MemberData(nameof(Machines))]
    public async Task The_backup_of_a_machine_opens_whole_with_the_recovery_key(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);
        var (paths, spec) = (cluster.Paths, ClusterSpec.Load(cluster.Paths)!);
        var (name, peer) = (spec.Machine!.StoreName, spec.Plan.Addresses.StorePeer(1));
        var key = await File.ReadAllTextAsync(paths.PkiFile(ClusterKeys.RecoveryKeyFile));
        foreach (var lost in new[] { paths.Store(1), paths.Pki, paths.Conf }) Directory.Delete(lost, recursive: true);
        paths.CreateFolders();

        var fetched = await Tool.RunAsync(paths.Binary("mk-store"), ["fetch", paths.Backups, $"--backup-dir={paths.Run}"]);
        var backup = (string)JsonNode.Parse(fetched.Require())!["File"]!;
        ClusterKeys.Unseal(await File.ReadAllBytesAsync(backup + ".attachment"), key.Trim(), paths);
        (await Tool.RunAsync(paths.Binary("mk-store"), ["snapshot", "restore", backup, $"--name={name}", $"--data-dir={paths.Store(1)}",
            $"--initial-cluster={name}={peer}", $"--initial-advertise-peer-urls={peer}"])).Require();

        var settings = ClusterSettings.Parse(await File.ReadAllTextAsync(paths.PkiFile(ClusterKeys.SettingsFile)));
        Assert.Equivalent(ClusterSettings.Of(spec, new ClusterPaths(ClusterPaths.DefaultRoot)), settings);
        await AssertWholeAsync(cluster);
    }

    private static async Task AssertWholeAsync(RecordedCluster cluster)
    {
        await using var client = await cluster.StartAsync();
        List<string> differences = [];
        foreach (var (path, recorded) in cluster.Objects)
        {
            var response = await client.Raw.SendAsync(HttpMethod.Get, path, default, null, "application/json", default);
            var served = JsonNode.Parse(response.EnsureSuccess().Body)!["items"]!.AsArray().ToDictionary(NameOf);
            differences.AddRange(
                recorded!.AsArray().SelectMany(o => Changes(o!, served.GetValueOrDefault(NameOf(o)), $"{path} {NameOf(o)}")));
            Assert.DoesNotContain($"{Kept}/deleted", served.Keys);
        }

        differences.AddRange(await MissingRoutesAsync(cluster, client));
        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.Equal("written-before-the-snapshot", await PasswordAsync(client, "early"));
        Assert.Equal("written-after-the-snapshot", await PasswordAsync(client, "late"));
        foreach (var claim in cluster.Objects["/api/v1/persistentvolumeclaims"]?.AsArray() ?? [])
        {
            var name = (string)claim!["metadata"]!["name"]!;
            Assert.Equal(name, await ReadVolumeAsync(client, cluster.Paths, name));
        }
    }

    /// <summary>Each line of <c>routes.txt</c> has the path of an API version, a resource and a verb. Formats 1 to 3 lack the file.
    /// </summary>
    private static async Task<List<string>> MissingRoutesAsync(RecordedCluster cluster, KubeClient client)
    {
        List<string> missing = [];
        var recorded = File.Exists(cluster["routes.txt"]) ? await File.ReadAllLinesAsync(cluster["routes.txt"]) : [];
        foreach (var version in recorded.GroupBy(route => route.Split(' ')[0]))
        {
            var response = await client.Raw.SendAsync(HttpMethod.Get, version.Key, default, null, "application/json", default);
            var served =
                from resource in JsonNode.Parse(response.EnsureSuccess().Body)!["resources"]!.AsArray()
                from verb in resource!["verbs"]!.AsArray()
                select $"{version.Key} {resource["name"]} {verb}";
            missing.AddRange(version.Except(served).Select(route => $"the route {route} is gone"));
        }

        return missing;
    }

    private static string NameOf(JsonNode? item) => $"{item!["metadata"]!["namespace"]}/{item["metadata"]!["name"]}";

    /// <summary>An API server updates the objects that it maintains, such as the built-in roles, and removes the leases of ended ones.
    /// </summary>
    private static IEnumerable<string> Changes(JsonNode recorded, JsonNode? served, string name)
    {
        var metadata = recorded["metadata"]!;
        if (metadata["labels"]?["apiserver.kubernetes.io/identity"] is not null) return [];
        if (name == RenamedBinding) return served is null ? [] : [$"{name} still has its old name"];
        if (served is null) return [$"{name} is gone"];

        // The last API server removes this slice when it stops, and a controller publishes the authority that the test has replaced.
        if (name is "/apis/discovery.k8s.io/v1/endpointslices default/kubernetes" or "/api/v1/configmaps kept/kube-root-ca.crt") return [];
        var isUpdated = !JsonNode.DeepEquals(metadata["resourceVersion"], served["metadata"]!["resourceVersion"]);
        if (isUpdated && (string?)metadata["namespace"] != Kept) return Missing(metadata["uid"], served["metadata"]!["uid"], name + " uid");

        // A node adds the members that an earlier release did not report. That write must keep every recorded value.
        var hasGainedStatus = name.StartsWith("/api/v1/pods ", StringComparison.Ordinal)
            && Missing(served["status"], recorded["status"], "").Any();
        return Missing(hasGainedStatus ? WithoutTimeOfStatus(recorded) : recorded, served, name);
    }

    /// <summary>The object without the two members that any write of its status changes.</summary>
    private static JsonNode WithoutTimeOfStatus(JsonNode recorded)
    {
        var copy = recorded.DeepClone();
        var metadata = copy["metadata"]!.AsObject();
        metadata.Remove("resourceVersion");
        foreach (var manager in metadata["managedFields"]!.AsArray().Where(entry => (string?)entry!["subresource"] == "status"))
            manager!.AsObject().Remove("time");
        return copy;
    }

    /// <summary>The recorded values that are not served. Members may have been added, such as new defaults.</summary>
    internal static IEnumerable<string> Missing(JsonNode? recorded, JsonNode? served, string path) => (recorded, served) switch
    {
        (JsonObject before, JsonObject after) => before.SelectMany(m => Missing(m.Value, after[m.Key], $"{path}.{m.Key}")),
        (JsonArray before, JsonArray after) when before.Count == after.Count =>
            before.SelectMany((item, i) => Missing(item, after[i], $"{path}[{i}]")),
        _ => JsonNode.DeepEquals(recorded, served) ? [] : [$"{path}: {recorded?.ToJsonString()} is {served?.ToJsonString() ?? "gone"}"],
    };

    private static async Task<string> PasswordAsync(KubeClient client, string secret) =>
        Encoding.UTF8.GetString((await client.Resource<Secret>().GetAsync(Kept, secret, default)).Data!["password"]);

    /// <summary>Mounts the volume of a claim as the kubelet does, and returns the file that the recorded pod has written.</summary>
    private static async Task<string> ReadVolumeAsync(KubeClient client, ClusterPaths paths, string claim)
    {
        var pod = await client.Resource<Pod>().GetAsync(Kept, "writer", default);
        var node = await client.Resource<KubeNode>().GetAsync(null, pod.Spec!.NodeName!, default);
        var source = await new ClaimResolver(new StorageObjects(client), () => node)
            .ResolveAsync(pod, pod.Spec.Volumes!.Single(v => v.Name == claim), default);
        var spec = source.Persistent!.Spec!;
        var copy = Path.Combine(paths.Volumes, Path.GetRelativePath(new ClusterPaths(ClusterPaths.DefaultRoot).Volumes, spec.Local!.Path));
        source = source with { Persistent = source.Persistent with { Spec = spec with { Local = spec.Local with { Path = copy } } } };
        var kubelet = new KubeletPaths(paths.Node(1), paths.Logs);
        var type = new IVolumeType[] { new LocalType(_ => false), new LoopType(kubelet) }.Single(t => t.Handles(source));
        var context = new VolumeContext(pod, source, new PodFacts([], [], new Dictionary<string, Quantity>()));
        try
        {
            await type.StageAsync(context, default);
            return await File.ReadAllTextAsync(Path.Combine((await type.PublishAsync(context, default)).HostPath, "claim"));
        }
        finally
        {
            VolumeFolders.Remove(paths.Node(1));
        }
    }
}
